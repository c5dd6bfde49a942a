package io.silkkv.engine.testkit;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Ports that a server of a test can bind, now and again after a restart. They lie below those that
 * outgoing connections get: one that the system chooses may belong to a connection by the time the
 * server starts. A test process claims a range by listening on its first port until it ends, and
 * gives out no port twice before it has been through its range.
 */
public final class TestPorts {
  private static final int LOWEST = 24_000;
  private static final int RANGES = 8;
  private static final int PER_PROCESS = 1_000;

  // Both guarded by the class.
  private static ServerSocket claim;
  private static int next;

  private TestPorts() {}

  public static int one() throws IOException {
    return inARow(1);
  }

  /** The first of {@code count} free ports that follow each other. */
  public static synchronized int inARow(int count) throws IOException {
    if (claim == null) {
      claim = claimRange();
      next = claim.getLocalPort() + 1;
    }
    int first = next;
    int found = 0;
    while (found < count) {
      if (first + found == claim.getLocalPort() + PER_PROCESS) {
        first = claim.getLocalPort() + 1;
        found = 0;
      } else if (isFree(first + found)) {
        found++;
      } else {
        first += found + 1;
        found = 0;
      }
    }
    next = first + count;
    return first;
  }

  private static ServerSocket claimRange() throws IOException {
    for (int range = 0; ; range++) {
      try {
        return listen(LOWEST + range * PER_PROCESS);
      } catch (BindException taken) {
        if (range == RANGES - 1) {
          throw new IOException(RANGES + " test processes run already; wait for one", taken);
        }
      }
    }
  }

  private static boolean isFree(int port) throws IOException {
    try (ServerSocket free = listen(port)) {
      return free.isBound();
    } catch (BindException taken) {
      return false;
    }
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}

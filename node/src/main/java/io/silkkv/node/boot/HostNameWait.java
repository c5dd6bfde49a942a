package io.silkkv.node.boot;

import io.silkkv.node.platform.config.NodeAddress;
import io.silkkv.node.platform.config.NodeConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the host names on which a node listens. A machine may boot before its name server, and
 * a pod's name is published after the pod has started.
 */
public final class HostNameWait {
  static final Duration LIMIT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(HostNameWait.class);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private HostNameWait() {}

  /**
   * @throws StartException when a name does not resolve in time
   */
  public static void await(NodeConfig.Member listen, LongSupplier nanoTime) {
    for (NodeAddress address : List.of(listen.address(), listen.raft(), listen.http())) {
      await(address, NodeAddress::resolves, nanoTime, () -> LockSupport.parkNanos(PAUSE.toNanos()));
    }
  }

  static void await(
      NodeAddress address, Predicate<NodeAddress> resolves, LongSupplier nanoTime, Runnable pause) {
    long start = nanoTime.getAsLong();
    if (resolves.test(address)) {
      return;
    }
    LOG.warn(
        "this node listens on the host name {}, which does not resolve; waiting up to {} s for it",
        address.host(),
        LIMIT.toSeconds());
    do {
      if (nanoTime.getAsLong() - start >= LIMIT.toNanos()) {
        throw unknown(address);
      }
      pause.run();
    } while (!resolves.test(address));
  }

  /** With an exit code after which a supervisor tries again. */
  static StartException unknown(NodeAddress address) {
    return new StartException(
        StartException.IN_USE,
        "cannot listen on "
            + address
            + ": the host name "
            + address.host()
            + " does not resolve. Check its spelling and the name server ('getent hosts "
            + address.host()
            + "'), or set node.listen-host to an IP address of this machine");
  }
}

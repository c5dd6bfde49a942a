package io.silkkv.node.platform.config;

import java.util.List;

/**
 * What all clients of a node may hold together.
 *
 * @param connections to the client port
 * @param callBytes memory for decoded requests, the values that are read for them, and replies that
 *     are not sent yet. It is heap, and off-heap once a reply is encoded
 * @param receiveBytes off-heap memory for messages that are not decoded yet
 */
public record ClientLimits(int connections, long callBytes, long receiveBytes) {
  /** Enough for the largest write, and for the largest reply. */
  public static final long MIN_CALL_BYTES = 32L << 20;

  /** Enough for the largest message. */
  public static final long MIN_RECEIVE_BYTES = 16L << 20;

  /** A connection takes about a tenth of this, outside of both budgets. */
  private static final int HEAP_PER_CONNECTION = 256 << 10;

  /** Checks that every valid request can be served. */
  public ClientLimits {
    if (connections < 1 || callBytes < MIN_CALL_BYTES || receiveBytes < MIN_RECEIVE_BYTES) {
      throw new IllegalArgumentException(
          "clients need 1 connection, 32 MiB for calls and 16 MiB to receive, but have "
              + List.of(connections, callBytes, receiveBytes));
    }
  }

  /** The defaults for a process with these limits of heap, off-heap memory and open files. */
  public static ClientLimits auto(long heapBytes, long directBytes, long openFiles) {
    return new ClientLimits(
        (int) Math.max(1, Math.min(openFiles / 4, heapBytes / HEAP_PER_CONNECTION)),
        Math.max(MIN_CALL_BYTES, Math.min(heapBytes / 4, directBytes / 6)),
        Math.max(MIN_RECEIVE_BYTES, Math.min(heapBytes / 4, directBytes / 10)));
  }

  /** Connections beyond the limit, for other nodes and for operators' commands. */
  public int spareConnections() {
    return Math.max(16, connections / 4);
  }
}

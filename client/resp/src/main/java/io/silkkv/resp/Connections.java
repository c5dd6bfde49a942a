package io.silkkv.resp;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * All connections, and the memory that they share. From half of the limit on, each runs one command
 * at a time. Beyond the limit, the one that holds most is closed. Confined to the event loop.
 */
final class Connections {
  private final GatewayContext shared;
  private final Set<Connection> open = new HashSet<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private long openBytes;

  /** Of commands that are still under way for closed connections. */
  private long abandonedBytes;

  private boolean draining;

  Connections(GatewayContext shared) {
    this.shared = shared;
  }

  /** False when there are too many. */
  boolean add(Connection connection) {
    boolean admitted = !draining && open.size() < shared.settings().maxConnections();
    if (admitted) {
      open.add(connection);
      report();
    }
    return admitted;
  }

  /** What it still holds is abandoned. */
  void remove(Connection connection) {
    open.remove(connection);
    openBytes -= connection.chargedBytes();
    abandonedBytes += connection.chargedBytes();
    report();
  }

  void charge(Connection connection, long moreBytes) {
    if (open.contains(connection)) {
      openBytes += moreBytes;
    } else {
      abandonedBytes += moreBytes;
    }
    while (openBytes > shared.settings().bufferBytes()) {
      Collections.max(open, Comparator.comparingLong(Connection::chargedBytes))
          .evict(RespMetrics.Eviction.MEMORY);
    }
    report();
  }

  boolean isUnderPressure() {
    return openBytes + abandonedBytes > shared.settings().bufferBytes() / 2;
  }

  /** Whether new commands must be refused: closing more connections would free nothing. */
  boolean isFull() {
    return abandonedBytes > shared.settings().bufferBytes();
  }

  /** Starts no more commands. Ends when those under way are answered, and all are closed. */
  CompletableFuture<Void> drain() {
    draining = true;
    List.copyOf(open).forEach(Connection::finish);
    report();
    return drained;
  }

  private void report() {
    shared.metrics().usage(open.size(), openBytes + abandonedBytes);
    if (draining && open.isEmpty()) {
      drained.complete(null);
    }
  }
}

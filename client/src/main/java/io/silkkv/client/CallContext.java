package io.silkkv.client;

import java.util.function.LongSupplier;

/** What the stages of one I/O thread share: its view of the cluster, and its limits. */
record CallContext(
    ClientLoop loop,
    LongSupplier nanoTime,
    ClientOptions options,
    RouteCache routes,
    MapLoader loader,
    NodeStreams streams,
    WriteSessions sessions,
    CallWindows windows,
    RetryBudget budget,
    AttemptMonitor liveness) {

  /** The client's clock, in nanoseconds. */
  long now() {
    return nanoTime.getAsLong();
  }
}

package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.frame.Bench;
import java.io.IOException;
import java.util.Optional;

/**
 * How one system brings the events about. Each method returns when its event is over. For one
 * thread.
 */
interface Script extends AutoCloseable {
  /** How long an event may take. */
  double LIMIT_SECONDS = 600;

  /**
   * Does what must come before an event, and returns the event; empty when the system has none
   * such.
   */
  Optional<Bench.Action> prepare(Event event) throws IOException, InterruptedException;

  /** What the servers call the longest wait of their slowest call since this was last asked. */
  default Optional<SlowLogs.Slowest> slowest() throws IOException {
    return Optional.empty();
  }

  @Override
  void close();
}

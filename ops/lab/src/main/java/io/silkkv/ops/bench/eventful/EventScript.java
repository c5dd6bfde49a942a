package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.frame.Bench;
import java.io.IOException;

/**
 * How one system brings about the events that it has its own commands for. Each method returns when
 * its event is over. For one thread.
 */
interface EventScript extends AutoCloseable {
  /** How long an event may take. */
  double LIMIT_SECONDS = 600;

  /** Does what must come before an event, and returns the event. */
  Bench.Action prepare(EventKind event) throws IOException, InterruptedException;

  @Override
  void close();
}

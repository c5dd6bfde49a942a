package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.frame.Bench;
import java.io.IOException;
import java.util.List;

/**
 * How one system brings about the events that it has its own commands for. Each method returns when
 * its event is over. For one thread.
 */
interface Script extends AutoCloseable {
  /** How long an event may take. */
  double LIMIT_SECONDS = 600;

  /** Does what must come before an event, and returns the event. */
  Bench.Action prepare(EventKind event) throws IOException, InterruptedException;

  /** What the servers have logged since this was last asked. */
  default List<SlowLogs.Call> slowCalls() throws IOException {
    return List.of();
  }

  @Override
  void close();
}

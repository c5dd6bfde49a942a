package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.queue.Caller;
import java.time.Duration;

/** An ordinary caller whose write is about to be queued. */
public final class TestCaller extends Caller {
  public TestCaller(Object sender, long nowNanos, Duration timeout) {
    super(null, sender, WritePriority.ORDINARY, true, nowNanos, nowNanos + timeout.toNanos(), 0);
    awaitsEntry();
  }
}

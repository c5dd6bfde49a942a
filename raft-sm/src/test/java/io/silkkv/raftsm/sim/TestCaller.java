package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.Backlog;
import io.silkkv.raftsm.Caller;
import java.time.Duration;

/** A caller that gives up when the test says so. */
public final class TestCaller implements Caller {
  private final Object sender;
  private final long deadlineNanos;

  private boolean claimed;
  private boolean gone;

  public TestCaller(Object sender, long nowNanos, Duration timeout) {
    this.sender = sender;

    this.deadlineNanos = nowNanos + timeout.toNanos();
  }

  /** Returns whether it is certain that its command will not be logged. */
  public boolean giveUp() {
    gone = !claimed;
    return gone;
  }

  @Override
  public Object sender() {
    return sender;
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public boolean hasTime(long nowNanos, Backlog.Forecast queue) {
    return deadlineNanos - nowNanos
        > (queue == null ? 0 : queue.waitNanos() + queue.serviceNanos());
  }

  @Override
  public boolean claim() {
    claimed = !gone;
    return claimed;
  }
}

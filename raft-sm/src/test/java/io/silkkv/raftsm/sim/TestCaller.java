package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.Caller;
import java.time.Duration;

/** A caller that gives up when the test says so. */
public final class TestCaller implements Caller {
  private final Object sender;
  private final long deadlineNanos;
  private final long timeoutNanos;
  private boolean urgent;
  private boolean claimed;
  private boolean gone;

  public TestCaller(Object sender, long nowNanos, Duration timeout) {
    this.sender = sender;
    this.timeoutNanos = timeout.toNanos();
    this.deadlineNanos = nowNanos + timeoutNanos;
  }

  public TestCaller urgent() {
    urgent = true;
    return this;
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
  public long timeoutNanos() {
    return timeoutNanos;
  }

  @Override
  public boolean isUrgent() {
    return urgent;
  }

  @Override
  public boolean claim() {
    claimed = !gone;
    return claimed;
  }
}

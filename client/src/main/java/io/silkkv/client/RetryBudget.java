package io.silkkv.client;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Bounds the extra load that a busy cluster provokes: retries after overload and timeouts, and
 * fences. Each takes a token. Five successes earn one, and a retry or fence that succeeds gets its
 * own back, so that a burst can be finished. A few come with time, to find out whether the trouble
 * is over. Retries that follow a leader or a shard are free, because failover needs them all at
 * once.
 *
 * <p>A call without a token waits for one until its deadline. Confined to the I/O thread.
 */
final class RetryBudget {
  /** The successful calls that earn a token. */
  static final int SUCCESSES_PER_TOKEN = 5;

  /** The time that earns a token. */
  static final long NANOS_PER_TOKEN = TimeUnit.MILLISECONDS.toNanos(100);

  /** The fewest tokens that a client starts with and can save up. */
  static final int MIN_BURST = 100;

  private final long fullBalance;
  private final LongSupplier nanoTime;
  private final HeldCalls held = new HeldCalls();

  /** The tokens, as the time that would earn them. */
  private long balance;

  private long creditedNanos;

  /**
   * @param burst the most calls in flight. It starts with a token for each, and saves no more
   */
  RetryBudget(int burst, LongSupplier nanoTime) {
    this.fullBalance = Math.max(MIN_BURST, burst) * NANOS_PER_TOKEN;
    this.nanoTime = nanoTime;
    this.balance = fullBalance;
    this.creditedNanos = nanoTime.getAsLong();
  }

  /** Whether the call may be sent. If not, it waits here. */
  boolean admits(Operation<?> operation) {
    if (!operation.owesToken()) {
      return true;
    }
    if (!hasToken()) {
      held.add(operation);
      return false;
    }
    balance -= NANOS_PER_TOKEN;
    operation.paidToken();
    return true;
  }

  void succeeded(Operation<?> operation) {
    credit(
        NANOS_PER_TOKEN / SUCCESSES_PER_TOKEN + (operation.hasPaidToken() ? NANOS_PER_TOKEN : 0));
  }

  /** Lets the calls go on for which there are tokens. */
  void tick(Consumer<Operation<?>> resume) {
    held.dropEnded();
    held.release(this::hasToken, nanoTime.getAsLong(), 0, resume);
  }

  private boolean hasToken() {
    long now = nanoTime.getAsLong();
    credit(now - creditedNanos);
    creditedNanos = now;
    return balance >= NANOS_PER_TOKEN;
  }

  private void credit(long earned) {
    balance = Math.min(fullBalance, balance + earned);
  }
}

package io.silkkv.client;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Bounds the extra load that a busy cluster provokes: retries after overload and timeouts, hedges
 * and fences. Each takes a token. Five successes earn one, and a retry or fence that succeeds gets
 * its own back, so that a burst can be finished. A few come with time, to find out whether the
 * trouble is over. Retries that follow a leader or a shard are free, because failover needs them
 * all at once.
 *
 * <p>A call without a token waits for one until its deadline. Confined to the I/O thread.
 */
final class RetryBudget {
  static final int SUCCESSES_PER_TOKEN = 5;
  static final int TOKENS_PER_SECOND = 10;
  static final int LEAST_BURST = 100;

  /** The balance counts in successes, and this much time is worth one. */
  private static final long SUCCESS_NANOS =
      TimeUnit.SECONDS.toNanos(1) / TOKENS_PER_SECOND / SUCCESSES_PER_TOKEN;

  private final long fullBalance;
  private final LongSupplier nanoTime;
  private final HeldCalls held = new HeldCalls();
  private long balance;
  private long creditedNanos;

  /**
   * @param burst the most calls in flight. It starts with a token for each, and saves no more
   */
  RetryBudget(int burst, LongSupplier nanoTime) {
    this.fullBalance = (long) Math.max(LEAST_BURST, burst) * SUCCESSES_PER_TOKEN;
    this.nanoTime = nanoTime;
    this.balance = fullBalance;
    this.creditedNanos = nanoTime.getAsLong();
  }

  /** Whether the call may be sent. If not, it waits here. */
  boolean admits(Operation<?> operation) {
    if (!operation.owesToken()) {
      return true;
    }
    if (!tryTake()) {
      held.add(operation);
      return false;
    }
    operation.paidToken();
    return true;
  }

  /** Takes a token for a hedge, unless a call needs it more. */
  boolean allowsHedge() {
    return held.isEmpty() && tryTake();
  }

  void succeeded(Operation<?> operation) {
    credit(operation.hasPaidToken() ? 1 + SUCCESSES_PER_TOKEN : 1);
  }

  /** Lets the calls go on for which there are tokens. */
  void tick(Consumer<Operation<?>> resume) {
    held.dropEnded();
    held.release(this::hasToken, nanoTime.getAsLong(), resume);
  }

  private boolean tryTake() {
    if (!hasToken()) {
      return false;
    }
    balance -= SUCCESSES_PER_TOKEN;
    return true;
  }

  private boolean hasToken() {
    long earned = (nanoTime.getAsLong() - creditedNanos) / SUCCESS_NANOS;
    creditedNanos += earned * SUCCESS_NANOS;
    credit(earned);
    return balance >= SUCCESSES_PER_TOKEN;
  }

  private void credit(long successes) {
    balance = Math.min(fullBalance, balance + successes);
  }
}

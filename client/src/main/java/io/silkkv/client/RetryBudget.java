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
 * <p>Hedges are also held to their share of the reads. None is saved at first, because a new
 * client's reads are slow for want of connections.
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

  /** The most hedges that reads can save up. */
  static final int HEDGE_BURST = 20;

  private final long fullBalance;
  private final int hedgePercent;
  private final LongSupplier nanoTime;
  private final HeldCalls held = new HeldCalls();

  /** The tokens, as the time that would earn them. */
  private long balance;

  private long creditedNanos;

  /** What reads have saved up, in percent of a hedge. */
  private int hedgeShare;

  /**
   * @param burst the most calls in flight. It starts with a token for each, and saves no more
   * @param hedgePercent hedges per hundred reads
   */
  RetryBudget(int burst, int hedgePercent, LongSupplier nanoTime) {
    this.fullBalance = Math.max(MIN_BURST, burst) * NANOS_PER_TOKEN;
    this.hedgePercent = hedgePercent;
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

  /** A read has begun that could be hedged. */
  void countRead() {
    hedgeShare = Math.min(HEDGE_BURST * 100, hedgeShare + hedgePercent);
  }

  /** Whether a hedge may go now; {@link #payHedge} when it does. Retries need the tokens more. */
  boolean allowsHedge() {
    return hedgeShare >= 100 && held.isEmpty() && hasToken();
  }

  void payHedge() {
    hedgeShare -= 100;
    balance -= NANOS_PER_TOKEN;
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

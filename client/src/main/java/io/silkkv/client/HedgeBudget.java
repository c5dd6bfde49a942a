package io.silkkv.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps hedges from adding to an overload: a token bucket that reads fill, and a rest for nodes in
 * trouble. It starts empty, because a new client's reads are slow for want of connections. Confined
 * to the I/O thread.
 */
final class HedgeBudget {
  static final int BURST = 20;
  static final long REST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Tokens are hundredths of a hedge. */
  private static final int PRICE = 100;

  private final int percent;
  private final LongSupplier nanoTime;

  /** When the rest ends, by node id; holds the nodes that failed within one rest of the last. */
  private final Map<String, Long> resting = new HashMap<>();

  private long pausedUntilNanos;
  private int tokens;

  /**
   * @param percent hedges per hundred reads
   */
  HedgeBudget(int percent, LongSupplier nanoTime) {
    this.percent = percent;
    this.nanoTime = nanoTime;
    this.pausedUntilNanos = nanoTime.getAsLong();
  }

  void countRead() {
    tokens = Math.min(BURST * PRICE, tokens + percent);
  }

  /** Whether a hedge may go now; {@link #spend} when it does. */
  boolean allowsOne() {
    return tokens >= PRICE && nanoTime.getAsLong() - pausedUntilNanos >= 0;
  }

  void spend() {
    tokens -= PRICE;
  }

  /** No hedge goes anywhere for a while. */
  void pause() {
    pausedUntilNanos = nanoTime.getAsLong() + REST_NANOS;
  }

  /** No hedge goes to this node for a while. */
  void rest(String nodeId) {
    long now = nanoTime.getAsLong();
    resting.values().removeIf(end -> now - end >= 0);
    resting.put(nodeId, now + REST_NANOS);
  }

  boolean rests(String nodeId) {
    Long end = resting.get(nodeId);
    return end != null && nanoTime.getAsLong() - end < 0;
  }
}

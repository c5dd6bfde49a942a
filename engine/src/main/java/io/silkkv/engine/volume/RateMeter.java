package io.silkkv.engine.volume;

import java.util.concurrent.atomic.LongAdder;

/** A total and its recent rate. Any thread adds and asks; one thread samples. */
final class RateMeter {
  /** Time in which the rate follows a new one for the most part. */
  private static final double FOLLOW_SECONDS = 5;

  private final LongAdder total = new LongAdder();

  /** Confined to the thread that samples. */
  private long seen;

  /** Written by that thread. */
  private volatile double rate;

  void add(long amount) {
    total.add(amount);
  }

  /** So many seconds, more than 0, have passed since the last sample. */
  void sample(double seconds) {
    long now = total.sum();
    double before = rate;
    rate = before + ((now - seen) / seconds - before) * Math.min(1, seconds / FOLLOW_SECONDS);
    seen = now;
  }

  long total() {
    return total.sum();
  }

  /** Per second. */
  double rate() {
    return rate;
  }
}

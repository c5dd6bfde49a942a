package io.silkkv.raftsm.runtime;

import io.silkkv.engine.io.MaxMinShare;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Divides a budget by need. All users have one limit, so those that need little leave the rest to
 * the others. The limit is as of the last {@link #update}. Thread-safe.
 */
public final class FairShare implements LongSupplier {
  private final long budget;

  /** Written by the thread that updates. */
  private volatile long limit;

  public FairShare(long budget) {
    this.budget = budget;
    this.limit = budget;
  }

  /** Never less than an equal share. */
  @Override
  public long getAsLong() {
    return limit;
  }

  /** Takes note of what each user has now. */
  public void update(LongStream uses) {
    limit =
        Math.max(1, (long) MaxMinShare.level((double) budget, uses.asDoubleStream().toArray(), 1));
  }
}

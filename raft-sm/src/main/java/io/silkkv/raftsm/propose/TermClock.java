package io.silkkv.raftsm.propose;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time that a leader writes into its entries. Sessions and the leases of watches age by the
 * differences within a term, so those come from the monotonic clock. The wall clock is read once in
 * a term, and makes the time a date.
 *
 * <p>Thread-safe. The lock is a leaf: only clocks are read under it.
 */
public final class TermClock implements InstantSource {
  private final LongSupplier term;
  private final InstantSource wall;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private @Nullable Start start;

  private record Start(long term, Instant date, long nanos) {}

  public TermClock(LongSupplier term, InstantSource wall, LongSupplier nanoTime) {
    this.term = term;
    this.wall = wall;
    this.nanoTime = nanoTime;
  }

  @Override
  public Instant instant() {
    Start began = startOf(term.getAsLong());
    return began.date().plusNanos(nanoTime.getAsLong() - began.nanos());
  }

  private synchronized Start startOf(long current) {
    if (start == null || start.term() < current) {
      start = new Start(current, wall.instant(), nanoTime.getAsLong());
    }
    return start;
  }
}

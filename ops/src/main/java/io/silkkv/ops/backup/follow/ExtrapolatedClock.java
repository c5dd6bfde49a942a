package io.silkkv.ops.backup.follow;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.backup.take.ClusterClock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/** The cluster's time between two readings of its clocks. Thread-safe. */
final class ExtrapolatedClock {
  private final InstantSource clock;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private Duration offset = Duration.ZERO;

  /** How far the two medians of the clocks are apart. */
  @GuardedBy("this")
  private Duration doubt = Duration.ZERO;

  @GuardedBy("this")
  private Instant lastRead;

  @GuardedBy("this")
  private long lastReadNanos;

  ExtrapolatedClock(InstantSource clock, LongSupplier nanoTime) {
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.lastRead = clock.instant();
    this.lastReadNanos = nanoTime.getAsLong();
  }

  synchronized void set(ClusterClock reading) {
    offset = reading.offset();
    doubt = Duration.between(reading.earliest(), reading.latest());
    lastRead = reading.latest();
    lastReadNanos = nanoTime.getAsLong();
  }

  /**
   * Late rather than early, so that no TTL ends early and no point has a write from after its date.
   * This machine's wall clock may be set back, and its monotonic one stops in a suspend.
   */
  synchronized Instant now() {
    return Collections.max(byBothClocks());
  }

  /** Early rather than late, so that no key seems older than it is. */
  synchronized Instant earliest() {
    return Collections.min(byBothClocks()).minus(doubt);
  }

  @GuardedBy("this")
  private List<Instant> byBothClocks() {
    return List.of(
        clock.instant().plus(offset), lastRead.plusNanos(nanoTime.getAsLong() - lastReadNanos));
  }
}

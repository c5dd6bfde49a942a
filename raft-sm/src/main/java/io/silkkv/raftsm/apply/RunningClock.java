package io.silkkv.raftsm.apply;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.WallOrigins;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * A {@link ShardClock} as one replica counts it on between timestamps, with its monotonic clock. A
 * timestamp is applied after it was made, so a follower is never ahead of its leader. When it takes
 * over, the election has counted, and only the delay of one timestamp is lost. No two machines'
 * clocks are compared. It always counts from the newest timestamp: from an older one, the drift
 * between its clock and the leader's would add up, and end TTLs early when it takes over.
 *
 * <p>Thread-safe. The monitor is a leaf.
 */
public final class RunningClock {
  /** A wall clock that is further ahead may have seen a stop or a suspend. */
  public static final long DOUBT_MILLIS = 500;

  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final RandomGenerator runs;

  /** Written under the monitor. */
  private volatile ShardClock logged = ShardClock.UNUSED;

  /** Written under the monitor. */
  private volatile Run own;

  /** Within the present run; else 0. Written under the monitor. */
  private volatile long skippedTo;

  /** The shard's time was {@code millis} or later when the monotonic clock showed {@code nanos}. */
  private record Run(long id, long after, long millis, long nanos) {
    long millisAt(long now) {
      return millis + TimeUnit.NANOSECONDS.toMillis(now - nanos);
    }
  }

  /**
   * @param runs differs from replica to replica, and from start to start
   */
  public RunningClock(LongSupplier nanoTime, RandomGenerator runs) {
    this.nanoTime = nanoTime;
    this.runs = runs;
    this.own = new Run(runs.nextLong(), 0, 0, nanoTime.getAsLong());
  }

  /** As of the last applied entry. */
  public ShardClock logged() {
    return logged;
  }

  /** The shard's time now. */
  public long millis() {
    return own.millisAt(nanoTime.getAsLong());
  }

  /** The shard's time at a recent reading of the monotonic clock. */
  public long millisAt(long nanos) {
    return own.millisAt(nanos);
  }

  /** For a command that this replica proposes now. */
  public synchronized TimeStamp stamp() {
    Run run = own;
    return new TimeStamp(run.id, run.after, run.millisAt(nanoTime.getAsLong()));
  }

  /**
   * A timestamp that counts only if no other comes between it and an earlier state of the clock.
   */
  public synchronized TimeStamp stampRightAfter(ShardClock earlier) {
    return new TimeStamp(runs.nextLong(), earlier.stamps(), millis());
  }

  /** Whether a replica's wall clock cannot confirm that this clock has counted all time. */
  public boolean isInDoubt(String peerId, long wallMillis) {
    WallOrigins origins = logged.origins();
    Long origin = origins.byPeer().get(peerId);
    return origin == null ? !origins.isEmpty() : wallMillis - origin - millis() > DOUBT_MILLIS;
  }

  /**
   * Goes on from a time, if that is later.
   *
   * @return false when the log has moved since the time was worked out; nothing has changed then
   */
  public synchronized boolean skipTo(long millis, ShardClock asOf) {
    boolean current = asOf.equals(logged);
    if (current && millis > millis()) {
      skippedTo = millis;
      own = new Run(own.id, own.after, millis, nanoTime.getAsLong());
    }
    return current;
  }

  public boolean hasUnloggedSkip() {
    return logged.millis() < skippedTo;
  }

  /** Takes note of the clock after an entry, or in a checkpoint. One caller at a time. */
  public void follow(ShardClock clock) {
    if (clock.stamps() != logged.stamps() || clock.run() != logged.run()) {
      moveTo(clock);
    }
  }

  private synchronized void moveTo(ShardClock clock) {
    if (clock.run() != own.id) {
      skippedTo = 0;
      own = new Run(runs.nextLong(), clock.stamps(), clock.millis(), nanoTime.getAsLong());
    }
    logged = clock;
  }

  /** How long ago the last timestamp of a clock was made, at least; no limit when it has none. */
  public synchronized long millisSince(ShardClock clock) {
    if (!clock.inUse()) {
      return Long.MAX_VALUE;
    }
    return clock.equals(logged) ? millis() - clock.millis() : 0;
  }

  /**
   * Counts the time between its parents' last timestamps and the making of a new shard. Does
   * nothing if the shard has timestamps of its own already.
   *
   * @param stamps of the parents together
   */
  public synchronized void inherit(long stamps, long millisSinceStamp) {
    if (logged.inUse() && logged.stamps() == stamps) {
      own =
          new Run(
              runs.nextLong(), stamps, logged.millis() + millisSinceStamp, nanoTime.getAsLong());
    }
  }
}

package io.silkkv.raftsm.expiry;

import io.silkkv.engine.api.VersionedValue;
import io.silkkv.raftsm.apply.RunningClock;
import io.silkkv.raftsm.apply.ShardClock;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.WallOrigins;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a shard's logged clock close to real time, at its leader: it makes the timestamps, counts
 * downtime, and tells when calls must wait for that.
 *
 * <p>Each timestamp renews the {@link WallOrigins} if they have moved. When the leader's wall clock
 * runs away from its origin, the clock is <em>in doubt</em>: the replica was stopped or suspended,
 * or somebody has set the time. Then nothing is stamped or judged until the {@link VoterClocks}
 * have spoken.
 *
 * <p>Thread-safe; nothing here waits.
 */
public final class Timekeeper {
  /** So late a follower hides a key at most when the sweep is behind. */
  private static final long STAMP_MILLIS = 1_000;

  /** A logged clock that is so far behind has not been moved for lack of a leader. */
  private static final long STALE_MILLIS = 2_500;

  // Reads of live keys outlast a log that takes no entries: they wait only for so many ticks. The
  // first number ends before the clock is stale; the second is for a leader that has just come.
  private static final int GRACE_TICKS = 12;
  private static final int FIRST_GRACE_TICKS = 50;

  private final RunningClock clock;
  private final Log log;
  private final Environment environment;
  private final BooleanSupplier mayShowExpiredKeys;
  private final ClockPauses pauses = new ClockPauses();

  /** Held from the making of a timestamp of its own until the outcome. */
  private final AtomicBoolean stamping = new AtomicBoolean();

  /** Whom the next timestamp of its own wakes. One is enough: all reads of a node wait together. */
  private final AtomicReference<@Nullable Runnable> waiter = new AtomicReference<>();

  /** By the nano clock; null without a doubt. Written by whoever is stamping. */
  private volatile @Nullable Long doubtSince;

  /** Written by the thread that ticks. */
  private volatile int grace = FIRST_GRACE_TICKS;

  /** What the shards of a node share. */
  public record Environment(WallClocks walls, LongSupplier nanoTime) {}

  /** The group that carries the shard now. */
  public interface Log {
    Set<String> voters();

    /** Whether this replica leads, and has applied the entries of all earlier leaders. */
    boolean leaderReady();

    boolean hasMajority();

    CompletableFuture<?> propose(Command stamp);
  }

  /**
   * @param mayShowExpiredKeys false only if no key has expired since the last timestamp
   */
  public Timekeeper(
      RunningClock clock, Log log, Environment environment, BooleanSupplier mayShowExpiredKeys) {
    this.clock = clock;
    this.log = log;
    this.environment = environment;
    this.mayShowExpiredKeys = mayShowExpiredKeys;
  }

  /** Whether a read might find keys that expired while the shard was out of service. */
  public boolean holdsReads() {
    return isBehind() && grace > 0;
  }

  /**
   * Whether a read that began at a time of the nano clock must wait for a timestamp that hides a
   * key. It has no grace: an expired session must not come alive because the log stands still.
   */
  public boolean holdsReadOf(long expiresAt, long beganNanos) {
    return VersionedValue.isOver(expiresAt, clock.millisAt(beganNanos));
  }

  /** A command with the timestamp that it needs; null when it must wait for {@link #catchUp}. */
  public @Nullable Command timed(Command command) {
    if (!command.needsTime() && command.time() == null) {
      if (!command.dependsOnTime()) {
        return command;
      }
      // Entries of earlier leaders that are not applied yet may hold keys that have expired.
      if (!log.leaderReady()) {
        return null;
      }
      if (!mayShowExpiredKeys.getAsBoolean() && !isBehind()) {
        return command;
      }
    }
    TimeStamp stamp = stamp();
    // In this order: origins that were taken after a suspend would hide it.
    return isInDoubt() ? null : command.at(stamp);
  }

  /**
   * Call it every 100 ms while the replica leads, from one thread.
   *
   * @param idle whether the shard is known to have no key with a TTL
   */
  public void tick(BooleanSupplier idle) {
    ShardClock logged = clock.logged();
    boolean due = clock.millisSince(logged) >= STAMP_MILLIS || isInDoubt();
    if (!due) {
      grace = GRACE_TICKS;
      doubtSince = null;
    } else if (!idle.getAsBoolean()) {
      catchUp();
    } else if (!logged.origins().isEmpty()) {
      // Without origins the shard needs no timestamps, and no call ever waits for one.
      propose(() -> clock.stampRightAfter(logged).with(WallOrigins.NONE));
    }
    if (!log.hasMajority()) {
      grace = grace == 0 ? 0 : FIRST_GRACE_TICKS;
    } else if (due && stamping.get()) {
      grace = Math.max(0, grace - 1);
    }
  }

  /** The replica leads no more. By the thread that ticks. */
  public void resign() {
    grace = FIRST_GRACE_TICKS;
    doubtSince = null;
  }

  private boolean isBehind() {
    ShardClock logged = clock.logged();
    return !logged.origins().isEmpty()
        && (clock.hasUnloggedSkip()
            || clock.millis() - logged.millis() > STALE_MILLIS
            || isInDoubt());
  }

  private boolean isInDoubt() {
    return clock.isInDoubt(environment.walls().self(), environment.walls().own());
  }

  public ClockPauses pauses() {
    return pauses;
  }

  /** Completes when the leader may log a timestamp of its own accord. */
  public CompletableFuture<Void> whenUnpaused() {
    return pauses.whenUnpaused(environment.nanoTime().getAsLong());
  }

  /** Logs the present time, unless that is under way or waits for the voters' clocks. */
  public void catchUp() {
    CompletableFuture<Void> unpaused = whenUnpaused();
    // While the clock is behind, all reads wait for this timestamp, even the pausing view's.
    if (unpaused.isDone() || isBehind()) {
      logPresent();
    } else {
      var _ = unpaused.thenRun(this::logPresent);
    }
  }

  /**
   * As {@link #catchUp()}, with a callback.
   *
   * @param logged runs on the applying thread after the next timestamp, unless a later call
   *     replaces it
   */
  public void catchUp(Runnable logged) {
    waiter.set(logged);
    catchUp();
  }

  private void logPresent() {
    propose(() -> {
      TimeStamp stamp = stamp();
      if (!isInDoubt()) {
        return stamp;
      }
      return countDowntime() ? stamp() : null;
    });
  }

  /** False while it waits for the voters' clocks. */
  private boolean countDowntime() {
    long now = environment.nanoTime().getAsLong();
    long since = Objects.requireNonNullElse(doubtSince, now);
    doubtSince = since;
    ShardClock logged = clock.logged();
    long counted = clock.millis();
    OptionalLong time =
        voterClocks(logged).time(counted, TimeUnit.NANOSECONDS.toMillis(now - since));
    return time.isPresent() && clock.skipTo(time.getAsLong(), logged);
  }

  private TimeStamp stamp() {
    TimeStamp stamp = clock.stamp();
    WallOrigins origins = voterClocks(clock.logged()).origins(stamp.millis());
    return origins == null ? stamp : stamp.with(origins);
  }

  private VoterClocks voterClocks(ShardClock logged) {
    return new VoterClocks(environment.walls(), log.voters(), logged.origins());
  }

  private void propose(Supplier<@Nullable TimeStamp> next) {
    if (!log.leaderReady() || !stamping.compareAndSet(false, true)) {
      return;
    }
    TimeStamp stamp = next.get();
    if (stamp == null) {
      stamping.set(false);
      return;
    }
    var _ =
        log.propose(Command.updating(null, List.of(), List.of()).at(stamp))
            .whenComplete((result, failure) -> stamping.set(false))
            .thenRun(this::wake);
  }

  private void wake() {
    Runnable waiting = waiter.getAndSet(null);
    if (waiting != null) {
      waiting.run();
    }
  }
}

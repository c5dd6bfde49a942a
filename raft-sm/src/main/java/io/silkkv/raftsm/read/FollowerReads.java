package io.silkkv.raftsm.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a replica answer reads from its own applied state, whether it leads or not. One per replica.
 *
 * <p>It asks the leader in rounds: the leader proves that it leads and says how far it has applied
 * the log; once this replica has applied as much, its state shows everything that was acknowledged
 * before the question was sent (this is ReadIndex of the Raft thesis, section 6.4, at a follower).
 * One round is under way at a time, and all reads that come meanwhile share the next one. A read
 * that came before the question was sent is linearizable after it.
 *
 * <p>The same proof bounds the age of the state: at least as new as the moment when the question
 * was sent, by this node's own clock. Neither the time of the answer nor any clock of another
 * machine counts, so a slow network or a paused process makes the state look older than it is,
 * never newer. The clock must count while the process is paused; one that stops while the whole
 * machine is suspended hides that time.
 *
 * <p>What readers see must never go back behind an index that was applied once, also when a
 * checkpoint replaces the data: a proof is kept for ever.
 *
 * <p>Thread-safe. The lock is a leaf: the leader is asked and futures are completed outside of it.
 */
public final class FollowerReads {
  /** How a wait ended. */
  public enum Outcome {
    /** The applied state may be read now. */
    CONFIRMED,
    /** The leader could not be asked, or could not prove that it leads. */
    NOT_CONFIRMED,
    /** The log was not applied far enough in time. */
    BEHIND,
    /** The state is fresh, but not as fresh as wanted. */
    TOO_OLD,
    /** Too many reads wait already. */
    OVERLOADED
  }

  /** Waiting reads beyond this are refused. */
  static final int MAX_WAITING = 65_536;

  private static final long NOBODY_WAITS = Long.MAX_VALUE;

  /**
   * A read.
   *
   * @param maxAgeNanos how old the state may be when the wait ends; at most, {@link Long#MAX_VALUE}
   */
  private record Waiting(long arrivedAt, long maxAgeNanos, CompletableFuture<Outcome> future) {}

  /** A question to the leader and those who wait for it. Guarded by the lock. */
  private static final class Round {
    /** When it was sent, or a little earlier. */
    private final long askedAt;

    private final List<Waiting> waiting;

    /** What must be applied; known once the leader has answered. */
    private long index;

    Round(long askedAt, List<Waiting> waiting) {
      this.askedAt = askedAt;
      this.waiting = waiting;
    }
  }

  /** The applied state shows everything that was acknowledged before {@code asOf}. */
  private record Proof(long asOf) {}

  private final LongSupplier appliedIndex;
  private final LongSupplier nanoTime;
  private final long limitNanos;
  private final LongAdder rounds = new LongAdder();
  private final LongAdder shared = new LongAdder();
  private final LongAdder refused = new LongAdder();

  /** Written under the lock, only ever to a later moment. */
  private volatile @Nullable Proof proof;

  /** The smallest index that somebody waits for; spares the applying thread the lock. */
  private volatile long awaited = NOBODY_WAITS;

  /** Asked, and not answered yet. */
  @GuardedBy("this")
  private @Nullable Round asking;

  /** Reads that came since it was asked. */
  @GuardedBy("this")
  private List<Waiting> next = new ArrayList<>();

  /** Answered, and not applied yet. */
  @GuardedBy("this")
  private final List<Round> applying = new ArrayList<>();

  @GuardedBy("this")
  private int waitingReads;

  /** When the newest round began. */
  @GuardedBy("this")
  private long lastAskedAt;

  /** Since when {@link #applying} has had rounds, and none of them was applied. */
  @GuardedBy("this")
  private long behindSince;

  /**
   * @param appliedIndex how far readers see the log; only grows, or comes back to where it was
   *     before anybody can read
   * @param limit how long a read waits
   */
  public FollowerReads(LongSupplier appliedIndex, Duration limit, LongSupplier nanoTime) {
    this.appliedIndex = appliedIndex;
    this.limitNanos = limit.toNanos();
    this.nanoTime = nanoTime;
    this.lastAskedAt = nanoTime.getAsLong();
  }

  /**
   * Completes when a read of the applied state is linearizable: it shows everything that was
   * acknowledged before this call. Never completes exceptionally; completes on the thread that
   * brought the leader's answer, that applies the log, or that ticks, so go on elsewhere.
   *
   * @param leader asks the leader: completes with an index that the leader has applied, and with a
   *     proof of leadership that is younger than the question. Must complete, in time or not
   */
  public CompletableFuture<Outcome> confirm(Supplier<CompletableFuture<Long>> leader) {
    return await(Long.MAX_VALUE, false, leader);
  }

  /**
   * Completes when the applied state is at most so old; like {@link #confirm} otherwise. A state
   * that is younger than that costs nothing now; when half of its time is over, it is renewed in
   * the background.
   */
  public CompletableFuture<Outcome> freshWithin(
      Duration maxAge, Supplier<CompletableFuture<Long>> leader) {
    long maxAgeNanos = maxAge.toNanos();
    long age = ageNanos();
    if (age > maxAgeNanos) {
      return await(maxAgeNanos, true, leader);
    }
    if (age > maxAgeNanos / 2) {
      renew(leader);
    }
    return CompletableFuture.completedFuture(Outcome.CONFIRMED);
  }

  /**
   * False while this replica has failed for longer than {@code lag} to apply what the leader had
   * applied. Asks the leader once per {@code lag} in the background, however often it is called. A
   * hint: it proves no read.
   */
  public boolean keepsUp(Duration lag, Supplier<CompletableFuture<Long>> leader) {
    synchronized (this) {
      long now = nanoTime.getAsLong();
      if (!applying.isEmpty()) {
        return now - behindSince <= lag.toNanos();
      }
      if (now - lastAskedAt < lag.toNanos()) {
        return true;
      }
    }
    renew(leader);
    return true;
  }

  /** Age of the applied state at most, in nanoseconds; {@link Long#MAX_VALUE} when not known. */
  public long ageNanos() {
    Proof known = proof;
    return known == null ? Long.MAX_VALUE : nanoTime.getAsLong() - known.asOf;
  }

  private CompletableFuture<Outcome> await(
      long maxAgeNanos, boolean mayJoin, Supplier<CompletableFuture<Long>> leader) {
    CompletableFuture<Outcome> future = new CompletableFuture<>();
    Round started = null;
    synchronized (this) {
      if (waitingReads >= MAX_WAITING) {
        refused.increment();
        return CompletableFuture.completedFuture(Outcome.OVERLOADED);
      }
      waitingReads++;
      long now = nanoTime.getAsLong();
      Waiting read = new Waiting(now, maxAgeNanos, future);
      Round open = asking;
      if (open == null) {
        started = begin(new ArrayList<>(List.of(read)), now);
      } else if (mayJoin && now - open.askedAt <= maxAgeNanos) {
        open.waiting.add(read);
      } else {
        next.add(read);
      }
    }
    shared.increment();
    if (started != null) {
      ask(started, leader);
    }
    return future;
  }

  private void renew(Supplier<CompletableFuture<Long>> leader) {
    Round started;
    synchronized (this) {
      if (asking != null || !applying.isEmpty()) {
        return;
      }
      started = begin(new ArrayList<>(), nanoTime.getAsLong());
    }
    ask(started, leader);
  }

  @GuardedBy("this")
  private Round begin(List<Waiting> reads, long now) {
    Round round = new Round(now, reads);
    asking = round;
    lastAskedAt = now;
    rounds.increment();
    return round;
  }

  private void ask(Round round, Supplier<CompletableFuture<Long>> leader) {
    var _ =
        leader
            .get()
            .whenComplete((index, failure) -> {
              Round following = answered(round, failure == null ? index : null);
              if (following != null) {
                ask(following, leader);
              }
            });
  }

  /**
   * @param index null when there was no answer
   * @return the round to begin now
   */
  private @Nullable Round answered(Round round, @Nullable Long index) {
    List<Waiting> lost = List.of();
    Round following = null;
    synchronized (this) {
      asking = null;
      if (index == null) {
        lost = round.waiting;
        waitingReads -= lost.size();
      } else {
        round.index = index;
        behindSince = applying.isEmpty() ? nanoTime.getAsLong() : behindSince;
        applying.add(round);
        awaited = Math.min(awaited, index);
      }
      if (!next.isEmpty()) {
        following = begin(next, nanoTime.getAsLong());
        next = new ArrayList<>();
      }
    }
    refuse(lost, Outcome.NOT_CONFIRMED);
    // After it was noted what is awaited: either this check or the applying thread's finds it.
    applied(appliedIndex.getAsLong());
    return following;
  }

  /** The log is applied up to here, and readers see it. Cheap when nobody waits for that. */
  public void applied(long index) {
    if (index < awaited) {
      return;
    }
    List<Waiting> ready = new ArrayList<>();
    long now;
    synchronized (this) {
      long smallest = NOBODY_WAITS;
      for (Iterator<Round> each = applying.iterator(); each.hasNext(); ) {
        Round round = each.next();
        if (round.index > index) {
          smallest = Math.min(smallest, round.index);
          continue;
        }
        each.remove();
        behindSince = nanoTime.getAsLong();
        ready.addAll(round.waiting);
        Proof known = proof;
        if (known == null || round.askedAt - known.asOf > 0) {
          proof = new Proof(round.askedAt);
        }
      }
      awaited = smallest;
      waitingReads -= ready.size();
      now = nanoTime.getAsLong();
    }
    Proof reached = proof;
    for (Waiting read : ready) {
      boolean old = reached == null || now - reached.asOf > read.maxAgeNanos;
      if (old) {
        refused.increment();
      }
      read.future.complete(old ? Outcome.TOO_OLD : Outcome.CONFIRMED);
    }
  }

  /** Refuses reads that have waited too long. Call every 100 ms or so. */
  public void tick() {
    synchronized (this) {
      if (waitingReads == 0 && applying.isEmpty()) {
        return;
      }
    }
    // A checkpoint that was swapped in moves the log without applying it.
    applied(appliedIndex.getAsLong());
    List<Waiting> unanswered = new ArrayList<>();
    List<Waiting> behind = new ArrayList<>();
    synchronized (this) {
      long now = nanoTime.getAsLong();
      takeOverdue(next, now, unanswered);
      if (asking != null) {
        takeOverdue(asking.waiting, now, unanswered);
      }
      for (Round round : applying) {
        takeOverdue(round.waiting, now, behind);
      }
      dropRoundsWithoutReads();
      waitingReads -= unanswered.size() + behind.size();
    }
    refuse(unanswered, Outcome.NOT_CONFIRMED);
    refuse(behind, Outcome.BEHIND);
  }

  /**
   * All but the newest: when that is applied, the state is as fresh as the others would make it.
   */
  @GuardedBy("this")
  private void dropRoundsWithoutReads() {
    int last = applying.size() - 1;
    for (int i = last - 1; i >= 0; i--) {
      if (applying.get(i).waiting.isEmpty()) {
        applying.remove(i);
      }
    }
  }

  private void takeOverdue(List<Waiting> reads, long now, List<Waiting> overdue) {
    reads.removeIf(read -> {
      boolean late = now - read.arrivedAt >= limitNanos;
      if (late) {
        overdue.add(read);
      }
      return late;
    });
  }

  private void refuse(List<Waiting> reads, Outcome why) {
    refused.add(reads.size());
    reads.forEach(read -> read.future.complete(why));
  }

  /** What happened so far. */
  public FollowerReadStatistics statistics() {
    return new FollowerReadStatistics(rounds.sum(), shared.sum(), refused.sum());
  }
}

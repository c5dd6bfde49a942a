package io.silkkv.raftsm.prepare;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.repair.PeerCopies;
import io.silkkv.raftsm.shard.ShardStores;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The splits and merges that a group's replica prepares. The leader also waits for its followers,
 * for a limited time. It does not wait for one that is silent or in repair.
 *
 * <p>Thread-safe; no method waits.
 */
public final class Preparations implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Preparations.class);

  /** Followers get this long after the leader is prepared, plus twice the time that it took. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** After that many failures, the replica does the work when it applies the entry. */
  private static final int ATTEMPTS = 3;

  /** About a second, so that a follower's attempts fit into the leader's {@link #GRACE}. */
  private static final int RETRY_TICKS = 10;

  /**
   * Within this time of the work's end, {@link Preparation#finish} costs calls more than it saves.
   */
  private static final long FRESH_NANOS = Duration.ofMillis(250).toNanos();

  private final GroupState state;
  private final ShardStores stores;
  private final GroupMember member;
  private final PeerCopies copies;
  private final Executor executor;
  private final LongSupplier nanoTime;

  /** By the id of the new shard; no more than the shard map has planned. */
  private final Map<Long, Pending> pending = new ConcurrentSkipListMap<>();

  /** Never false again. */
  private volatile boolean closed;

  /**
   * @param executor for work that waits for the disk
   */
  public Preparations(
      GroupState state,
      ShardStores stores,
      GroupMember member,
      PeerCopies copies,
      Executor executor,
      LongSupplier nanoTime) {
    this.state = state;
    this.stores = stores;
    this.member = member;
    this.copies = copies;
    this.executor = executor;
    this.nanoTime = nanoTime;
  }

  /** See {@link io.silkkv.raftsm.replica.LocalGroup#prepare}. */
  public boolean prepare(ShardSetChange change, Runnable askAgain) {
    Preparation work = workFor(change);
    if (work == null || !work.isAhead()) {
      return true;
    }
    Pending fresh = new Pending(work, askAgain);
    Pending known = pending.putIfAbsent(work.newShardId(), fresh);
    if (known == null) {
      fresh.start();
      // The group may have been closed meanwhile.
      tick();
    }
    return member.leads() && (known == null ? fresh : known).isReady();
  }

  private @Nullable Preparation workFor(ShardSetChange change) {
    if (change instanceof ShardSetChange.SplitShard divide) {
      return new SplitPreparation(divide, state, stores.newClaims(), executor);
    }
    return change instanceof ShardSetChange.Merge merge
        ? new MergePreparation(merge, state, stores.newClaims(), executor)
        : null;
  }

  /** The ids of the new shards for which this replica has done what it can. */
  public List<Long> prepared() {
    return pending.values().stream()
        .filter(each -> each.deadline.isDone())
        .map(each -> each.work.newShardId())
        .toList();
  }

  public boolean isEmpty() {
    return pending.isEmpty();
  }

  /**
   * Forgets applied changes, retries failed work, and polls followers. Call it every 100 ms or so.
   */
  public void tick() {
    pending.forEach((shardId, each) -> {
      if (closed || !each.work.isAhead()) {
        if (pending.remove(shardId, each)) {
          each.abandon();
        }
      } else if (each.countDownToRetry()) {
        each.start();
      } else if (each.allowPoll()) {
        each.askAgain.run();
      }
    });
  }

  @Override
  public void close() {
    closed = true;
    tick();
  }

  private final class Pending {
    private final Preparation work;
    private final Runnable askAgain;

    /** When the wait for followers ends. Completes once this replica's own work has ended. */
    private final CompletableFuture<Long> deadline = new CompletableFuture<>();

    /** The answer to the last poll. */
    @GuardedBy("this")
    private CompletableFuture<Boolean> followersReady = CompletableFuture.completedFuture(false);

    /** One poll per tick: more would take the CPU that followers need for their work. */
    @GuardedBy("this")
    private boolean polled;

    /** Written before {@link #deadline} completes. */
    private volatile long preparedNanos;

    @GuardedBy("this")
    private @Nullable CompletableFuture<?> finishing;

    @GuardedBy("this")
    private int retriesLeft = ATTEMPTS - 1;

    /** Positive only between two attempts. */
    @GuardedBy("this")
    private int ticksToRetry;

    Pending(Preparation work, Runnable askAgain) {
      this.work = work;
      this.askAgain = askAgain;
    }

    void start() {
      long began = nanoTime.getAsLong();
      var _ =
          work.start()
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  LOG.info(
                      "shard {} cannot be prepared: {}", work.newShardId(), failure.getMessage());
                  if (scheduleRetry()) {
                    return;
                  }
                }
                long now = nanoTime.getAsLong();
                preparedNanos = now;
                deadline.complete(now + 2 * (now - began) + GRACE.toNanos());
                askAgain.run();
              });
    }

    private synchronized boolean scheduleRetry() {
      if (retriesLeft == 0) {
        return false;
      }
      retriesLeft--;
      ticksToRetry = RETRY_TICKS;
      return true;
    }

    synchronized boolean countDownToRetry() {
      return ticksToRetry > 0 && --ticksToRetry == 0;
    }

    /** Returns whether the leader waits for its followers. */
    synchronized boolean allowPoll() {
      boolean waits = polled && finishing == null;
      polled = false;
      return waits;
    }

    /** Closes the work as soon as no attempt runs. */
    void abandon() {
      boolean betweenAttempts;
      synchronized (this) {
        betweenAttempts = ticksToRetry > 0;
        ticksToRetry = 0;
        retriesLeft = 0;
      }
      if (betweenAttempts) {
        work.close();
      } else {
        var _ = deadline.thenRun(work::close);
      }
    }

    synchronized boolean isReady() {
      if (finishing == null && deadline.isDone() && !waitsForFollowers()) {
        boolean fresh = nanoTime.getAsLong() - preparedNanos < FRESH_NANOS;
        finishing = fresh ? CompletableFuture.allOf() : work.finish();
        askAgainAfter(finishing);
      }
      return finishing != null && finishing.isDone();
    }

    @GuardedBy("this")
    private boolean waitsForFollowers() {
      if (!polled && followersReady.isDone() && !followersReady.join()) {
        polled = true;
        followersReady = poll(work.newShardId());
        askAgainAfter(followersReady);
      }
      return !followersReady.getNow(false) && nanoTime.getAsLong() - deadline.join() < 0;
    }

    private void askAgainAfter(CompletableFuture<?> step) {
      var _ = step.whenComplete((done, failure) -> askAgain.run());
    }
  }

  private CompletableFuture<Boolean> poll(long newShardId) {
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (String peer : member.successors()) {
      CompletableFuture<Boolean> ready =
          copies
              .progress(state.shardSet().group(), peer)
              .thenApply(said -> !said.hasYetToPrepare(newShardId))
              .exceptionally(silent -> true);
      all = all.thenCombine(ready, Boolean::logicalAnd);
    }
    return all;
  }
}

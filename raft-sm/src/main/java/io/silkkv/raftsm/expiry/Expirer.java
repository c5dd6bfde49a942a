package io.silkkv.raftsm.expiry;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.apply.RunningClock;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.runtime.FairShare;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Locks;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the time of the shards that this node leads, and deletes their expired keys. A shard
 * without TTLs gets no entry and no scan. The shards take turns on a few threads; each has one
 * batch of deletes in flight at most. Thread-safe.
 */
public final class Expirer {
  private static final Logger LOG = LoggerFactory.getLogger(Expirer.class);

  /** Heap for the due keys of all shards. */
  private static final long MEMORY_BYTES =
      Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64);

  /** A key that could not be deleted waits this long, so that it keeps no other key waiting. */
  private static final long RETRY_MILLIS = 100;

  /** A replica on this node. Thread-safe; no method waits. */
  public interface Shard {
    long shardId();

    /** Whether this node leads it, and its store is up to date. */
    boolean isServedHere();

    Timekeeper time();

    RunningClock clock();

    StorageEngine engine();

    Locks locks();

    boolean hasIntents();

    /** Shows a sweep each batch from now on, until the engine is replaced; null for none. */
    void sweepBy(@Nullable ExpirySweep sweep);

    boolean isSweptBy(ExpirySweep sweep);

    boolean isDamaged();

    void damaged(CorruptionException cause);

    /** Proposes deletes of expired keys. */
    CompletableFuture<CommandResult> delete(Command deletes);
  }

  private final FairShare memory = new FairShare(MEMORY_BYTES);

  private final ExpirySweep.Shared shared;
  private final SweepQueue queue;
  private final Platform platform;
  private final LongAdder expiredKeys;

  /** Confined to the thread that ticks. */
  private final Map<Shard, ShardTask> tasks = new LinkedHashMap<>();

  /** Guarded by its own monitor. */
  private final SweepPacer pace = new SweepPacer();

  /** Written by the thread that ticks. */
  private volatile boolean anyLate;

  public Expirer(Executor threads, LongAdder expiredKeys, Platform platform) {
    this.expiredKeys = expiredKeys;
    this.shared = new ExpirySweep.Shared(memory, new ExpiryDebt(), platform.nanoTime());
    this.queue = new SweepQueue(threads);
    this.platform = platform;
  }

  /** Call it every 100 ms, from one thread; never waits. */
  public void tick(Collection<? extends Shard> shards) {
    for (ShardTask task : List.copyOf(tasks.values())) {
      if (!task.isCurrent()) {
        tasks.remove(task.shard);
        task.shard.sweepBy(null);
        task.shard.time().resign();
      }
    }
    memory.update(tasks.values().stream().mapToLong(task -> task.sweep.memoryBytes()));
    anyLate = tasks.values().stream().anyMatch(task -> task.sweep.isLate());
    if (!anyLate) {
      shared.debt().fade();
    }
    for (Shard shard : shards) {
      if (shard.clock().logged().inUse() && shard.isServedHere()) {
        tasks.computeIfAbsent(shard, ShardTask::new).tick();
      }
    }
  }

  /** The work for one shard, while this node leads it with the same engine. */
  private final class ShardTask {
    private final Shard shard;

    private final RunningClock clock;
    private final ExpirySweep sweep;

    private final AtomicBoolean sweeping = new AtomicBoolean();

    /** Never false again. */
    private volatile boolean failed;

    ShardTask(Shard shard) {
      this.shard = shard;

      this.clock = shard.clock();
      this.sweep = new ExpirySweep(shard.engine(), shared);
      shard.sweepBy(sweep);
    }

    boolean isCurrent() {
      return !failed && shard.isSweptBy(sweep) && shard.isServedHere();
    }

    void tick() {
      shard.time().tick(() -> sweep.isIdle() && !shard.hasIntents());
      // A damaged shard is about to be replaced; until then each scan would fail again.
      if (sweep.hasWork(clock.millis())
          && !shard.isDamaged()
          && sweeping.compareAndSet(false, true)) {
        schedule();
      }
    }

    private void schedule() {
      if (!queue.offer(this::step, sweep.isLate())) {
        sweeping.set(false);
      }
    }

    private void step() {
      long start = platform.nanoTime().getAsLong();
      try {
        List<Update> deletes = isCurrent() ? unlocked(sweep.step(clock.millis())) : List.of();
        if (deletes.isEmpty()) {
          goOn(deletes, true);
        } else {
          var _ = propose(deletes).thenAccept(applied -> goOn(deletes, applied));
        }
      } catch (CorruptionException cause) {
        failed = true;
        shard.damaged(cause);
      } catch (EngineClosedException replaced) {
        failed = true;
      } catch (RuntimeException e) {
        failed = true;
        LOG.warn(
            "shard {}: the search for expired keys failed, and begins again", shard.shardId(), e);
      }
      rest(start);
    }

    /** A locked key would keep the others from being deleted. A later step finds it again. */
    private List<Update> unlocked(List<Update> deletes) {
      Locks locks = shard.locks();
      Map<Boolean, List<Update>> free =
          deletes.stream()
              .collect(
                  Collectors.partitioningBy(
                      delete -> locks.inTheWayOf(Access.writing(delete.key())).isEmpty()));
      sweep.retry(free.getOrDefault(false, List.of()), clock.millis() + RETRY_MILLIS);
      return free.getOrDefault(true, List.of());
    }

    private void rest(long stepStart) {
      Duration time;
      synchronized (pace) {
        long now = platform.nanoTime().getAsLong();
        time = pace.restAfter(now - stepStart, now, anyLate);
      }
      try {
        platform.sleep(time);
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    }

    /** A few keys wait for the next tick, so that they share an entry. */
    private void goOn(List<Update> deletes, boolean applied) {
      if (applied) {
        expiredKeys.add(deletes.size());
        sweep.applied();
      } else {
        sweep.retry(deletes, clock.millis() + RETRY_MILLIS);
      }
      if (applied && isCurrent() && sweep.isBehind()) {
        schedule();
      } else {
        sweeping.set(false);
      }
    }

    /** Completes with whether it was applied. */
    private CompletableFuture<Boolean> propose(List<Update> deletes) {
      return shard
          .time()
          .whenUnpaused()
          .thenCompose(
              allowed -> shard.delete(Command.updating(null, List.of(), deletes).at(clock.stamp())))
          .handle((result, failure) -> result instanceof CommandResult.Applied);
    }
  }
}

package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.history.HistoryRecords;
import io.silkkv.raftsm.shard.StoreEngine.Open;
import io.silkkv.v1.HistoryRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed log entries to one shard's store. A shard sees each entry that concerns it as a
 * {@link ShardStep}, which names the shard's step before it.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A store takes a step only if it has reached the step before and has not reached this one.
 *       Its data is therefore always the result of a prefix of the shard's steps, each applied
 *       once.
 *   <li>A step leaves the engine at exactly that step's index, also when it writes no key.
 *   <li>The engine and the {@link io.silkkv.raftsm.apply.ShardState} (sessions, intents, TTL clock)
 *       change together under the store's mutex, and a flush begins under it too. So a flush stores
 *       the state of exactly its position, and a replay from there has the same outcomes.
 *   <li>A step that fails half-way halts the store. It then takes no step and begins no flush until
 *       its engine is reopened or replaced, because the state may describe writes that the engine
 *       lacks.
 *   <li>The applied index moves only after the engine has the step's writes. Whoever sees the index
 *       can read them.
 * </ol>
 *
 * <p>The simpler design is one applied index for the whole group, and one thread that moves it. But
 * then a shard that is damaged, or waits for a merge or a copy, would stop all others of its group.
 * Here it misses steps and gets them later from a replay, beside the apply thread. A shard also
 * changes groups, and a checkpoint may replace its engine between any two steps. With the check in
 * the store, none of these callers need know of the others: any thread may offer any step, again or
 * too early. Thread-safe.
 */
public final class StoreSteps {
  private static final Duration POLL = Duration.ofMillis(20);

  private final ReplicaStore store;
  private final StoreSetup setup;

  // Written by any thread.
  private volatile long pauseIndex = Long.MAX_VALUE;
  private volatile LongConsumer appliedUpTo = index -> {};

  StoreSteps(ReplicaStore store, StoreSetup setup) {
    this.store = store;
    this.setup = setup;
  }

  /**
   * Applies the shard's part of an entry.
   *
   * @return one result per command, in order; null when the step is not taken now
   */
  public @Nullable List<CommandResult> apply(ShardEntry entry, ShardStep step) {
    Open now = store.engines().current();
    return now != null && now.applier().touchesValues(entry)
        ? setup.memory().<@Nullable List<CommandResult>>withPermit(() -> applyNow(entry, step))
        : applyNow(entry, step);
  }

  private @Nullable List<CommandResult> applyNow(ShardEntry entry, ShardStep step) {
    return take(step, now -> applyTo(now, entry, step));
  }

  private List<CommandResult> applyTo(Open now, ShardEntry entry, ShardStep step) {
    Split split = entry.split();
    if (split != null) {
      // Before the keys are deleted: readers look at it after they have read.
      store.endAt(split.at());
    }
    store.changes().begin(now.engine().applied().sequence(), entry.commands());
    List<CommandResult> results = now.applier().apply(entry, step.term(), step.index());
    store.changes().end(now.engine().applied().sequence());
    BiFunction<Long, Long, HistoryRecord> change =
        (after, upTo) ->
            split == null
                ? HistoryRecords.written(after, now.applier().written())
                : HistoryRecords.split(after, upTo, split);
    store.history().add(now, step, change);
    return results;
  }

  /**
   * Applies a split to the parent, in memory. Its files keep the child's keys until the child has
   * stored them.
   *
   * @return whether the step was taken now
   */
  boolean giveAway(ShardEntry split, ShardStep step, CompletableFuture<EarlyMarker> childStored) {
    Consumer<EarlyMarker> syncFirst = mark -> store.flushes().beforeNextFlush(mark::syncDeletion);
    Function<Open, @Nullable List<CommandResult>> work =
        now -> {
          now.engine().flushAfter(childStored.thenAccept(syncFirst));
          return applyTo(now, split, step);
        };
    return take(step, work) != null;
  }

  /** Takes a step that changes no data. */
  public void skip(ShardStep step) {
    var _ = take(step, now -> skip(now, step));
  }

  private static List<CommandResult> skip(Open now, ShardStep step) {
    now.applier().skip(step.term(), step.index());
    return List.of();
  }

  /**
   * Takes a step that changes no key, but moves the sequence past versions that may be lost.
   *
   * @param sequence gives the new sequence for the present one
   */
  public void leap(ShardStep step, LongUnaryOperator sequence) {
    Function<Open, @Nullable List<CommandResult>> work =
        now -> {
          long after = now.engine().applied().sequence();
          long upTo = sequence.applyAsLong(after);
          now.engine().write(new WriteBatch(), new LogPosition(step.term(), step.index(), upTo));
          store.history().addLoss(step, after, upTo);
          return List.of();
        };
    if (take(step, work) != null && !step.mirrored()) {
      // A further loss of the log must not take the leap with it.
      store.flushes().flushSoon();
    }
  }

  /** Takes the step from which on it is {@link ReplicaStore#shared}. */
  public void share(ShardStep step) {
    var _ =
        take(
            step,
            now -> {
              now.state().share();
              store.setShared(true);
              return skip(now, step);
            });
  }

  /** Does a step's work under the mutex, if it is the next step; else returns null. */
  @Nullable List<CommandResult> take(
      ShardStep step, Function<Open, @Nullable List<CommandResult>> work) {
    if (step.after() < 0) {
      store.open(true);
    }
    // The mutex of a store that is behind may be held for the fsyncs of a swap.
    if (!isNext(step)) {
      return null;
    }
    List<CommandResult> results;
    store.mutex.lock();
    try {
      Open now = store.engines().current();
      if (now == null || !isNext(step) || isPaused()) {
        return null;
      }
      results = work.apply(now);
      if (results == null) {
        return null;
      }
      assert now.engine().applied().index() == step.index()
          : "invariant 2: " + step + " has left the engine at " + now.engine().applied();
      store.expiry().passOnWritten(now.applier());
      store.publish(now);
      if (now.engine().wantsRotation()) {
        store.flushes().wantRotation(true);
      }
    } catch (CorruptionException cause) {
      store.health().halt(cause);
      return null;
    } catch (RuntimeException | Error failure) {
      store.health().setHalted(true);
      throw failure;
    } finally {
      store.mutex.unlock();
      store.flushes().rotateIfWanted();
    }
    appliedUpTo.accept(step.index());
    return results;
  }

  private boolean isNext(ShardStep step) {
    return store.reaches(step.after())
        && !store.reaches(step.index())
        && (!step.mirrored() || store.earlyChild().isEarly());
  }

  /**
   * Takes no step after an index until {@link #resume}. Waits for the step that is being applied.
   */
  public void pauseAt(long index) {
    store.mutex.lock();
    try {
      pauseIndex = index;
    } finally {
      store.mutex.unlock();
      store.flushes().rotateIfWanted();
    }
  }

  /** Never waits. A replay brings the steps that the store has missed. */
  public void resume() {
    pauseIndex = Long.MAX_VALUE;
  }

  public boolean isPaused() {
    return store.applied().index() >= pauseIndex;
  }

  /** Waits until the store is paused or halted, or the time is over. */
  public void awaitPause(Duration limit) throws InterruptedException {
    for (long left = limit.dividedBy(POLL);
        left > 0 && !store.health().isHalted() && !isPaused();
        left--) {
      setup.platform().sleep(POLL);
    }
  }

  /** Whom to tell the index of each step; must be quick. */
  public void tellApplied(LongConsumer listener) {
    appliedUpTo = listener;
  }

  /** The engine has been replaced by one that may be ahead. */
  void announceApplied() {
    appliedUpTo.accept(store.applied().index());
  }
}

package io.silkkv.raftsm.group;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.router.pace.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers stores the steps that they missed, by going through the group's log once more with a shard
 * set of its own. That repairs a shard whose files came from a peer, or whose last group had not
 * released it here yet, and it builds merged shards. Stores that missed nothing ignore it. A merge
 * for which the disk has no space stays missed, and is tried again after a pause.
 *
 * <p>Thread-safe. One replay runs at a time; its monitor is the outermost lock.
 */
final class Replays {
  private static final Logger LOG = LoggerFactory.getLogger(Replays.class);

  /** The first outlasts the grace period of the repair, which may get the shard from a peer. */
  private static final Backoff SPACE_PAUSES =
      new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));

  private final ShardStores.Claims stores;
  private final Map<Long, ReplicaStore> earlyChildren;
  private final Snapshots snapshots;
  private final LogTail log;
  private final LongSupplier appliedIndex;
  private final GroupListener listener;
  private final ApplyReadAhead.Readers readers;
  private final LongSupplier nanoTime;

  /** At most one for each store. */
  private final Map<Long, Gap> gaps = new ConcurrentHashMap<>();

  /**
   * @param from a shard set from before the first step that was missed
   * @param needs what the store must reach before it can take that step
   */
  private record Gap(ShardSet from, long needs) {}

  /** By the id of a merged shard that has no data yet. Written under the monitor. */
  private final Map<Long, Shortage> shortages = new ConcurrentHashMap<>();

  /** The disk has had no space for a merge so many times, last at a moment. */
  private record Shortage(int failures, long nanos) {}

  /**
   * @param appliedIndex of the group, between two entries; -1 once it is closed
   */
  Replays(
      ShardStores.Claims stores,
      Map<Long, ReplicaStore> earlyChildren,
      Snapshots snapshots,
      LogTail log,
      LongSupplier appliedIndex,
      GroupListener listener,
      GroupState.Setup setup) {
    this.stores = stores;
    this.earlyChildren = earlyChildren;
    this.snapshots = snapshots;
    this.log = log;
    this.appliedIndex = appliedIndex;
    this.listener = listener;
    this.readers = setup.readers();
    this.nanoTime = setup.nanoTime();
  }

  /** An applier whose misses are made up for, from a shard set that it has passed. */
  EntryApplier applier(ShardSet shardSet, Supplier<ShardSet> passed, boolean hasTime) {
    return new EntryApplier(
        shardSet,
        stores,
        earlyChildren,
        new EntryApplier.Owner() {
          @Override
          public void missed(long shardId, long needs) {
            add(shardId, new Gap(passed.get(), needs));
          }

          @Override
          public void lacksSpace(long shardId) {
            shortages.merge(
                shardId,
                new Shortage(1, nanoTime.getAsLong()),
                (old, next) -> new Shortage(old.failures() + 1, next.nanos()));
            missed(shardId, -1);
          }

          @Override
          public boolean hasTime() {
            return hasTime;
          }

          @Override
          public void split(long shardId, long newShardId) {
            listener.split(shardId, newShardId);
          }

          @Override
          public void keepLog(long index, CompletableFuture<?> flush) {
            snapshots.keepLog(index, flush);
          }
        });
  }

  private void add(long shardId, Gap gap) {
    gaps.merge(shardId, gap, (old, next) -> old.needs() <= next.needs() ? old : next);
  }

  boolean hasGaps() {
    return !gaps.isEmpty();
  }

  /** Whether a replay would help some store now. Never waits. */
  boolean isDue() {
    return !gaps.isEmpty()
        && gaps.entrySet().stream().anyMatch(gap -> isDue(gap.getKey(), gap.getValue()));
  }

  private boolean isDue(long shardId, Gap gap) {
    ReplicaStore store = stores.find(shardId);
    return store == null
        || (store.reaches(gap.needs())
            && !store.steps().isPaused()
            && !stores.waitsForTable(store)
            && !pausesForSpace(store));
  }

  /** Whether a store is empty because the disk had no space for its merge. Never waits. */
  boolean waitsForSpace(ReplicaStore store) {
    return shortages.containsKey(store.shardId()) && !store.reaches(0);
  }

  private boolean pausesForSpace(ReplicaStore store) {
    Shortage last = shortages.get(store.shardId());
    return last != null
        && !store.reaches(0)
        && nanoTime.getAsLong() - last.nanos() < SPACE_PAUSES.after(last.failures()).toNanos();
  }

  /** Replays for the stores that can go on. */
  synchronized void runDue() throws IOException {
    ShardSet from = null;
    for (Map.Entry<Long, Gap> each : new TreeMap<>(gaps).entrySet()) {
      Gap gap = each.getValue();
      if (isDue(each.getKey(), gap)
          && gaps.remove(each.getKey(), gap)
          && (from == null || gap.from().index() < from.index())) {
        from = gap.from();
      }
    }
    if (from != null) {
      run(from);
      listener.replayed();
    }
  }

  /** Replays for a store that has all steps up to a shard set; returns how many entries. */
  synchronized long runFor(long shardId, ShardSet from) throws IOException {
    gaps.remove(shardId);
    return run(from);
  }

  @CanIgnoreReturnValue
  private long run(ShardSet from) throws IOException {
    ShardSet shardSet = from.copy();
    var readAhead = new ApplyReadAhead(stores, log, readers);
    long entries = 0;
    while (shardSet.index() < appliedIndex.getAsLong()) {
      ShardSet durable = snapshots.durable();
      if (shardSet.index() < durable.index()) {
        // Nothing before a snapshot is missed, and its log may be gone.
        shardSet = durable.copy();
        continue;
      }
      long index = shardSet.index() + 1;
      LogTail.Entry entry;
      try {
        entry = log.entry(index);
      } catch (IOException gone) {
        if (index <= snapshots.durable().index()) {
          continue;
        }
        LOG.warn("group {}: entry {} cannot be read again", shardSet.group(), index, gone);
        break;
      }
      readAhead.before(entry.content(), index, shardSet, appliedIndex);
      var _ =
          applier(shardSet, () -> from, true)
              .apply(entry.content(), new Position(entry.term(), index), 0);
      entries++;
    }
    shortages.keySet().retainAll(gaps.keySet());
    return entries;
  }

  /** Waits for the replay that runs; call it once the applied index is -1. */
  synchronized void close() {
    gaps.clear();
  }
}

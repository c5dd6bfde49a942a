package io.silkkv.raftsm.group;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers stores the steps that they missed, by going through the group's log once more with a
 * roster of its own. That heals a shard whose files came from a peer, or whose last group had not
 * released it here yet, and it builds merged shards. Stores that missed nothing ignore it.
 *
 * <p>Thread-safe. One replay runs at a time; its monitor is the outermost lock.
 */
final class Replays {
  private static final Logger LOG = LoggerFactory.getLogger(Replays.class);

  private final ShardStores.Claims stores;
  private final Map<Long, ReplicaStore> earlyChildren;
  private final Snapshots snapshots;
  private final LogTail log;
  private final LongSupplier appliedIndex;
  private final GroupListener listener;
  private final ReadAhead.Readers readers;

  /** At most one for each store. */
  private final Map<Long, Gap> gaps = new ConcurrentHashMap<>();

  /**
   * @param from a roster from before the first step that was missed
   * @param needs what the store must reach before it can take that step
   */
  private record Gap(Roster from, long needs) {}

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
      ReadAhead.Readers readers) {
    this.stores = stores;
    this.earlyChildren = earlyChildren;
    this.snapshots = snapshots;
    this.log = log;
    this.appliedIndex = appliedIndex;
    this.listener = listener;
    this.readers = readers;
  }

  /** An applier whose misses are made up for, from a roster that it has passed. */
  EntryApplier applier(Roster roster, Supplier<Roster> passed, boolean hasTime) {
    return new EntryApplier(
        roster,
        stores,
        earlyChildren,
        new EntryApplier.Owner() {
          @Override
          public void missed(long shardId, long needs) {
            add(shardId, new Gap(passed.get(), needs));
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
        || (store.reaches(gap.needs()) && !store.isPaused() && !stores.waitsForTable(store));
  }

  /** Replays for the stores that can go on. */
  synchronized void runDue() throws IOException {
    Roster from = null;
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

  /** Replays for a store that has all steps up to a roster; returns how many entries. */
  synchronized long runFor(long shardId, Roster from) throws IOException {
    gaps.remove(shardId);
    return run(from);
  }

  @CanIgnoreReturnValue
  private long run(Roster from) throws IOException {
    Roster roster = from.copy();
    var readAhead = new ReadAhead(stores, log, readers);
    long entries = 0;
    while (roster.index() < appliedIndex.getAsLong()) {
      Roster durable = snapshots.durable();
      if (roster.index() < durable.index()) {
        // Nothing before a snapshot is missed, and its log may be gone.
        roster = durable.copy();
        continue;
      }
      long index = roster.index() + 1;
      LogTail.Entry entry;
      try {
        entry = log.entry(index);
      } catch (IOException gone) {
        if (index <= snapshots.durable().index()) {
          continue;
        }
        LOG.warn("group {}: entry {} cannot be read again", roster.group(), index, gone);
        break;
      }
      readAhead.before(entry.content(), index, roster, appliedIndex);
      var unused =
          applier(roster, () -> from, true)
              .apply(entry.content(), new Position(entry.term(), index), 0);
      entries++;
    }
    return entries;
  }

  /** Waits for the replay that runs; call it once the applied index is -1. */
  synchronized void close() {
    gaps.clear();
  }
}

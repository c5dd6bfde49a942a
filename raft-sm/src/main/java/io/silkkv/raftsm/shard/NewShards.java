package io.silkkv.raftsm.shard;

import static io.silkkv.raftsm.shard.CheckpointSwap.MADE;

import io.silkkv.engine.EngineMerge;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.PinnedTables;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.volume.DiskSpace;
import io.silkkv.raftsm.apply.ShardClock;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.history.HistoryRecords;
import io.silkkv.v1.HistoryRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the data of a new shard from that of its parents on this node. Each parent is taken exactly
 * as it was before the entry, so all replicas make the same. Tables are linked, not copied.
 *
 * <p>A split has an <em>early child</em> as a rule: an open copy of the parent that takes the
 * parent's steps until the entry. Its files are always a past state of the parent. The parent
 * flushes past the entry only after the child has flushed up to it. So after any crash, either the
 * child has its keys, or the log brings the parent to the entry again.
 */
public final class NewShards {
  private static final Logger LOG = LoggerFactory.getLogger(NewShards.class);
  private final StoreSetup setup;
  private final ShardStores stores;

  /** One of two shards that are merged, as it was at an index. */
  public record Parent(ReplicaStore store, long index, Slice start, Slice end) {}

  NewShards(StoreSetup setup, ShardStores stores) {
    this.setup = setup;
    this.stores = stores;
  }

  /** Opens an early child from what its parent has flushed. The parent goes on meanwhile. */
  public void prepareSplit(ReplicaStore parent, Slice at, ReplicaStore child) throws IOException {
    CheckpointSwap directories = child.directories();
    synchronized (child.earlyChild().copying) {
      Path made = directories.scratch(MADE);
      try {
        CorruptionException repaired = parent.health().repaired();
        LogPosition position = parent.engine().checkpoint(made);
        // Asked afterwards: a checkpoint from behind the split lacks the child's keys.
        if (parent.holds(at)) {
          new EarlyMarker(setup.files(), made).create();
          child.earlyChild().open(made, position.index(), repaired);
        }
      } finally {
        directories.deleteDirectory(made);
      }
    }
  }

  /**
   * Brings the child to the step before a split, and applies the split to the parent. Waits for the
   * disk only if no early child is at that step.
   *
   * @return whether the parent took the step now
   */
  public boolean split(ReplicaStore parent, ReplicaStore child, ShardEntry entry, ShardStep step)
      throws IOException {
    long before = step.after();
    if (!child.canStore(before) && parent.applied().index() == before) {
      copy(parent, before, child);
    }
    if (!child.canStore(before)) {
      return false;
    }
    if (child.applied().index() == before) {
      child.earlyChild().inheritDamage(parent);
      ShardClock logged = child.expiry().clock().logged();
      child.expiry().clock().inherit(logged.stamps(), parent.expiry().clock().millisSince(logged));
    }
    return parent.steps().giveAway(entry, step, child.earlyChild().takeOver(before));
  }

  /** Makes a store equal to its parent; does nothing unless that is just at the index. */
  private void copy(ReplicaStore parent, long index, ReplicaStore child) throws IOException {
    LOG.info(
        "shard {} was not prepared here, so it is copied from shard {} now",
        child.shardId(),
        parent.shardId());
    synchronized (child.earlyChild().copying) {
      Path made = child.directories().scratch(MADE);
      if (parent.checkpoints().copyAt(index, engine -> engine.checkpoint(made)) != null) {
        child.checkpoints().replace(made, index, false);
        // Both have the same files. The parent must keep its keys until the child can open them.
        if (!child.reaches(index)) {
          child.health().corruption().ifPresent(parent.health()::halt);
        }
      }
    }
  }

  /**
   * Leaves a copy for a new solo group, unopened: an engine that was opened tells of a lost log. A
   * group that is open here already fetches the shard from its peers instead.
   *
   * @return whether the parent may give the keys away
   */
  public boolean stageSoloChild(ReplicaStore parent, long index, long shardId) throws IOException {
    CheckpointSwap child = setup.directories(shardId);
    if (child.exists()) {
      return true;
    }
    Path made = child.scratch(MADE);
    if (parent.checkpoints().copyAt(index, engine -> engine.checkpoint(made)) == null) {
      return false;
    }
    stores.unlessClaimed(shardId, () -> child.commit(made));
    child.deleteDirectory(made);
    return true;
  }

  /**
   * Gives a store the keys and sessions of two, if both are just at their indexes and intact. Waits
   * for the disk, which an {@link EarlyMerge} does not.
   *
   * @return false when the disk had no space; then no store has changed, and it may be tried again
   */
  public boolean merge(Parent left, Parent right, ReplicaStore child, long term, long index)
      throws IOException {
    synchronized (child.earlyChild().copying) {
      return mergeFiles(left, right, child, term, index);
    }
  }

  private boolean mergeFiles(Parent left, Parent right, ReplicaStore child, long term, long index)
      throws IOException {
    // It flushes while this thread waits for the left one.
    right.store().flushes().flushSoon();
    try (Source first = Source.pin(left);
        Source second = Source.pin(right)) {
      if (first == null || second == null) {
        return true;
      }
      if (!unite(first, second, child, term, index)) {
        return false;
      }
    } catch (CorruptionException cause) {
      child.health().damaged(cause);
    } catch (EngineClosedException replaced) {
      LOG.info("shard {} is left to the repair: {}", child.shardId(), replaced.getMessage());
    } finally {
      child.directories().deleteMergeFiles();
    }
    if (!child.reaches(index)) {
      // If no replica could merge them, a rebuild finds out which parent is damaged.
      child.health().corruption().ifPresent(left.store().health()::damaged);
      child.health().corruption().ifPresent(right.store().health()::damaged);
    }
    return true;
  }

  private boolean unite(Source left, Source right, ReplicaStore child, long term, long index)
      throws IOException {
    long sequence = Math.max(left.copy.position().sequence(), right.copy.position().sequence());
    LongFunction<HistoryRecord> end =
        after ->
            HistoryRecords.merged(
                after, left.parent.start(), right.parent.end(), child.shardId(), sequence);
    for (Source source : List.of(left, right)) {
      if (source.copy.state().watched()) {
        source.store().history().end(source.copy.position().sequence(), end).run();
      }
    }
    ShardState state = ShardState.merged(left.copy.state(), right.copy.state());
    Path made = child.directories().scratch(MADE);
    try {
      setup
          .merger()
          .merge(
              List.of(left.partOf(state), right.partOf(state)),
              made,
              new LogPosition(term, index, sequence),
              state.encode());
    } catch (EngineIoException failure) {
      if (!DiskSpace.isFromFullDisk(failure, setup.files().freeBytes(setup.shardsDirectory()))) {
        throw failure;
      }
      LOG.warn("shard {} waits for free disk space: {}", child.shardId(), failure.getMessage());
      return false;
    }
    child.checkpoints().replace(made, index, false);
    if (child.reaches(index)) {
      left.store()
          .health()
          .corruption()
          .or(right.store().health()::corruption)
          .ifPresent(child.health()::damaged);
    }
    long passed = Math.min(left.millisSinceStamp(), right.millisSinceStamp());
    child.expiry().clock().inherit(state.clock().stamps(), passed);
    return true;
  }

  /** A parent of a merge, flushed and with its files pinned. */
  private record Source(Parent parent, StoreCheckpoints.Copy<PinnedTables> copy)
      implements AutoCloseable {
    static @Nullable Source pin(Parent parent) {
      StoreCheckpoints.Copy<PinnedTables> copy =
          parent.store().checkpoints().copyAt(parent.index(), StorageEngine::pinTables);
      return copy == null ? null : new Source(parent, copy);
    }

    ReplicaStore store() {
      return parent.store();
    }

    EngineMerge.Part partOf(ShardState merged) {
      return new EngineMerge.Part(
          copy.files(), parent.start(), parent.end(), copy.state().shiftTo(merged));
    }

    long millisSinceStamp() {
      return store().expiry().clock().millisSince(copy.state().clock());
    }

    @Override
    public void close() {
      copy.files().close();
    }
  }
}

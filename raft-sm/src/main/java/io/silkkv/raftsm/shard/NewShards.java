package io.silkkv.raftsm.shard;

import io.silkkv.engine.EngineMerge;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.history.HistoryRecords;
import io.silkkv.v1.HistoryRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Makes the data of a new shard from that of its parents on this node. Each parent is taken exactly
 * as it was before the entry, so all replicas make the same. Tables are linked, not copied.
 */
public final class NewShards {
  private static final String MADE = "made";
  private final StoreSetup setup;

  /** One of two shards that are merged, as it was at an index. */
  public record Parent(ReplicaStore store, long index, Slice start, Slice end) {}

  NewShards(StoreSetup setup) {
    this.setup = setup;
  }

  /** Makes a store equal to its parent; does nothing unless that is just at the index. */
  public void copy(ReplicaStore parent, long index, ReplicaStore child) throws IOException {
    Path made = setup.directories(child.shardId()).scratch(MADE);
    ReplicaStore.Copy copy = parent.copyAt(index, made);
    if (copy != null) {
      child.replace(made, index, false);
      // Both have the same files. The parent must keep its keys until the child can open them.
      if (!child.reaches(index)) {
        child.corruption().ifPresent(parent::halt);
      }
      parent.corruption().ifPresent(child::damaged);
      child
          .clock()
          .inherit(copy.state().clock().stamps(), parent.clock().millisSince(copy.state().clock()));
    }
  }

  /**
   * Leaves a copy for a new solo group, unopened: an engine that was opened tells of a lost log.
   *
   * @return whether the new shard has data now
   */
  public boolean layDown(ReplicaStore parent, long index, long shardId) throws IOException {
    CheckpointSwap child = setup.directories(shardId);
    if (!child.exists()) {
      Path made = child.scratch(MADE);
      if (parent.copyAt(index, made) != null) {
        child.commit(made);
      }
    }
    return child.exists();
  }

  /** Gives a store the keys and sessions of two, if both are just at their indexes and sound. */
  public void merge(Parent left, Parent right, ReplicaStore child, long term, long index)
      throws IOException {
    CheckpointSwap directories = setup.directories(child.shardId());
    Path leftFiles = directories.scratch("left");
    Path rightFiles = directories.scratch("right");
    Path made = directories.scratch(MADE);
    try {
      ReplicaStore.Copy first = left.store().copyAt(left.index(), leftFiles);
      ReplicaStore.Copy second = right.store().copyAt(right.index(), rightFiles);
      if (first == null || second == null) {
        return;
      }
      long sequence = Math.max(first.position().sequence(), second.position().sequence());
      LongFunction<HistoryRecord> end =
          after ->
              HistoryRecords.merged(after, left.start(), right.end(), child.shardId(), sequence);
      left.store().retire(first, end);
      right.store().retire(second, end);
      ShardState state = ShardState.merged(first.state(), second.state());
      setup
          .merger()
          .merge(
              List.of(part(left, leftFiles, first, state), part(right, rightFiles, second, state)),
              made,
              new LogPosition(term, index, sequence),
              state.encode());
      child.replace(made, index, false);
      if (child.reaches(index)) {
        left.store().corruption().or(right.store()::corruption).ifPresent(child::damaged);
      }
      long passed =
          Math.min(
              left.store().clock().millisSince(first.state().clock()),
              right.store().clock().millisSince(second.state().clock()));
      child.clock().inherit(state.clock().stamps(), passed);
    } catch (CorruptionException cause) {
      child.damaged(cause);
    } finally {
      for (Path used : List.of(leftFiles, rightFiles, made)) {
        directories.deleteDirectory(used);
      }
    }
    if (!child.reaches(index)) {
      // If no replica could merge them, a rebuild finds out which parent is damaged.
      child.corruption().ifPresent(left.store()::damaged);
      child.corruption().ifPresent(right.store()::damaged);
    }
  }

  private static EngineMerge.Part part(
      Parent parent, Path files, ReplicaStore.Copy copy, ShardState merged) {
    return new EngineMerge.Part(files, parent.start(), parent.end(), copy.state().shiftTo(merged));
  }
}

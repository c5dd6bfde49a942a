package io.silkkv.raftsm.shard;

import static io.silkkv.raftsm.shard.CheckpointSwap.MADE;

import io.silkkv.engine.EngineMerge;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.PinnedTables;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.UnflushedChanges;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.history.HistoryRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A store as the child of a merge that waits for no disk. Ahead of the entry, it opens an engine of
 * what both parents have flushed. At the entry, it copies what they have in memory.
 *
 * <p>Until its first flush, its files are at {@link LogPosition#NONE}'s index: they count as no
 * data, and the group keeps the parents and the log. So after a crash a replay merges again.
 * Thread-safe.
 */
public final class EarlyMerge {
  /** The apply thread copies no more than a large log entry holds. */
  static final long MAX_COPIED_BYTES = 4 << 20;

  private final ReplicaStore store;
  private final StoreSetup setup;

  /** Written under the store's mutex. */
  private volatile @Nullable Opened opened;

  private record Opened(StorageEngine engine, Linked left, Linked right) {}

  /** The keys of {@code [start, end)} in a parent. */
  public record Part(ReplicaStore parent, Slice start, Slice end) {}

  /**
   * Which files of a parent the child has.
   *
   * @param repaired the parent's last repaired damage before they were linked
   */
  private record Linked(Part part, LogPosition flushed, @Nullable CorruptionException repaired) {
    static Linked now(Part part) {
      return new Linked(part, part.parent.flushed(), part.parent.health().repaired());
    }

    /** Null unless those files are intact, and one memtable leads from them to the index. */
    @Nullable UnflushedChanges upTo(long index, StoreEngine.Held held) {
      ReplicaStore parent = part.parent;
      StorageEngine engine = held.engine();
      return engine == null
              || parent.applied().index() != index
              || parent.health().corruption().isPresent()
              || !Objects.equals(parent.health().repaired(), repaired)
          ? null
          : engine.changesSince(flushed, part.start, part.end);
    }
  }

  EarlyMerge(ReplicaStore store, StoreSetup setup) {
    this.store = store;
    this.setup = setup;
  }

  /** Whether the engine is open, and waits for the entry. */
  public boolean isOpen() {
    return opened != null;
  }

  /** Links the parents' flushed files, and opens them. The parents go on meanwhile. */
  public void open(Part left, Part right) throws IOException {
    CheckpointSwap directories = store.directories();
    directories.createDirectory();
    if (left.parent.expiry().clock().logged().inUse()
        && right.parent.expiry().clock().logged().inUse()) {
      // The TTLs of one must move to the other's clock, by a time that only the entry tells.
      return;
    }
    synchronized (store.earlyChild().copying) {
      if (store.reaches(0)) {
        return;
      }
      Path made = directories.scratch(MADE);
      try {
        Linked first = Linked.now(left);
        Linked second = Linked.now(right);
        link(left, right, made);
        try (StoreEngine.Held held = store.engines().hold()) {
          if (!held.isClosed() && !store.reaches(0)) {
            held.swapInOrEmpty(made);
            opened = new Opened(Objects.requireNonNull(held.engine()), first, second);
          }
        }
      } finally {
        directories.deleteDirectory(made);
      }
    }
  }

  private void link(Part left, Part right, Path target) throws IOException {
    try (PinnedTables first = left.parent.engine().pinTables();
        PinnedTables second = right.parent.engine().pinTables()) {
      long sequence = Math.max(left.parent.flushed().sequence(), right.parent.flushed().sequence());
      setup
          .merger()
          .merge(
              List.of(
                  new EngineMerge.Part(first, left.start, left.end, 0),
                  new EngineMerge.Part(second, right.start, right.end, 0)),
              target,
              new LogPosition(LogPosition.NONE.term(), LogPosition.NONE.index(), sequence),
              new byte[0]);
    }
  }

  /**
   * Brings the store to a merge's entry, in memory, and begins its flush.
   *
   * @param left the index of that parent's last step
   * @return false when the merge must take the parents' files instead; nothing has changed then
   */
  // The engine may have been replaced by an equal one.
  @SuppressWarnings("ReferenceEquality")
  public boolean complete(long left, long right, long term, long index) {
    Opened early = opened;
    if (early == null) {
      return false;
    }
    // Only here are several stores held at once, and each is the parent of one merge.
    try (StoreEngine.Held first = early.left.part.parent.engines().hold();
        StoreEngine.Held second = early.right.part.parent.engines().hold();
        StoreEngine.Held own = store.engines().hold()) {
      opened = null;
      UnflushedChanges leftChanges = early.left.upTo(left, first);
      UnflushedChanges rightChanges = early.right.upTo(right, second);
      if (leftChanges == null
          || rightChanges == null
          || leftChanges.bytes() + rightChanges.bytes() > MAX_COPIED_BYTES
          || own.engine() != early.engine
          || store.reaches(0)
          || store.health().corruption().isPresent()
          // A wait for memory would need the parents to flush.
          || !early.engine.acceptsWrites()) {
        return false;
      }
      ShardState leftState = first.copyOfState();
      ShardState rightState = second.copyOfState();
      ShardState state = ShardState.merged(leftState, rightState);
      if (leftState.shiftTo(state) != 0 || rightState.shiftTo(state) != 0) {
        return false;
      }
      long sequence =
          Math.max(
              early.left.part.parent.applied().sequence(),
              early.right.part.parent.applied().sequence());
      early.engine.absorb(
          List.of(leftChanges, rightChanges), new LogPosition(term, index, sequence));
      long passed =
          Math.min(
              retire(early.left.part.parent, leftState, early, sequence),
              retire(early.right.part.parent, rightState, early, sequence));
      own.goOnWith(state.encode());
      store.expiry().clock().inherit(state.clock().stamps(), passed);
    }
    store.steps().announceApplied();
    return true;
  }

  /** Ends a parent's history; returns the milliseconds since its last time timestamp. */
  private long retire(ReplicaStore parent, ShardState last, Opened early, long sequence) {
    if (last.watched()) {
      store
          .flushes()
          .beforeNextFlush(
              parent
                  .history()
                  .end(
                      parent.applied().sequence(),
                      after ->
                          HistoryRecords.merged(
                              after,
                              early.left.part.start,
                              early.right.part.end,
                              store.shardId(),
                              sequence)));
    }
    return parent.expiry().clock().millisSince(last.clock());
  }
}

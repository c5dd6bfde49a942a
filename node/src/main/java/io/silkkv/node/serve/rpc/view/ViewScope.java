package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.router.ShardMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which shards a {@link GrowingView} pins, and which keys must be valid, from what its runs
 * have read. At first it pins only the shards that are read and insists only on the keys that are.
 * The more runs or shards a function needs, the more the view anticipates, so that writers cannot
 * starve it and a walk over many shards takes few steps. Not thread-safe.
 */
final class ViewScope {
  /** From so many reruns on it insists on whole shards, and pins their neighbours. */
  private static final int WIDE_FROM_RERUN = 4;

  /** From so many on it insists on the neighbours too, within the prefix of all its keys. */
  private static final int NEIGHBOURS_FROM_RERUN = 8;

  /** From so many steps into further shards on it pins neighbours, too. */
  private static final int WIDE_FROM_STEP = 16;

  /** From so many moves to a later moment on it insists on whole shards, even without reruns. */
  private static final int WIDE_FROM_MOVE = 16;

  /** 2^12 neighbours are all shards. */
  private static final int MAX_DOUBLINGS = 12;

  /** Beyond this, it remembers shards instead of keys. */
  private static final long MAX_BYTES = 256 << 10;

  private final RangeSet<Slice> pinned = TreeRangeSet.create();

  /** By all runs, and what they were about to read. */
  private RangeSet<Slice> wanted = TreeRangeSet.create();

  /** By this run. */
  private RangeSet<Slice> read = TreeRangeSet.create();

  /** From the first key that it has wanted to the last. */
  private @Nullable Range<Slice> span;

  private long bytes;
  private int reruns;
  private int steps;
  private int moves;

  void nextRun() {
    reruns++;
    read = TreeRangeSet.create();
  }

  void read(ShardMap map, RangeSet<Slice> keys) {
    read.addAll(keys);
    want(map, keys);
  }

  /** By this run. */
  RangeSet<Slice> keysRead() {
    return read;
  }

  /** What to pin so that the target can be read, too. */
  RangeSet<Slice> widen(ShardMap map, RangeSet<Slice> target) {
    if (!pinned.enclosesAll(target)) {
      int doublings = Math.max(++steps - WIDE_FROM_STEP, 2 * (reruns - WIDE_FROM_RERUN + 1));
      int margin = doublings > 0 ? 1 << Math.min(doublings, MAX_DOUBLINGS) : 0;
      pinned.addAll(SliceRanges.wholeShards(map, target, margin));
    }
    // Shards may have merged since.
    pinned.addAll(SliceRanges.wholeShards(map, TreeRangeSet.create(pinned), 0));
    return TreeRangeSet.create(pinned);
  }

  /** What a new moment must show; within what {@link #widen} has returned for the same target. */
  RangeSet<Slice> need(ShardMap map, RangeSet<Slice> target) {
    want(map, target);
    boolean wide = ++moves >= WIDE_FROM_MOVE || reruns >= WIDE_FROM_RERUN;
    RangeSet<Slice> keys = wide ? SliceRanges.wholeShards(map, wanted, 0) : wanted;
    if (reruns >= NEIGHBOURS_FROM_RERUN && span != null) {
      keys = SliceRanges.plus(keys, SliceRanges.setOf(SliceRanges.prefixOf(span)));
    }
    return SliceRanges.minus(keys, pinned.complement());
  }

  private void want(ShardMap map, RangeSet<Slice> keys) {
    wanted.addAll(keys);
    for (Range<Slice> range : keys.asRanges()) {
      span = span == null ? range : span.span(range);
      bytes +=
          Footprint.ITEM_BYTES + SliceRanges.start(range).size() + SliceRanges.end(range).size();
    }
    if (bytes > MAX_BYTES) {
      wanted = SliceRanges.minus(SliceRanges.wholeShards(map, wanted, 0), pinned.complement());
      read = SliceRanges.minus(SliceRanges.wholeShards(map, read, 0), pinned.complement());
      bytes = 0;
    }
  }
}

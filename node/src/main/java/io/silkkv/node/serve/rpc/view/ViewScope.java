package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.silkkv.engine.api.Slice;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.List;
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

  /** A view that opens beside so many others gets a sixteenth of that, which bounds their heap. */
  private static final int MANY_VIEWS = 256;

  private final long maxBytes;

  private final RangeSet<Slice> pinned = TreeRangeSet.create();

  /** By all runs, and what they were about to read. */
  private RangeSet<Slice> wanted = TreeRangeSet.create();

  /** By this run. */
  private RangeSet<Slice> read = TreeRangeSet.create();

  /** Reads of this run that the sets lack so far. Most runs end before anybody asks for them. */
  private final List<ReadKeys> unsorted = new ArrayList<>();

  /** From the first key that it has wanted to the last. */
  private @Nullable Range<Slice> span;

  private long bytes;
  private int reruns;
  private int steps;
  private int moves;

  /**
   * @param views how many the node keeps already
   */
  ViewScope(int views) {
    this.maxBytes = views < MANY_VIEWS ? MAX_BYTES : MAX_BYTES / 16;
  }

  void nextRun() {
    sort();
    reruns++;
    read = TreeRangeSet.create();
  }

  void read(ShardMap map, ReadKeys keys) {
    bytes += keys.bytes();
    include(keys.span());
    if (bytes <= maxBytes) {
      unsorted.add(keys);
    } else {
      RangeSet<Slice> shards = keys.shards(map);
      read.addAll(shards);
      wanted.addAll(shards);
      coarsen(map);
    }
  }

  /** By this run. */
  RangeSet<Slice> keysRead() {
    sort();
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
    sort();
    wanted.addAll(target);
    for (Range<Slice> range : target.asRanges()) {
      include(range);
      bytes += new ReadKeys.Stretch(range).bytes();
    }
    if (bytes > maxBytes) {
      coarsen(map);
    }
    boolean wide = ++moves >= WIDE_FROM_MOVE || reruns >= WIDE_FROM_RERUN;
    RangeSet<Slice> keys = wide ? SliceRanges.wholeShards(map, wanted, 0) : wanted;
    if (reruns >= NEIGHBOURS_FROM_RERUN) {
      keys = SliceRanges.plus(keys, family());
    }
    return SliceRanges.minus(keys, pinned.complement());
  }

  /** All keys that share the prefix of those that it has wanted. */
  RangeSet<Slice> family() {
    return span == null ? TreeRangeSet.create() : SliceRanges.setOf(SliceRanges.prefixOf(span));
  }

  private void sort() {
    for (ReadKeys keys : unsorted) {
      RangeSet<Slice> ranges = keys.ranges();
      read.addAll(ranges);
      wanted.addAll(ranges);
    }
    unsorted.clear();
  }

  private void include(Range<Slice> keys) {
    span = span == null ? keys : span.span(keys);
  }

  private void coarsen(ShardMap map) {
    sort();
    wanted = SliceRanges.minus(SliceRanges.wholeShards(map, wanted, 0), pinned.complement());
    read = SliceRanges.minus(SliceRanges.wholeShards(map, read, 0), pinned.complement());
    bytes = 0;
  }
}

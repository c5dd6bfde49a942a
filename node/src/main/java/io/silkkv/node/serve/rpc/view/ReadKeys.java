package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.Collections;
import java.util.List;

/**
 * What one read of a view is about. A batch stays a list until a write or a lock is in its way,
 * because a set of ranges costs several times as much as reading its keys.
 */
sealed interface ReadKeys {
  boolean lieIn(RangeSet<Slice> set);

  boolean areShownBy(PinnedMoment moment);

  RangeSet<Slice> ranges();

  /** From the first of them to the last. */
  Range<Slice> span();

  /** All keys of the shards that they touch. */
  RangeSet<Slice> shards(ShardMap map);

  /** The heap that {@link #ranges} takes. */
  long bytes();

  /** A part of a scan. */
  record Stretch(Range<Slice> span) implements ReadKeys {
    @Override
    public boolean lieIn(RangeSet<Slice> set) {
      return span.isEmpty() || set.encloses(span);
    }

    @Override
    public boolean areShownBy(PinnedMoment moment) {
      return moment.shows(span);
    }

    @Override
    public RangeSet<Slice> ranges() {
      return SliceRanges.setOf(span);
    }

    @Override
    public RangeSet<Slice> shards(ShardMap map) {
      return SliceRanges.wholeShards(map, ranges(), 0);
    }

    @Override
    public long bytes() {
      long bounds = (long) SliceRanges.start(span).size() + SliceRanges.end(span).size();
      return Footprint.ITEM_BYTES + bounds;
    }
  }

  /** The keys of a batch get, at least one. */
  record Batch(List<ByteString> keys) implements ReadKeys {
    @Override
    public boolean lieIn(RangeSet<Slice> set) {
      return keys.stream().map(ByteStrings::slice).allMatch(set::contains);
    }

    @Override
    public boolean areShownBy(PinnedMoment moment) {
      return keys.stream().map(ByteStrings::slice).allMatch(moment::shows);
    }

    @Override
    public RangeSet<Slice> ranges() {
      return TreeRangeSet.create(keys.stream().map(SliceRanges::ofKey).toList());
    }

    @Override
    public Range<Slice> span() {
      return SliceRanges.of(
          Collections.min(keys, KeyOrder::compare),
          KeyOrder.next(Collections.max(keys, KeyOrder::compare)));
    }

    @Override
    public RangeSet<Slice> shards(ShardMap map) {
      RangeSet<Slice> shards = TreeRangeSet.create();
      Shard last = null;
      for (ByteString key : keys) {
        if (last == null || !last.contains(key)) {
          last = map.find(key);
          shards.add(SliceRanges.of(last));
        }
      }
      return shards;
    }

    @Override
    public long bytes() {
      return keys.stream().mapToLong(key -> Footprint.ITEM_BYTES + 2L * key.size()).sum();
    }
  }
}

package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.ScanRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Key ranges as Guava's ranges, which have a closed start, and an open end or none. */
public final class SliceRanges {
  private static final Comparator<Shard> BY_START =
      Comparator.comparing(Shard::start, KeyOrder::compare);

  private SliceRanges() {}

  /** A null or empty end is no bound. One before the start gives an empty range. */
  public static Range<Slice> of(ByteString start, @Nullable ByteString end) {
    Slice first = ByteStrings.slice(start);
    if (end == null || end.isEmpty()) {
      return Range.atLeast(first);
    }
    return Range.closedOpen(first, KeyOrder.isBefore(start, end) ? ByteStrings.slice(end) : first);
  }

  public static Range<Slice> of(KeyRange range) {
    return of(range.getStart(), range.getEnd());
  }

  public static Range<Slice> of(Shard shard) {
    return of(shard.start(), shard.end());
  }

  public static Range<Slice> of(ScanRequest scan) {
    return of(scan.getStart(), scan.getEnd());
  }

  public static Range<Slice> ofKey(ByteString key) {
    return of(key, KeyOrder.next(key));
  }

  public static RangeSet<Slice> fromWire(List<KeyRange> ranges) {
    return TreeRangeSet.create(ranges.stream().map(SliceRanges::of).toList());
  }

  public static KeyRange toWire(Range<Slice> range) {
    return KeyRange.newBuilder().setStart(start(range)).setEnd(end(range)).build();
  }

  public static List<KeyRange> toWire(RangeSet<Slice> ranges) {
    return ranges.asRanges().stream().map(SliceRanges::toWire).toList();
  }

  static ByteString start(Range<Slice> range) {
    return ByteStrings.byteString(range.lowerEndpoint());
  }

  /** Empty for no bound. */
  static ByteString end(Range<Slice> range) {
    return range.hasUpperBound() ? ByteStrings.byteString(range.upperEndpoint()) : ByteString.EMPTY;
  }

  public static RangeSet<Slice> setOf(Range<Slice> range) {
    return TreeRangeSet.create(List.of(range));
  }

  static RangeSet<Slice> plus(RangeSet<Slice> some, RangeSet<Slice> others) {
    RangeSet<Slice> all = TreeRangeSet.create(some);
    all.addAll(others);
    return all;
  }

  public static RangeSet<Slice> minus(RangeSet<Slice> some, RangeSet<Slice> others) {
    RangeSet<Slice> rest = TreeRangeSet.create(some);
    rest.removeAll(others);
    return rest;
  }

  /** All keys with the longest prefix that those of a range have in common. */
  static Range<Slice> prefixOf(Range<Slice> range) {
    ByteString prefix = start(range);
    while (!of(prefix, KeyOrder.endOfPrefix(prefix)).encloses(range)) {
      prefix = prefix.substring(0, prefix.size() - 1);
    }
    return of(prefix, KeyOrder.endOfPrefix(prefix));
  }

  static List<Shard> shards(ShardMap map, Range<Slice> range) {
    return map.overlapping(start(range), end(range));
  }

  /** All keys of the shards that the ranges touch, and of so many shards to either side. */
  static RangeSet<Slice> wholeShards(ShardMap map, RangeSet<Slice> ranges, int margin) {
    List<Shard> all = map.shards();
    RangeSet<Slice> whole = TreeRangeSet.create();
    for (Range<Slice> range : ranges.asRanges()) {
      List<Shard> touched = shards(map, range);
      if (margin > 0) {
        int first = Collections.binarySearch(all, touched.get(0), BY_START);
        int behind = Math.min(all.size(), first + touched.size() + margin);
        touched = all.subList(Math.max(0, first - margin), behind);
      }
      whole.add(of(touched.get(0).start(), touched.getLast().end()));
    }
    return whole;
  }

  /** The part of a scan's range that lies in the first so many shards of its direction. */
  static Range<Slice> head(ShardMap map, ScanRequest scan, int shards) {
    List<Shard> all = map.overlapping(scan.getStart(), scan.getEnd());
    int count = Math.min(shards, all.size());
    Shard last = all.get(scan.getReverse() ? all.size() - count : count - 1);
    Range<Slice> upToIt =
        scan.getReverse() ? of(last.start(), null) : of(ByteString.EMPTY, last.end());
    return of(scan).intersection(upToIt);
  }
}

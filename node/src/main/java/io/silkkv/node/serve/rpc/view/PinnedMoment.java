package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A consistent cut of a view: pinned states of shards, and the keys for which they agree with one
 * moment. Never changed.
 *
 * @param byStart the pins, whose ranges do not overlap
 * @param pinned the keys of the pins
 * @param changed keys that were locked or written since they were pinned, as each round of calls
 *     has told them. A busy shard names many, and joining them costs more than asking each set
 */
record PinnedMoment(
    NavigableMap<Slice, Pin> byStart, RangeSet<Slice> pinned, List<RangeSet<Slice>> changed) {
  static final PinnedMoment NONE = of(List.of());

  /** More sets of changes are joined after all. */
  private static final int MAX_SETS = 8;

  /** The state of a range within one shard, which that shard's leader keeps. */
  record Pin(PinnedView view, Range<Slice> range, int leaseMillis) {}

  static PinnedMoment of(List<Pin> pins) {
    NavigableMap<Slice, Pin> byStart = new TreeMap<>();
    pins.forEach(pin -> byStart.put(pin.range().lowerEndpoint(), pin));
    return new PinnedMoment(
        Collections.unmodifiableNavigableMap(byStart),
        TreeRangeSet.create(pins.stream().map(Pin::range).toList()),
        List.of());
  }

  List<Pin> pins() {
    return List.copyOf(byStart.values());
  }

  /** The keys that it shows. */
  RangeSet<Slice> valid() {
    RangeSet<Slice> valid = TreeRangeSet.create(pinned);
    changed.forEach(valid::removeAll);
    return valid;
  }

  boolean shows(Slice key) {
    for (RangeSet<Slice> set : changed) {
      if (set.contains(key)) {
        return false;
      }
    }
    return pinned.contains(key);
  }

  boolean shows(Range<Slice> keys) {
    return keys.isEmpty()
        || (pinned.encloses(keys) && changed.stream().noneMatch(set -> set.intersects(keys)));
  }

  boolean shows(RangeSet<Slice> keys) {
    return keys.asRanges().stream().allMatch(this::shows);
  }

  /** With the pins of other ranges. */
  PinnedMoment plus(PinnedMoment more) {
    NavigableMap<Slice, Pin> all = new TreeMap<>(byStart);
    all.putAll(more.byStart);
    PinnedMoment both = new PinnedMoment(all, SliceRanges.plus(pinned, more.pinned), changed);
    for (RangeSet<Slice> set : more.changed) {
      both = both.without(set);
    }
    return both;
  }

  /**
   * @param keys of its pins; they must not change afterwards
   */
  PinnedMoment without(RangeSet<Slice> keys) {
    if (keys.isEmpty()) {
      return this;
    }
    List<RangeSet<Slice>> sets = Stream.concat(changed.stream(), Stream.of(keys)).toList();
    if (sets.size() > MAX_SETS) {
      RangeSet<Slice> joined = TreeRangeSet.create();
      sets.forEach(joined::addAll);
      sets = List.of(joined);
    }
    return new PinnedMoment(byStart, pinned, sets);
  }

  /** Of a key that is pinned. */
  Pin pinOf(Slice key) {
    return Objects.requireNonNull(byStart.floorEntry(key)).getValue();
  }

  /** The pin in which a scan begins, which must be there. */
  Pin pinOf(ScanRequest scan) {
    return Objects.requireNonNull(nearest(scan)).getValue();
  }

  /** The only pin in which a scan may begin. */
  private Map.@Nullable Entry<Slice, Pin> nearest(ScanRequest scan) {
    if (!scan.getReverse()) {
      return byStart.floorEntry(ByteStrings.slice(scan.getStart()));
    }
    return scan.getEnd().isEmpty()
        ? byStart.lastEntry()
        : byStart.lowerEntry(ByteStrings.slice(scan.getEnd()));
  }

  /**
   * The pins that follow one in the direction of a scan. It copies nothing, so {@link #pinned}
   * keeps the earlier keys.
   */
  PinnedMoment beyond(Pin pin, boolean reverse) {
    Slice start = pin.range().lowerEndpoint();
    return new PinnedMoment(
        reverse ? byStart.headMap(start, false) : byStart.tailMap(start, false), pinned, changed);
  }

  /** Whether the first key of a scan, in its direction, is pinned. */
  boolean begins(ScanRequest scan) {
    Range<Slice> range = SliceRanges.of(scan);
    Map.Entry<Slice, Pin> nearest = nearest(scan);
    if (nearest == null || !nearest.getValue().range().isConnected(range)) {
      return false;
    }
    Range<Slice> common = nearest.getValue().range().intersection(range);
    return !common.isEmpty()
        && (scan.getReverse()
            ? SliceRanges.end(common).equals(scan.getEnd())
            : SliceRanges.start(common).equals(scan.getStart()));
  }

  /** The keys that one of its pages says something about. */
  Range<Slice> stretch(ScanRequest scan, ScanPage page) {
    int entries = page.getEntriesCount();
    if (page.getMore()) {
      return scan.getReverse()
          ? SliceRanges.of(page.getResumeKey(), scan.getEnd())
          : SliceRanges.of(scan.getStart(), page.getResumeKey());
    } else if (entries == 0 || entries != scan.getLimit()) {
      return SliceRanges.of(scan).intersection(pinOf(scan).range());
    }
    ByteString last = page.getEntries(entries - 1).getKey();
    return scan.getReverse()
        ? SliceRanges.of(last, scan.getEnd())
        : SliceRanges.of(scan.getStart(), KeyOrder.next(last));
  }
}

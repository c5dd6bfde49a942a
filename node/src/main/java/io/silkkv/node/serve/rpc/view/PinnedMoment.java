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
import org.jspecify.annotations.Nullable;

/**
 * A consistent cut of a view: pinned states of shards, and the keys for which they agree with one
 * moment. Never changed.
 *
 * @param byStart the pins, whose ranges do not overlap
 * @param valid the keys that are not known to have been locked or written since they were pinned
 */
record PinnedMoment(NavigableMap<Slice, Pin> byStart, RangeSet<Slice> valid) {
  static final PinnedMoment NONE = of(List.of(), TreeRangeSet.create());

  /** The state of a range within one shard, which that shard's leader keeps. */
  record Pin(PinnedView view, Range<Slice> range, int leaseMillis) {}

  static PinnedMoment of(List<Pin> pins, RangeSet<Slice> valid) {
    NavigableMap<Slice, Pin> byStart = new TreeMap<>();
    pins.forEach(pin -> byStart.put(pin.range().lowerEndpoint(), pin));
    return new PinnedMoment(Collections.unmodifiableNavigableMap(byStart), valid);
  }

  List<Pin> pins() {
    return List.copyOf(byStart.values());
  }

  RangeSet<Slice> pinned() {
    return TreeRangeSet.create(byStart.values().stream().map(Pin::range).toList());
  }

  boolean shows(RangeSet<Slice> keys) {
    return valid.enclosesAll(keys);
  }

  /** With the pins of other ranges. */
  PinnedMoment plus(PinnedMoment more) {
    NavigableMap<Slice, Pin> all = new TreeMap<>(byStart);
    all.putAll(more.byStart);
    return new PinnedMoment(all, SliceRanges.plus(valid, more.valid));
  }

  PinnedMoment without(RangeSet<Slice> changed) {
    return new PinnedMoment(byStart, SliceRanges.minus(valid, changed));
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

  /** The pins that follow one in the direction of a scan. It copies nothing. */
  PinnedMoment beyond(Pin pin, boolean reverse) {
    Slice start = pin.range().lowerEndpoint();
    return new PinnedMoment(
        reverse ? byStart.headMap(start, false) : byStart.tailMap(start, false), valid);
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

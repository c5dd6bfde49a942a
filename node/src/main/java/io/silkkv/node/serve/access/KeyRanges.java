package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The keys that start with any of some prefixes. Immutable. */
final class KeyRanges {
  /** Start to end, empty for none. They neither overlap nor touch. */
  private final NavigableMap<ByteString, ByteString> ranges = new TreeMap<>(KeyOrder::compare);

  KeyRanges(List<ByteString> prefixes) {
    prefixes.stream().sorted(KeyOrder::compare).forEachOrdered(this::append);
  }

  private void append(ByteString prefix) {
    ByteString start = prefix;
    ByteString end = KeyOrder.endOfPrefix(prefix);
    Map.Entry<ByteString, ByteString> last = ranges.lastEntry();
    if (last != null
        && (KeyOrder.isBefore(prefix, last.getValue()) || prefix.equals(last.getValue()))) {
      start = last.getKey();
      end = KeyOrder.largerEnd(end, last.getValue());
    }
    ranges.put(start, end == null ? ByteString.EMPTY : end);
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** The starts and ends of its ranges. */
  List<ByteString> edges() {
    return Stream.concat(ranges.keySet().stream(), ranges.values().stream()).toList();
  }

  /** The key if it has it, else its next key, else the start of its last range, if any. */
  ByteString nearest(ByteString key) {
    ByteString next = contains(key) || isEmpty() ? key : ranges.higherKey(key);
    return next == null ? ranges.lastKey() : next;
  }

  boolean covers(KeyRanges other) {
    return other.ranges.entrySet().stream()
        .allMatch(each -> covers(each.getKey(), each.getValue()));
  }

  boolean contains(ByteString key) {
    Map.Entry<ByteString, ByteString> range = ranges.floorEntry(key);
    return range != null && KeyOrder.isBefore(key, range.getValue());
  }

  /**
   * Whether it has {@code start} and all keys from there to {@code end}, which is empty for none.
   */
  boolean covers(ByteString start, ByteString end) {
    Map.Entry<ByteString, ByteString> range = ranges.floorEntry(start);
    if (range == null || !KeyOrder.isBefore(start, range.getValue())) {
      return false;
    }
    ByteString limit = range.getValue();
    return limit.isEmpty() || (!end.isEmpty() && KeyOrder.compare(end, limit) <= 0);
  }
}

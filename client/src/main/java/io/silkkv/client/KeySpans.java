package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** A set of keys, given as spans. Not thread-safe. */
final class KeySpans {
  /** By their starts. No two overlap or touch. */
  private final NavigableMap<ByteString, KeySpan> spans = new TreeMap<>(KeyOrder::compare);

  void add(KeySpan span) {
    if (span.isEmpty()) {
      return;
    }
    Map.Entry<ByteString, KeySpan> before = spans.floorEntry(span.start());
    boolean joins = before != null && KeyOrder.compare(before.getValue().end(), span.start()) >= 0;
    ByteString start = before != null && joins ? before.getKey() : span.start();
    NavigableMap<ByteString, KeySpan> joined = spans.subMap(start, true, span.end(), true);
    ByteString end =
        joined.isEmpty() ? span.end() : max(span.end(), joined.lastEntry().getValue().end());
    joined.clear();
    spans.put(start, new KeySpan(start, end));
  }

  boolean isEmpty() {
    return spans.isEmpty();
  }

  boolean contains(ByteString key) {
    Map.Entry<ByteString, KeySpan> before = spans.floorEntry(key);
    return before != null && KeyOrder.compare(key, before.getValue().end()) < 0;
  }

  /** Takes one key out. */
  void remove(ByteString key) {
    if (contains(key)) {
      KeySpan around = Objects.requireNonNull(spans.remove(spans.floorKey(key)));
      add(new KeySpan(around.start(), key));
      add(new KeySpan(KeyOrder.next(key), around.end()));
    }
  }

  /** In ascending order. */
  Collection<KeySpan> all() {
    return spans.values();
  }

  /** The parts of a span that are in the set, in ascending order. */
  List<KeySpan> within(KeySpan span) {
    ByteString before = spans.floorKey(span.start());
    return spans.subMap(before == null ? span.start() : before, span.end()).values().stream()
        .map(each -> new KeySpan(max(each.start(), span.start()), min(each.end(), span.end())))
        .filter(part -> !part.isEmpty())
        .toList();
  }

  /** The parts of a span that are not in the set, in ascending order. */
  List<KeySpan> gapsIn(KeySpan span) {
    List<KeySpan> gaps = new ArrayList<>();
    ByteString start = span.start();
    for (KeySpan part : within(span)) {
      gaps.add(new KeySpan(start, part.start()));
      start = part.end();
    }
    gaps.add(new KeySpan(start, span.end()));
    gaps.removeIf(KeySpan::isEmpty);
    return gaps;
  }

  /** The part of a span that a scan passes before it leaves the set; may be empty. */
  KeySpan head(KeySpan span, boolean reverse) {
    Map.Entry<ByteString, KeySpan> first =
        reverse ? spans.lowerEntry(span.end()) : spans.floorEntry(span.start());
    if (first == null) {
      return span.upTo(reverse ? span.end() : span.start(), reverse);
    }
    KeySpan found = first.getValue();
    if (!reverse) {
      return new KeySpan(span.start(), min(found.end(), span.end()));
    }
    boolean reaches = KeyOrder.compare(found.end(), span.end()) >= 0;
    return new KeySpan(reaches ? max(found.start(), span.start()) : span.end(), span.end());
  }

  /** Of all bounds. */
  long bytes() {
    return spans.values().stream()
        .mapToLong(span -> span.start().size() + span.wireEnd().size())
        .sum();
  }

  int size() {
    return spans.size();
  }

  private static ByteString min(ByteString left, ByteString right) {
    return KeyOrder.compare(left, right) <= 0 ? left : right;
  }

  private static ByteString max(ByteString left, ByteString right) {
    return KeyOrder.compare(left, right) >= 0 ? left : right;
  }
}

package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.RangeTree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** An index of key spans, which may overlap, by their owners. Not thread-safe. */
final class OwnedSpans<V> {
  private final Map<V, List<RangeTree.Item<ByteString, V>>> byOwner = new HashMap<>();
  private RangeTree<ByteString, V> tree = new RangeTree<>(KeyOrder::compare);
  private long lastNumber;

  boolean isEmpty() {
    return tree.isEmpty();
  }

  void add(V owner, KeySpans spans) {
    for (KeySpan span : spans.all()) {
      var item = new RangeTree.Item<>(span.start(), span.end(), ++lastNumber, owner);
      byOwner.computeIfAbsent(owner, first -> new ArrayList<>()).add(item);
      tree = tree.with(item);
    }
  }

  void remove(V owner) {
    for (RangeTree.Item<ByteString, V> item : byOwner.getOrDefault(owner, List.of())) {
      tree = tree.without(item);
    }
    byOwner.remove(owner);
  }

  /** Reports an owner once for each of its spans that contains the key. */
  void ownersOf(ByteString key, Consumer<V> found) {
    boolean _ =
        tree.anyOverlapping(
            key, start -> KeyOrder.compare(start, key) <= 0, owner -> report(found, owner));
  }

  /** Reports an owner once for each of its spans that overlaps a span. */
  void ownersOf(KeySpan span, Consumer<V> found) {
    boolean _ =
        tree.anyOverlapping(
            span.start(),
            start -> KeyOrder.compare(start, span.end()) < 0,
            owner -> report(found, owner));
  }

  private boolean report(Consumer<V> found, V owner) {
    found.accept(owner);
    return false;
  }
}

package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.RangeTree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Spans that may overlap, and who has them. Not thread-safe. */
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

  /** Tells of an owner once for each of its spans that has the key. */
  void ownersOf(ByteString key, Consumer<V> found) {
    boolean unused =
        tree.anyMeeting(
            key, start -> KeyOrder.compare(start, key) <= 0, owner -> tell(found, owner));
  }

  /** The same for those that have any key of a span. */
  void ownersOf(KeySpan span, Consumer<V> found) {
    boolean unused =
        tree.anyMeeting(
            span.start(),
            start -> KeyOrder.compare(start, span.end()) < 0,
            owner -> tell(found, owner));
  }

  private boolean tell(Consumer<V> found, V owner) {
    found.accept(owner);
    return false;
  }
}

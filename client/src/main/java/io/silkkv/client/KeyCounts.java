package io.silkkv.client;

import com.google.common.collect.BoundType;
import com.google.common.collect.SortedMultiset;
import com.google.common.collect.TreeMultiset;
import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Routing;
import io.silkkv.v1.Mutation;
import java.util.List;
import java.util.OptionalLong;

/**
 * Which keys the run of a transaction sees in the spans that it has counted. A count within those
 * takes logarithmic time, so a loop that counts and writes is not quadratic. Not thread-safe.
 */
final class KeyCounts {
  /** Each key at most once. A multiset's tree knows the size of every range. */
  private final SortedMultiset<ByteString> present = TreeMultiset.create(KeyOrder::compare);

  private final KeySpans counted = new KeySpans();

  /** Empty unless all of the span has been counted before. */
  OptionalLong count(KeySpan span) {
    return counted.gapsIn(span).isEmpty() ? OptionalLong.of(in(span).size()) : OptionalLong.empty();
  }

  /**
   * Takes the keys that a scan has found in all of a span.
   *
   * @param writes also those since the scan began, which decide about their keys
   */
  void scanned(KeySpan span, List<KvEntry> entries, WriteSet writes) {
    entries.stream()
        .map(entry -> ByteString.copyFrom(entry.key()))
        .filter(key -> !writes.of(key).overwrites())
        .forEach(key -> present.setCount(key, 1));
    counted.add(span);
  }

  void written(Mutation mutation) {
    if (mutation.hasDeleteRange()) {
      in(KeySpan.of(mutation.getDeleteRange())).clear();
    } else if (!mutation.hasTouch()) {
      present.setCount(Routing.key(mutation), mutation.hasDelete() ? 0 : 1);
    }
  }

  private SortedMultiset<ByteString> in(KeySpan span) {
    return present.subMultiset(span.start(), BoundType.CLOSED, span.end(), BoundType.OPEN);
  }
}

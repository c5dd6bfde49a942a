package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Routing;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.WriteRequest;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The keys that a write changes, or has conditions on. Never changed once it is made.
 *
 * @param keys those that it names
 * @param changed those of them that it does not only test
 * @param tested the ranges of its conditions
 * @param deleted the ranges of its changes
 */
record WriteKeys(Set<ByteString> keys, Set<ByteString> changed, KeySpans tested, KeySpans deleted) {
  private static final KeySpans NO_RANGES = new KeySpans();

  static WriteKeys of(WriteRequest request) {
    Mutation first = request.getMutations(0);
    if (request.getMutationsCount() + request.getConditionsCount() == 1
        && !first.hasDeleteRange()) {
      Set<ByteString> key = Set.of(Routing.key(first));
      return new WriteKeys(key, key, NO_RANGES, NO_RANGES);
    }
    var all = new WriteKeys(new HashSet<>(), new HashSet<>(), new KeySpans(), new KeySpans());
    for (Mutation mutation : request.getMutationsList()) {
      if (mutation.hasDeleteRange()) {
        all.deleted.add(KeySpan.of(mutation.getDeleteRange()));
      } else {
        all.keys.add(Routing.key(mutation));
        all.changed.add(Routing.key(mutation));
      }
    }
    for (Condition condition : request.getConditionsList()) {
      if (condition.hasNoneNewer()) {
        all.tested.add(KeySpan.of(condition.getKey(), condition.getNoneNewer().getEnd()));
      } else {
        all.keys.add(condition.getKey());
      }
    }
    return all;
  }

  /** Whether the write may change a key, and does not only test it. */
  boolean changes(ByteString key) {
    return changed.contains(key) || deleted.contains(key);
  }

  Stream<KeySpan> ranges() {
    return Stream.concat(tested.all().stream(), deleted.all().stream());
  }

  boolean hasRanges() {
    return !tested.isEmpty() || !deleted.isEmpty();
  }

  /** About what remembering them takes of the heap. */
  long bytes() {
    long overhead = 200;
    return keys.stream().mapToLong(key -> key.size() + overhead).sum()
        + tested.bytes()
        + deleted.bytes()
        + overhead * (tested.size() + deleted.size());
  }
}

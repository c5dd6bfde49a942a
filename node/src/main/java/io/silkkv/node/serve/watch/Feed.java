package io.silkkv.node.serve.watch;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.HistoryRecord;
import io.silkkv.v1.WatchChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * All parts that stand at one sequence of a shard. They share each read, and a change costs a
 * look-up per length of key or prefix, however many they are. Watch thread only.
 */
final class Feed {
  private final long shardId;
  private long sequence;

  /** By the length of the watch's key or prefix, and then by its bytes. */
  private final NavigableMap<Integer, NavigableMap<ByteString, Set<WatchPart>>> parts =
      new TreeMap<>();

  private int size;

  /** An accepted loss that precedes the watches of all its parts; empty if none is known to. */
  private String passedLoss = "";

  Feed(long shardId, long sequence) {
    this.shardId = shardId;
    this.sequence = sequence;
  }

  long shardId() {
    return shardId;
  }

  long sequence() {
    return sequence;
  }

  int size() {
    return size;
  }

  void add(WatchPart part) {
    ByteString key = part.watch().keys().start();
    parts
        .computeIfAbsent(key.size(), length -> new TreeMap<>(KeyOrder::compare))
        .computeIfAbsent(key, same -> new LinkedHashSet<>())
        .add(part);
    size++;
    passedLoss = "";
  }

  void remove(WatchPart part) {
    ByteString key = part.watch().keys().start();
    parts.computeIfPresent(
        key.size(),
        (length, byKey) -> {
          byKey.computeIfPresent(
              key, (k, same) -> same.remove(part) && same.isEmpty() ? null : same);
          return byKey.isEmpty() ? null : byKey;
        });
    size--;
  }

  List<WatchPart> parts() {
    return parts.values().stream()
        .flatMap(byKey -> byKey.values().stream())
        .flatMap(Set::stream)
        .toList();
  }

  /** Ends the watches that began before an accepted loss; an empty name stands for none. */
  void passLoss(String loss) {
    if (!loss.isEmpty() && !loss.equals(passedLoss)) {
      parts().forEach(part -> part.watch().passLoss(loss));
      passedLoss = loss;
    }
  }

  /** Gives its parts the next record. Some may leave. */
  void take(HistoryRecord record) {
    if (record.getLoss() || standsOnSkippedVersion(record)) {
      parts().forEach(part -> part.watch().fail(ServedWatch.WRITES_LOST));
    } else if (record.hasSplit()) {
      parts().forEach(part -> part.watch().split(part, record));
    } else if (record.hasMerge()) {
      parts().forEach(part -> part.watch().merge(part, record.getMerge()));
    } else {
      Map<WatchPart, List<WatchChange>> matches = new LinkedHashMap<>();
      for (WatchChange change : record.getChangesList()) {
        if (isNew(change)) {
          match(change, matches);
        }
      }
      matches.forEach((part, changes) -> part.watch().send(part, changes, record.getUpTo()));
    }
    sequence = record.getUpTo();
  }

  /**
   * An ingest with a floor passes over versions. A watch that has seen one of them has seen another
   * past, as when a restore follows a rollback of all disks.
   */
  private boolean standsOnSkippedVersion(HistoryRecord record) {
    return sequence > record.getAfter()
        && record.getUpTo() - record.getAfter() > record.getChangesCount();
  }

  /** A watch may begin between two commands of a record. */
  private boolean isNew(WatchChange change) {
    return change.getVersion() > sequence;
  }

  /** A watch that a change concerns has a prefix of its key, or begins within its range. */
  private void match(WatchChange change, Map<WatchPart, List<WatchChange>> matches) {
    ByteString key = change.getKey();
    boolean isRange = !change.getEnd().isEmpty();
    for (var byKey : parts.headMap(key.size(), !isRange).entrySet()) {
      offer(
          change,
          byKey.getValue().getOrDefault(key.substring(0, byKey.getKey()), Set.of()),
          matches);
    }
    if (isRange) {
      for (var byKey : parts.values()) {
        byKey.subMap(key, change.getEnd()).values().forEach(same -> offer(change, same, matches));
      }
    }
  }

  private static void offer(
      WatchChange change, Set<WatchPart> candidates, Map<WatchPart, List<WatchChange>> matches) {
    boolean isRange = !change.getEnd().isEmpty();
    for (WatchPart part : candidates) {
      if (isRange ? part.overlaps(change.getKey(), change.getEnd()) : part.holds(change.getKey())) {
        matches
            .computeIfAbsent(part, first -> new ArrayList<>())
            .add(isRange ? part.clip(change) : change);
      }
    }
  }
}

package io.silkkv.node.cluster.load;

import com.google.protobuf.ByteString;
import io.silkkv.v1.HotKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The keys that get the most calls at this node, and those that writers fight for. Thread-safe. */
public final class HotKeys {
  /** The hottest keys of a period of time, the very hottest first. */
  public record Hottest(List<HotKey> busiest, List<HotKey> contended) {}

  private final KeyCounts calls = new KeyCounts();
  private final KeyCounts conflicts = new KeyCounts();
  private final KeyCounts changes = new KeyCounts();
  private final AtomicLong conflictSerial = new AtomicLong();
  private final AtomicLong changeSerial = new AtomicLong();

  /**
   * @param serial the shard's count of such calls: one count for all shards would be contended
   */
  void called(long serial, ByteString key) {
    calls.add(serial, key);
  }

  /** A write has failed its condition on this key, or met a lock. */
  public void conflicted(ByteString key) {
    conflicts.add(conflictSerial.incrementAndGet(), key);
  }

  /** A write has passed its condition on this key. */
  public void changed(ByteString key) {
    changes.add(changeSerial.incrementAndGet(), key);
  }

  /** Those since the last call. */
  public Hottest take(int most) {
    return new Hottest(
        list(calls.take(), Map.of(), most), list(conflicts.take(), changes.take(), most));
  }

  private static List<HotKey> list(
      Map<KeyCounts.Key, Long> counts, Map<KeyCounts.Key, Long> changed, int most) {
    return counts.entrySet().stream()
        .limit(most)
        .map(each ->
            HotKey.newBuilder()
                .setKey(each.getKey().text())
                .setCount(each.getValue())
                .setChanges(changed.getOrDefault(each.getKey(), 0L))
                .build())
        .toList();
  }
}

package io.silkkv.raftsm.apply;

import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Ids of closed sessions, oldest first. Times are those of the log's clock.
 *
 * <pre>
 * tombstones = count:varint  (client-id:16 bytes  age-millis:varint)*
 * </pre>
 *
 * <p>Not thread-safe: part of a {@link SessionTable}.
 */
final class SessionTombstones {
  private static final int SMALLEST_BYTES = 17;

  private final Map<UUID, Long> closedMillis = new LinkedHashMap<>();

  void add(UUID clientId, long nowMillis) {
    closedMillis.put(clientId, nowMillis);
  }

  /** Adds those of a table whose clock is so much behind. Of two for a client the newer stays. */
  void addAll(SessionTombstones other, long shiftMillis) {
    Map<UUID, Long> all = new LinkedHashMap<>(closedMillis);
    other.closedMillis.forEach((id, millis) -> all.merge(id, millis + shiftMillis, Math::max));
    closedMillis.clear();
    all.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .forEachOrdered(entry -> add(entry.getKey(), entry.getValue()));
  }

  void removeAll(SessionTombstones other) {
    closedMillis.keySet().removeAll(other.closedMillis.keySet());
  }

  boolean contains(UUID clientId) {
    return closedMillis.containsKey(clientId);
  }

  int size() {
    return closedMillis.size();
  }

  /** Drops the oldest until {@code keep} are left, but none that is newer than {@code millis}. */
  void dropUpTo(long millis, long keep) {
    Iterator<Long> oldestFirst = closedMillis.values().iterator();
    while (size() > keep && oldestFirst.hasNext() && oldestFirst.next() <= millis) {
      oldestFirst.remove();
    }
  }

  void encode(ByteWriter out, long nowMillis) {
    out.varint(size());
    closedMillis.forEach((clientId, millis) -> out.uuid(clientId).varint(nowMillis - millis));
  }

  void decode(ByteReader in, long nowMillis) {
    for (int left = in.count(SMALLEST_BYTES); left > 0; left--) {
      add(in.uuid(), nowMillis - in.varint());
    }
  }
}

package io.silkkv.resp;

import io.silkkv.client.KvEntry;
import java.time.Duration;

/**
 * A key that a read has found.
 *
 * @param millisLeft or {@link Draft#NO_TTL}
 * @param cached whether the value came from the {@link ValueCache}, and so cost nothing
 */
record FoundKey(StoredValue value, long version, long millisLeft, boolean cached) {
  static FoundKey of(KvEntry entry) {
    return of(entry, new StoredValue(entry.value()), false);
  }

  static FoundKey of(KvEntry entry, StoredValue value, boolean cached) {
    long millisLeft = entry.timeLeft().map(Duration::toMillis).orElse(Draft.NO_TTL);
    return new FoundKey(value, entry.version(), millisLeft, cached);
  }
}

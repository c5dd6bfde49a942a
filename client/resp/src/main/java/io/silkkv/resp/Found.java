package io.silkkv.resp;

import io.silkkv.client.KvEntry;
import java.time.Duration;

/**
 * A key that a read has found.
 *
 * @param millisLeft or {@link Draft#FOR_EVER}
 * @param cached whether the value came from the {@link ValueCache}, and so cost nothing
 */
record Found(Stored value, long version, long millisLeft, boolean cached) {
  static Found of(KvEntry entry) {
    return of(entry, new Stored(entry.value()), false);
  }

  static Found of(KvEntry entry, Stored value, boolean cached) {
    long millisLeft = entry.timeLeft().map(Duration::toMillis).orElse(Draft.FOR_EVER);
    return new Found(value, entry.version(), millisLeft, cached);
  }
}

package io.silkkv.engine.api;

import org.jspecify.annotations.Nullable;

/**
 * What an engine knows about a key without fetching its value.
 *
 * @param version as in {@link VersionedValue}
 * @param expiresAt as in {@link VersionedValue}; it may have passed
 * @param valueBytes length of the value
 */
public record KeyMetadata(long version, long expiresAt, int valueBytes) {
  static @Nullable KeyMetadata of(@Nullable VersionedValue found) {
    return found == null
        ? null
        : new KeyMetadata(found.version(), found.expiresAt(), found.value().length());
  }
}

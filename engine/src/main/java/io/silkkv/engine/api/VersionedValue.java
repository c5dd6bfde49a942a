package io.silkkv.engine.api;

/**
 * A value and the version of its key.
 *
 * @param value the bytes; stay valid for as long as the holder likes
 * @param version sequence of the mutation that wrote it; 0 from an engine that keeps none
 * @param expiresAt see {@link WriteBatch.Put}; 0 without a TTL
 */
public record VersionedValue(Slice value, long version, long expiresAt) {
  /** Without a TTL. */
  public VersionedValue(Slice value, long version) {
    this(value, version, 0);
  }

  /** Whether a key's time has passed; never with an {@code expiresAt} of 0. */
  public static boolean isOver(long expiresAt, long clock) {
    return expiresAt != 0 && expiresAt < clock;
  }
}

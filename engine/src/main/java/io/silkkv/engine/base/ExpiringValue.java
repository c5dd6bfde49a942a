package io.silkkv.engine.base;

import io.silkkv.engine.api.Slice;

/**
 * What an entry of kind {@link ValueKind#EXPIRING} stores as its value, in memtables and tables.
 *
 * <pre>
 * stored = expires-at:u64 value    ; little-endian; the last millisecond of the owner's clock in
 *                                  ; which readers see the key
 * </pre>
 */
public final class ExpiringValue {
  public static final int HEADER_BYTES = Long.BYTES;

  private ExpiringValue() {}

  public static Slice encode(long expiresAt, Slice value) {
    byte[] stored = new byte[HEADER_BYTES + value.length()];
    LittleEndian.putLong(stored, 0, expiresAt);
    System.arraycopy(value.array(), value.offset(), stored, HEADER_BYTES, value.length());
    return Slice.wrap(stored);
  }

  public static long expiresAt(Slice stored) {
    return LittleEndian.getLong(stored.array(), stored.offset());
  }

  /** The user's bytes, as a view. */
  public static Slice value(Slice stored) {
    return stored.slice(HEADER_BYTES, stored.length() - HEADER_BYTES);
  }
}

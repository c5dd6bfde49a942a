package io.silkkv.engine.base;

import io.silkkv.engine.api.Slice;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The result of a point lookup in a memtable or table: the newest entry that the reader may see.
 *
 * @param kind whether the entry sets or deletes the key
 * @param sequence sequence of the mutation that wrote it
 * @param value the bytes, empty for a deletion; stays valid for as long as the holder likes
 */
public record LookupResult(ValueKind kind, long sequence, Slice value) {
  /** Stands for "only a file can tell". */
  public static final LookupResult UNKNOWN = new LookupResult(ValueKind.DELETE, -1, Slice.EMPTY);

  /** A put with the user's value; {@code expiresAt} is 0 without a TTL. */
  public static LookupResult put(long sequence, Slice value, long expiresAt) {
    return expiresAt == 0
        ? new LookupResult(ValueKind.PUT, sequence, value)
        : new LookupResult(ValueKind.EXPIRING, sequence, ExpiringValue.encode(expiresAt, value));
  }

  /** Tells the length of a value that was found; nothing for a tombstone or null. */
  public static void report(@Nullable LookupResult found, IntConsumer length) {
    if (found != null && !found.kind.isTombstone()) {
      length.accept(found.value.length());
    }
  }

  /** Whether this is {@link #UNKNOWN}; no entry has a negative sequence. */
  public boolean isUnknown() {
    return sequence < 0;
  }
}

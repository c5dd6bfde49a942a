package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.ValueKind;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a table says about a key: the newest entry that the reader may see.
 *
 * @param kind whether the entry sets or deletes the key
 * @param sequence sequence of the mutation that wrote it
 * @param value the bytes, empty for a deletion; stays valid for as long as the holder likes
 */
public record Found(ValueKind kind, long sequence, Slice value) {
  /** Stands for "only a file can tell". */
  public static final Found UNKNOWN = new Found(ValueKind.DELETE, -1, Slice.EMPTY);

  /** A put with the user's value; {@code expiresAt} is 0 without a lifetime. */
  public static Found put(long sequence, Slice value, long expiresAt) {
    return expiresAt == 0
        ? new Found(ValueKind.PUT, sequence, value)
        : new Found(ValueKind.EXPIRING, sequence, ExpiringValue.encode(expiresAt, value));
  }

  /** Tells the length of a value that was found; nothing for a tombstone or null. */
  public static void report(@Nullable Found found, IntConsumer length) {
    if (found != null && !found.kind.isTombstone()) {
      length.accept(found.value.length());
    }
  }

  /** Whether this is {@link #UNKNOWN}; no entry has a negative sequence. */
  public boolean isUnknown() {
    return sequence < 0;
  }
}

package io.silkkv.ops.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * One record of a load file. In CSV and in JSON documents it may span lines, or share one.
 *
 * @see LoadReader
 */
public sealed interface LoadLine {
  /** Number of the line on which it begins, from 1. */
  long number();

  /** 64 bits of SHA-256 over this record and the fingerprint of all before it. */
  default long fingerprint(long before) {
    RecordDigest digest = new RecordDigest();
    digest.add(ByteBuffer.allocate(Long.BYTES).putLong(before).array(), new byte[0]);
    if (this instanceof Entry entry) {
      digest.add(entry.key(), entry.value());
      if (entry.expiry() != null) {
        digest.add(entry.key(), entry.expiry().toString().getBytes(StandardCharsets.UTF_8));
      }
    }
    return HexFormat.fromHexDigitsToLong(digest.hex(), 0, 2 * Long.BYTES);
  }

  /**
   * A record that says what to store.
   *
   * @param expiry null for a key without a TTL
   */
  @SuppressWarnings("ArrayRecordComponent") // carried, never compared
  record Entry(long number, byte[] key, byte[] value, @Nullable Expiry expiry)
      implements LoadLine {}

  /**
   * A record that cannot be used.
   *
   * @param reason says what is wrong with it, without the line number
   */
  record Unreadable(long number, String reason) implements LoadLine {}
}

package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * What a record says.
 *
 * @param expiry null for a key without a TTL
 */
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
record KeyValue(byte[] key, byte[] value, @Nullable Expiry expiry) {
  KeyValue(byte[] key, byte[] value) {
    this(key, value, null);
  }

  /** The bytes that the hex digits of this record stand for. */
  KeyValue fromHex() throws UnreadableLineException {
    try {
      return new KeyValue(
          HexFormat.of().parseHex(new String(key, ISO_8859_1)),
          HexFormat.of().parseHex(new String(value, ISO_8859_1)),
          expiry);
    } catch (IllegalArgumentException e) {
      throw new UnreadableLineException("with --hex, key and value must be pairs of hex digits");
    }
  }

  boolean looksLikeHeader() {
    return is(key, "key") && is(value, "value");
  }

  private static boolean is(byte[] field, String word) {
    return field.length == word.length() && new String(field, ISO_8859_1).equalsIgnoreCase(word);
  }
}

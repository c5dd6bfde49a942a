package io.silkkv.ops.bench.load.data;

import com.google.common.primitives.Longs;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** How the index of a key becomes bytes. No two indexes share a key. */
@FunctionalInterface
public interface KeyFormat {
  /** Eight bytes, scattered so that a fill in the order of the indexes writes in random order. */
  KeyFormat SCATTERED = index -> Longs.toByteArray(Bits.mix(index));

  byte[] key(long index);

  /** A prefix and sixteen scattered hex digits, which spread over shards that are cut by text. */
  static KeyFormat text(String prefix) {
    return index ->
        (prefix + HexFormat.of().toHexDigits(Bits.mix(index))).getBytes(StandardCharsets.UTF_8);
  }
}

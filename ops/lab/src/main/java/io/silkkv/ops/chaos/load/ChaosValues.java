package io.silkkv.ops.chaos.load;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Values that say which write made them, so that every answer can be told right from wrong.
 *
 * <pre>
 * value   := number ':' filling
 * number  := decimal digits
 * filling := 0 to 2047 bytes that follow from the number; 4096 more for one in 16, so that it goes
 *            to a blob file
 * </pre>
 */
final class ChaosValues {
  private static final int MAX_FILLING = 2048;
  private static final int LARGE_BYTES = 4096;
  private static final int LARGE_ONE_IN = 16;

  private ChaosValues() {}

  /** The value of a number. */
  static byte[] of(long number) {
    byte[] head = (number + ":").getBytes(StandardCharsets.US_ASCII);
    long state = number * 0x9E3779B97F4A7C15L + 1;
    int filling = (int) Math.floorMod(state >>> 17, (long) MAX_FILLING);
    filling += (state >>> 40) % LARGE_ONE_IN == 0 ? LARGE_BYTES : 0;
    byte[] value = Arrays.copyOf(head, head.length + filling);
    for (int i = head.length; i < value.length; i++) {
      // Xorshift of Marsaglia: cheap, and no compression finds it.
      state ^= state << 13;
      state ^= state >>> 7;
      state ^= state << 17;
      value[i] = (byte) state;
    }
    return value;
  }

  /**
   * The number of a value.
   *
   * @throws IllegalArgumentException when no write made these bytes
   */
  static long number(byte[] value) {
    int colon = 0;
    while (colon < value.length && value[colon] >= '0' && value[colon] <= '9') {
      colon++;
    }
    if (colon > 0 && colon < value.length && colon < 19 && value[colon] == ':') {
      long number = Long.parseLong(new String(value, 0, colon, StandardCharsets.US_ASCII));
      if (Arrays.equals(value, of(number))) {
        return number;
      }
    }
    throw new IllegalArgumentException(
        "a value of " + value.length + " bytes is none that was ever written");
  }
}

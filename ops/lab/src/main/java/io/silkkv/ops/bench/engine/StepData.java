package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.load.data.Bits;
import java.util.Arrays;

/**
 * Keys and values of a data set as functions of their number, cheap enough that making them is
 * small beside the call that is measured. Keys have {@value #KEY_BYTES} bytes. A value begins with
 * eight bytes that say whose it is; the first {@code compressedShare} of it is random, and the rest
 * repeats that, so that a compressor finds what it is told to find and no more. Immutable.
 *
 * @param keyStyle how keys look
 * @param keys how many there are: numbers 0 to {@code keys - 1}
 * @param valueBytes length of a value, 8 or more
 * @param compressedShare what a compressor leaves of a value, above 0 and up to 1
 */
record StepData(KeyStyle keyStyle, long keys, int valueBytes, double compressedShare) {
  static final int KEY_BYTES = 16;

  private static final int OWNER_BYTES = Long.BYTES;
  private static final byte[] PREFIX = {'i', 't', 'e', 'm', '/'};

  /** How keys look. In either style their order has nothing to do with that of the numbers. */
  enum KeyStyle {
    /** Random bits, as of a hash: neighbours share next to nothing. */
    HASHED,
    /** A prefix and decimal digits, as of a table's row: neighbours share most. */
    NUMBERED
  }

  StepData {
    if (keys < 1 || valueBytes < OWNER_BYTES || !(compressedShare > 0 && compressedShare <= 1)) {
      throw new IllegalArgumentException(
          keys + " keys, values of " + valueBytes + " bytes, compressed to " + compressedShare);
    }
  }

  /** The key of a number; numbers of {@link #keys} and above have keys that are not in the set. */
  void key(long number, byte[] into) {
    if (keyStyle == KeyStyle.HASHED) {
      Bits.putBigEndian(into, 0, Bits.mix(number));
      Bits.putBigEndian(into, Long.BYTES, number);
      return;
    }
    System.arraycopy(PREFIX, 0, into, 0, PREFIX.length);
    long rest = shuffled(number);
    for (int at = KEY_BYTES - 1; at >= PREFIX.length; at--) {
      into[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
  }

  /**
   * A number in the same multiple of the set: a walk in steps that share no factor with its size.
   */
  private long shuffled(long number) {
    long step = (long) (keys * 0.6180339887) | 1;
    while (greatestCommonDivisor(step, keys) != 1) {
      step += 2;
    }
    return number - number % keys + Math.floorMod(number * step, keys);
  }

  private static long greatestCommonDivisor(long a, long b) {
    return b == 0 ? a : greatestCommonDivisor(b, a % b);
  }

  /**
   * A value of a key.
   *
   * @param version tells values of one key apart
   */
  void value(long number, long version, byte[] into) {
    int random = Math.max(OWNER_BYTES, (int) Math.round(valueBytes * compressedShare));
    Bits.putBigEndian(into, 0, owner(number));
    long state = Bits.mix(number ^ Bits.mix(version));
    int at = OWNER_BYTES;
    for (; at + Long.BYTES <= random; at += Long.BYTES) {
      state += 0x9E3779B97F4A7C15L;
      Bits.putBigEndian(into, at, Bits.mix(state));
    }
    for (; at < random; at++) {
      into[at] = (byte) (state >>> ((at & 7) * Byte.SIZE));
    }
    for (; at < valueBytes; at++) {
      into[at] = into[at - random];
    }
  }

  /** Whether a value may be one of the key. */
  boolean belongs(long number, byte[] value) {
    return value.length == valueBytes && Bits.bigEndian(value, 0) == owner(number);
  }

  private static long owner(long number) {
    return Bits.mix(~number);
  }

  /** Bytes of all keys and values. */
  long liveBytes() {
    return keys * (KEY_BYTES + valueBytes);
  }

  /** The same in whole: for a check that is not measured. */
  boolean isValue(long number, long version, byte[] value) {
    byte[] expected = new byte[valueBytes];
    value(number, version, expected);
    return Arrays.equals(expected, value);
  }
}

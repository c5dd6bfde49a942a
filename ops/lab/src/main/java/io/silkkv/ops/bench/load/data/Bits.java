package io.silkkv.ops.bench.load.data;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Mixing and packing of 64-bit numbers. */
public final class Bits {
  // The finaliser of SplittableRandom (Steele, Lea, Flood: "Fast splittable pseudorandom number
  // generators", OOPSLA 2014).
  private static final long FACTOR_1 = 0xBF58476D1CE4E5B9L;
  private static final long FACTOR_2 = 0x94D049BB133111EBL;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private Bits() {}

  /** A bijection whose every output bit depends on every input bit. */
  public static long mix(long value) {
    long x = (value ^ (value >>> 30)) * FACTOR_1;
    x = (x ^ (x >>> 27)) * FACTOR_2;
    return x ^ (x >>> 31);
  }

  /** Eight bytes from {@code at}, the highest first. */
  public static void putBigEndian(byte[] into, int at, long value) {
    LONGS.set(into, at, value);
  }

  /** What {@link #putBigEndian} put. */
  public static long bigEndian(byte[] from, int at) {
    return (long) LONGS.get(from, at);
  }
}

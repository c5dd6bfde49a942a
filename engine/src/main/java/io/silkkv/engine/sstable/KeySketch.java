package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import java.util.List;

/**
 * Estimates how many distinct keys it was shown, in 1 KiB and with a standard error of about 3%
 * (HyperLogLog; Flajolet et al., AofA 2007). It lives in memory only. Filled by one thread; any may
 * read it once it is published.
 */
public final class KeySketch {
  private static final int INDEX_BITS = 10;
  private static final int REGISTERS = 1 << INDEX_BITS;
  private static final double BIAS = 0.7213 / (1 + 1.079 / REGISTERS);

  /** Up to so many keys per register, the number of empty registers says more than the ranks. */
  private static final double FEW = 2.5;

  /** Per register: the most leading zeros of a hash, plus one; 0 while it has seen none. */
  private final byte[] ranks = new byte[REGISTERS];

  /** The sketch of all keys that any of these has seen. */
  public static KeySketch union(List<KeySketch> sketches) {
    KeySketch all = new KeySketch();
    for (KeySketch sketch : sketches) {
      for (int i = 0; i < REGISTERS; i++) {
        all.raise(i, sketch.ranks[i]);
      }
    }
    return all;
  }

  /** Counts a key, unless it was added before. */
  public void add(Slice key) {
    long hash = BloomFilter.hash(key);
    raise((int) hash & (REGISTERS - 1), Long.numberOfLeadingZeros(hash | (REGISTERS - 1)) + 1);
  }

  private void raise(int register, int rank) {
    ranks[register] = (byte) Math.max(ranks[register], rank);
  }

  /** The estimate. */
  public double distinctKeys() {
    double sum = 0;
    int empty = 0;
    for (byte rank : ranks) {
      sum += 1.0 / (1L << rank);
      empty += rank == 0 ? 1 : 0;
    }
    double estimate = BIAS * REGISTERS * REGISTERS / sum;
    return estimate <= FEW * REGISTERS && empty > 0
        ? REGISTERS * Math.log((double) REGISTERS / empty)
        : estimate;
  }
}

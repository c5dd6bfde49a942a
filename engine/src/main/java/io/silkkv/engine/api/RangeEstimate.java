package io.silkkv.engine.api;

import java.util.List;

/**
 * About what a key range holds. A key counts once for each table and memtable that has it.
 *
 * @param bytes of keys and values, before compression
 * @param cuts see {@link StorageEngine#keysBySize}
 */
public record RangeEstimate(long keys, long bytes, List<Slice> cuts) {
  /** Copies the list. */
  public RangeEstimate {
    cuts = List.copyOf(cuts);
  }
}

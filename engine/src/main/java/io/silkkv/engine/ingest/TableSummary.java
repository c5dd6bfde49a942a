package io.silkkv.engine.ingest;

import io.silkkv.engine.api.Slice;

/**
 * What a built table holds, and which file it is.
 *
 * @param first its smallest key
 * @param last its largest key
 * @param bytes size of the file
 * @param crc32c of its keys and values in order, each after its length (4 bytes, little-endian)
 */
public record TableSummary(Slice first, Slice last, long entries, long bytes, int crc32c) {
  /**
   * @throws IllegalArgumentException when no table can be like that
   */
  public TableSummary {
    if (first.compareTo(last) > 0 || entries < 1 || bytes < 1) {
      throw new IllegalArgumentException(
          "no table has "
              + entries
              + " keys from "
              + first
              + " to "
              + last
              + " in "
              + bytes
              + " bytes");
    }
  }
}

package io.silkkv.engine.version;

import io.silkkv.engine.sstable.SSTableOptions;

/**
 * How the output of a flush or compaction is laid out.
 *
 * @param blobs of its blob file
 * @param blobMinBytes length from which a value goes there; 0 for none
 */
public record TableLayout(SSTableOptions table, SSTableOptions blobs, long blobMinBytes) {
  boolean separates(int valueBytes) {
    return blobMinBytes > 0 && valueBytes >= blobMinBytes;
  }
}

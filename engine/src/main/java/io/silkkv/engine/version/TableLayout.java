package io.silkkv.engine.version;

import io.silkkv.engine.sstable.SSTableOptions;

/**
 * How the output of a flush or compaction is laid out.
 *
 * @param blobs of its blob file
 * @param blobMinBytes length from which a value goes there; 0 for none
 * @param blobFlushBytes size of the smallest memtable whose flush writes a blob file
 */
public record TableLayout(
    SSTableOptions table, SSTableOptions blobs, long blobMinBytes, long blobFlushBytes) {
  /**
   * A small flush keeps its values in the table. Its blob file would cost an fsync, and be merged
   * with others by the next compaction anyway.
   */
  public TableLayout forFlush(long memtableBytes) {
    return memtableBytes < blobFlushBytes ? new TableLayout(table, blobs, 0, 0) : this;
  }

  boolean separates(int valueBytes) {
    return blobMinBytes > 0 && valueBytes >= blobMinBytes;
  }
}

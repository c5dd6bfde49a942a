package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.io.InputStream;

/**
 * Checks the checksum of each block of a table. It decompresses no data block, so it costs a
 * fraction of {@link SSTableReader#verify}.
 */
public final class TableChecksums {
  private TableChecksums() {}

  /**
   * Checks a table.
   *
   * @param file is closed
   * @param data the same file from its start. The data blocks are taken from here, so a caller that
   *     wants these bytes too reads them once
   * @throws io.silkkv.engine.api.CorruptionException when a block is damaged
   */
  public static void check(ReadableFile file, String name, InputStream data, IoClass why)
      throws IOException {
    BlockCache none = new BlockCache(0);
    BlockFile blocks = new BlockFile(file, name);
    try (SSTableReader table = SSTableReader.open(file, name, none.newId(), none, why)) {
      if (table.footer().hasDictionary()) {
        Slice _ = table.uncachedBlock(table.footer().dictionaryHandle(), why);
      }
      BlockIterator index = new BlockIterator(name);
      byte[] block = new byte[0];
      for (int at = 0; at < table.top().size(); at++) {
        TopIndex.Partition partition = table.top().get(at);
        if (partition.filter() != null) {
          Slice _ = table.uncachedBlock(partition.filter(), why);
        }
        index.open(table.uncachedBlock(partition.index(), why), partition.index().offset());
        for (index.seekToFirst(); index.valid(); index.next()) {
          BlockHandle handle = table.handleAt(index);
          int length = handle.length() + SSTableFormat.TRAILER_BYTES;
          block = block.length < length ? new byte[length] : block;
          if (data.readNBytes(block, 0, length) < length) {
            throw blocks.corrupt(handle.offset(), "the file ends within the block");
          }
          byte _ = blocks.check(block, 0, handle);
        }
      }
    }
  }
}

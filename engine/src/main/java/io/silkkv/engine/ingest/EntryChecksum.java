package io.silkkv.engine.ingest;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.LittleEndian;
import io.silkkv.engine.sstable.SSTableProperties;
import java.util.zip.CRC32C;

/**
 * See {@link TableSummary#crc32c}. A CRC of the file would not do: each block ends with its own
 * CRC, which cancels its content out. Not thread-safe.
 */
final class EntryChecksum {
  private final CRC32C crc = new CRC32C();
  private final byte[] length = new byte[Integer.BYTES];

  void add(Slice key, Slice value) {
    add(key);
    add(value);
  }

  private void add(Slice bytes) {
    LittleEndian.putInt(length, 0, bytes.length());
    crc.update(length);
    crc.update(bytes.array(), bytes.offset(), bytes.length());
  }

  TableSummary summary(SSTableProperties table) {
    return new TableSummary(
        table.smallest(),
        table.largest(),
        table.entries(),
        table.fileBytes(),
        (int) crc.getValue());
  }
}

package io.silkkv.engine.sstable;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ValueKind;
import org.jspecify.annotations.Nullable;

/**
 * Writes the data blocks of a table and their indexes and filters. The caller has checked the
 * entries and their order. Not thread-safe.
 */
final class BodyWriter {
  /**
   * Where the parts after the data begin.
   *
   * @param written their bytes
   */
  record Parts(long dictionary, long filters, long indexes, long top, Slice written) {}

  /**
   * A block ends when the values that it refers to would fill so many blocks. Otherwise the index,
   * which splits are planned by, could not tell where the bytes of a range are.
   */
  private static final int MAX_REFERRED_BLOCKS = 256;

  /** A data block is at least about so many times as large as its key in the index. */
  private static final int SEPARATORS_PER_BLOCK = 16;

  private final ChunkedOutput output;
  private final BlockCompressor compressor;
  private final int blockBytes;
  private final BlockBuilder data;
  private final PartitionWriter partitions;

  /** The last data block, whose index key is chosen when the key after it is known. */
  private @Nullable BlockHandle pendingBlock;

  private Slice pendingKey = Slice.EMPTY;
  private long pendingSequence;
  private long referredBytes;

  BodyWriter(ChunkedOutput output, BlockCompressor compressor, SSTableOptions options) {
    this.output = output;
    this.compressor = compressor;
    this.blockBytes = options.blockBytes();
    this.data = new BlockBuilder(options.restartInterval(), blockBytes + (1 << 10));
    this.partitions = new PartitionWriter(compressor, options);
  }

  /**
   * Appends an entry.
   *
   * @param newKey whether the key differs from the one before
   */
  void append(Slice key, long sequence, ValueKind kind, Slice value, boolean newKey) {
    if (!data.isEmpty() && endsBefore(key, value)) {
      endBlock();
    }
    if (pendingBlock != null) {
      addIndexEntry(pendingBlock, key);
    }
    partitions.addKey(key, newKey);
    data.add(key, sequence, kind, value);
    if (kind == ValueKind.REFERENCE) {
      referredBytes += BlobReference.decode(value).blockBytes();
      if (referredBytes >= (long) MAX_REFERRED_BLOCKS * blockBytes) {
        endBlock();
      }
    }
  }

  private boolean endsBefore(Slice key, Slice value) {
    long sizeWithEntry = (long) data.sizeBytes() + key.length() + value.length();
    if (!isFull(sizeWithEntry, blockBytes)) {
      return false;
    }
    int separator = data.lastKey().commonPrefixLength(key);
    return isFull(sizeWithEntry, Separator.blockBytes(blockBytes, separator, SEPARATORS_PER_BLOCK));
  }

  /**
   * Whether the block is to be closed before an entry with which it would have a size. One that is
   * far from full takes the entry and becomes a little too large: with entries of a quarter of a
   * block, blocks would else be a quarter too small on average, and compress worse.
   */
  private boolean isFull(long sizeWithEntry, long limit) {
    return sizeWithEntry > limit
        && (data.sizeBytes() >= limit - limit / 10 || sizeWithEntry > 2 * limit);
  }

  /** Bytes that are not in the output yet; slightly too large. */
  long waitingBytes() {
    return data.sizeBytes() + partitions.sizeBytes();
  }

  /** Writes what waits. There was at least one entry. */
  Parts finish() {
    if (!data.isEmpty()) {
      endBlock();
    }
    if (pendingBlock != null) {
      addIndexEntry(pendingBlock, null);
    }
    long dictionaryAt = output.size();
    byte[] dictionary = compressor.dictionary();
    ByteSink copy =
        new ByteSink(
            Math.toIntExact(partitions.sizeBytes() + (dictionary == null ? 0 : dictionary.length)));
    output.copyTo(copy);
    if (dictionary != null) {
      ByteSink sink = new ByteSink(dictionary.length + SSTableFormat.TRAILER_BYTES);
      sink.put(dictionary, 0, dictionary.length);
      compressor.keep(sink);
      compressor.writeTo(output);
    }
    PartitionWriter.Parts parts = partitions.finish(output);
    output.copyTo(null);
    Slice written = Slice.wrap(copy.array(), 0, copy.size());
    return new Parts(dictionaryAt, parts.filters(), parts.indexes(), parts.top(), written);
  }

  /** Writes the data block at hand, which has an entry. */
  @CanIgnoreReturnValue
  BlockHandle endBlock() {
    pendingKey = data.lastKey().copy();
    pendingSequence = data.lastSequence();
    compressor.compressBlock(data.finish());
    BlockHandle written = compressor.writeTo(output);
    pendingBlock = written;
    referredBytes = 0;
    data.reset();
    return written;
  }

  /**
   * @param next key of the entry after the block; null when there is none
   */
  private void addIndexEntry(BlockHandle block, @Nullable Slice next) {
    if (next == null || pendingKey.equals(next)) {
      partitions.addBlock(pendingKey, pendingSequence, block);
    } else {
      // All versions of the block's last key are in it, so the separator may take the oldest.
      partitions.addBlock(Separator.between(pendingKey, next), 0, block);
    }
    pendingBlock = null;
  }
}

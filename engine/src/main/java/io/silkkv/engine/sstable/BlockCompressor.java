package io.silkkv.engine.sstable;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDictCompress;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.base.Crc32c;
import io.silkkv.engine.base.LittleEndian;
import net.jpountz.lz4.LZ4Compressor;
import org.jspecify.annotations.Nullable;

/**
 * Compresses the contents of a block and adds its trailer. Holds one block at a time, and native
 * memory until it is closed. Not thread-safe.
 */
final class BlockCompressor implements AutoCloseable {
  private static final int ZSTD_LEVEL = 3;
  private static final LZ4Compressor LZ4 = Lz4.factory().fastCompressor();

  /**
   * After this many blocks in a row that did not shrink, as with images or encrypted values, only
   * one in {@link #RETRY_EVERY} is tried. A failed attempt of Zstandard costs more than the write.
   */
  private static final int INCOMPRESSIBLE_RUN = 64;

  private static final int RETRY_EVERY = 7;

  private final Compression compression;
  private final @Nullable ZstdCompressCtx zstd;
  private long rawInARow;
  private byte[] compressed = {};
  private byte @Nullable [] dictionary;
  private @Nullable ZstdDictCompress loaded;

  /** The block, with its trailer: in {@link #compressed} or in the caller's sink. */
  private byte[] block = {};

  /** Its length without the trailer. */
  private int length;

  BlockCompressor(Compression compression) {
    this.compression = compression;
    this.zstd =
        compression == Compression.ZSTD
            ? new ZstdCompressCtx().setLevel(ZSTD_LEVEL).setMagicless(true).setDictID(false)
            : null;
  }

  /** Compresses what follows with a dictionary, which the reader has to have. */
  void useDictionary(byte[] bytes) {
    if (zstd == null) {
      throw new IllegalStateException("only Zstandard has dictionaries");
    }
    loaded = new ZstdDictCompress(bytes, ZSTD_LEVEL);
    zstd.loadDict(loaded);
    dictionary = bytes;
  }

  /** The dictionary in use, or null. */
  byte @Nullable [] dictionary() {
    return dictionary;
  }

  /**
   * Makes a block, compressed if that is worth it. Valid until the sink changes or the next block;
   * the trailer may be added to the sink.
   */
  void compressBlock(ByteSink contents) {
    long run = rawInARow++;
    if (compression == Compression.NONE
        || (zstd != null && run >= INCOMPRESSIBLE_RUN && run % RETRY_EVERY != 0)) {
      keep(contents);
      return;
    }
    byte code =
        dictionary == null ? SSTableFormat.codeOf(compression) : SSTableFormat.ZSTD_DICTIONARY;
    int size = compress(contents, code);
    if (code != SSTableFormat.LZ4 && contents.size() > SSTableFormat.MAX_RATIO * (long) size) {
      code = SSTableFormat.LZ4;
      size = compress(contents, code);
    }
    if (size > contents.size() - contents.size() / 8) {
      keep(contents);
      return;
    }
    rawInARow = 0;
    compressed[size] = code;
    LittleEndian.putInt(compressed, size + 1, Crc32c.of(compressed, 0, size + 1));
    block = compressed;
    length = size;
  }

  /** Makes a block of contents as they are, with the trailer in the sink. */
  void keep(ByteSink contents) {
    length = contents.size();
    contents.putByte(SSTableFormat.RAW);
    contents.putInt(Crc32c.of(contents.array(), 0, contents.size()));
    block = contents.array();
  }

  /** Writes the block. */
  BlockHandle writeTo(ChunkedOutput output) {
    BlockHandle handle = new BlockHandle(output.size(), length);
    output.write(block, length + SSTableFormat.TRAILER_BYTES);
    return handle;
  }

  /** Appends the block to others. The handle is relative to the begin of the sink. */
  BlockHandle appendTo(ByteSink others) {
    BlockHandle handle = new BlockHandle(others.size(), length);
    others.put(block, 0, length + SSTableFormat.TRAILER_BYTES);
    return handle;
  }

  /** Fills {@link #compressed} and returns how many bytes it holds then. */
  private int compress(ByteSink contents, byte code) {
    int size = contents.size();
    ZstdCompressCtx context = code == SSTableFormat.LZ4 ? null : zstd;
    int max =
        context != null ? Math.toIntExact(Zstd.compressBound(size)) : LZ4.maxCompressedLength(size);
    int needed = SSTableFormat.RAW_LENGTH_BYTES + max + SSTableFormat.TRAILER_BYTES;
    if (compressed.length < needed) {
      compressed = new byte[needed];
    }
    LittleEndian.putInt(compressed, 0, size);
    int at = SSTableFormat.RAW_LENGTH_BYTES;
    int count =
        context != null
            ? context.compressByteArray(compressed, at, max, contents.array(), 0, size)
            : LZ4.compress(contents.array(), 0, size, compressed, at, max);
    return at + count;
  }

  @Override
  public void close() {
    if (zstd != null) {
      zstd.close();
    }
    if (loaded != null) {
      loaded.close();
    }
  }
}

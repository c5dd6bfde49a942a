package io.silkkv.engine.sstable;

import com.github.luben.zstd.ZstdDictDecompress;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.Crc32c;
import io.silkkv.engine.base.LittleEndian;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open file of a table: reads it, checks blocks, and names it in every error. A read that fails
 * is tried once more, because a cable or a controller may have hiccupped and nothing is lost by
 * asking again; what cannot be read then either is damaged like what is read wrong, so that the
 * replica is healed and its node lives on. Thread-safe.
 */
final class BlockFile {
  private static final Logger LOG = LoggerFactory.getLogger(BlockFile.class);

  private final ReadableFile file;
  private final String name;

  /** Gives the dictionary of the table; null when it has none. Set before blocks are read. */
  private volatile @Nullable Function<IoClass, ZstdDictDecompress> dictionary;

  BlockFile(ReadableFile file, String name) {
    this.file = file;
    this.name = name;
  }

  /** Decompresses blocks with the dictionary of the table from now on. */
  void useDictionary(Function<IoClass, ZstdDictDecompress> source) {
    dictionary = source;
  }

  String name() {
    return name;
  }

  /** This file with its tail prefetched. Not to be closed. */
  BlockFile withTailInMemory(IoClass why) {
    try {
      return new BlockFile(tail(why), name);
    } catch (EOFException e) {
      throw corrupt(file.size(), "the file is shorter than it was");
    } catch (ClosedChannelException e) {
      throw new EngineIoException("read the end of " + name, e);
    } catch (IOException e) {
      throw unreadable(Math.max(0, file.size() - PrefetchedTail.BYTES), PrefetchedTail.BYTES, e);
    }
  }

  private ReadableFile tail(IoClass why) throws IOException {
    try {
      return PrefetchedTail.of(file, why);
    } catch (EOFException | ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("the end of {} could not be read, trying again", name, e);
      return PrefetchedTail.of(file, why);
    }
  }

  long size() {
    return file.size();
  }

  /**
   * Fills {@code length} bytes of an array from {@code start} on. The range must lie within {@link
   * #size}.
   */
  void read(long offset, byte[] target, int start, int length, IoClass why) {
    try {
      readOrRepeat(offset, target, start, length, why);
    } catch (EOFException e) {
      throw corrupt(offset, "the file ends before " + length + " bytes from here");
    } catch (ClosedChannelException e) {
      throw new EngineIoException("read " + length + " bytes of " + name + " at " + offset, e);
    } catch (IOException e) {
      throw unreadable(offset, length, e);
    }
  }

  private void readOrRepeat(long offset, byte[] target, int start, int length, IoClass why)
      throws IOException {
    try {
      file.read(offset, ByteBuffer.wrap(target, start, length), why);
    } catch (EOFException | ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("{} bytes of {} at {} could not be read, trying again", length, name, offset, e);
      file.read(offset, ByteBuffer.wrap(target, start, length), why);
    }
  }

  private CorruptionException unreadable(long offset, long length, IOException cause) {
    CorruptionException damage = corrupt(offset, length + " bytes cannot be read: " + cause);
    damage.addSuppressed(cause);
    return damage;
  }

  /** Reads a block into an array of its own, checks and decompresses it. */
  Slice readBlock(BlockHandle handle, IoClass why) {
    byte[] stored = new byte[handle.length() + SSTableFormat.TRAILER_BYTES];
    read(handle.offset(), stored, 0, stored.length, why);
    return contents(stored, handle, why);
  }

  /** Checks and decompresses a block that fills an array. The result may share the array. */
  Slice contents(byte[] stored, BlockHandle handle, IoClass why) {
    byte code = check(stored, 0, handle);
    if (code == SSTableFormat.RAW) {
      return Slice.wrap(stored, 0, handle.length());
    }
    byte[] decompressed = new byte[rawLength(code, stored, 0, handle)];
    decompress(code, stored, 0, handle, ByteBuffer.wrap(decompressed), why);
    return Slice.wrap(decompressed);
  }

  /**
   * Checks the trailer of a block that begins at {@code start} of an array.
   *
   * @return how the contents are stored
   */
  byte check(byte[] bytes, int start, BlockHandle handle) {
    int codeAt = start + handle.length();
    int expected = LittleEndian.getInt(bytes, codeAt + 1);
    int actual = Crc32c.of(bytes, start, handle.length() + 1);
    if (expected != actual) {
      throw corrupt(
          handle.offset(),
          "checksum of the block is "
              + Integer.toHexString(actual)
              + ", not "
              + Integer.toHexString(expected));
    }
    return bytes[codeAt];
  }

  /** {@link BlockDecompressor#rawLength} of a checked block. */
  int rawLength(byte code, byte[] bytes, int start, BlockHandle handle) {
    try {
      return BlockDecompressor.rawLength(code, bytes, start, handle.length());
    } catch (IllegalArgumentException e) {
      throw corruptBlock(handle, e);
    }
  }

  /**
   * {@link BlockDecompressor#decompress} of a checked block.
   *
   * @param target array and part of it to fill
   * @param why class of the read, if the dictionary is not in memory
   */
  void decompress(
      byte code, byte[] bytes, int start, BlockHandle handle, ByteBuffer target, IoClass why) {
    try {
      BlockDecompressor.decompress(
          code, bytes, start, handle.length(), target, dictionaryFor(code, why));
    } catch (IllegalArgumentException e) {
      throw corruptBlock(handle, e);
    }
  }

  private @Nullable ZstdDictDecompress dictionaryFor(byte code, IoClass why) {
    if (code != SSTableFormat.ZSTD_DICTIONARY) {
      return null;
    }
    Function<IoClass, ZstdDictDecompress> source = dictionary;
    if (source == null) {
      throw new IllegalArgumentException("compressed with a dictionary, but the SST file has none");
    }
    return source.apply(why);
  }

  private CorruptionException corruptBlock(BlockHandle handle, IllegalArgumentException cause) {
    return corrupt(handle.offset(), "in a block: " + cause.getMessage());
  }

  CorruptionException corrupt(long offset, String detail) {
    return new CorruptionException(name, offset, detail);
  }

  void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new EngineIoException("close " + name, e);
    }
  }
}

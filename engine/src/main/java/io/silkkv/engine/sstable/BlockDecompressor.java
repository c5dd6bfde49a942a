package io.silkkv.engine.sstable;

import com.github.luben.zstd.ZstdDictDecompress;
import com.github.luben.zstd.ZstdException;
import io.silkkv.engine.base.LittleEndian;
import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4SafeDecompressor;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses the contents of blocks whose checksum is right. A length that a block declares is
 * believed only within the limits of {@link SSTableFormat}, so a writer gone wrong cannot make a
 * reader ask for memory out of proportion to the file. Stateless.
 */
final class BlockDecompressor {
  private static final LZ4SafeDecompressor LZ4 = Lz4.factory().safeDecompressor();

  private BlockDecompressor() {}

  /**
   * Bytes of the contents when decompressed.
   *
   * @param code one other than {@link SSTableFormat#RAW}
   * @param length bytes of the contents as stored
   * @throws IllegalArgumentException when the block cannot be right
   */
  static int rawLength(byte code, byte[] bytes, int start, int length) {
    if (code < SSTableFormat.LZ4 || code > SSTableFormat.ZSTD_DICTIONARY) {
      throw new IllegalArgumentException("unknown compression code " + code);
    }
    if (length < SSTableFormat.RAW_LENGTH_BYTES) {
      throw new IllegalArgumentException("too short for a compressed block: " + length + " bytes");
    }
    int raw = LittleEndian.getInt(bytes, start);
    if (raw < 1 || raw > BlockHandle.MAX_LENGTH || raw > SSTableFormat.MAX_RATIO * (long) length) {
      throw new IllegalArgumentException(
          "impossible length "
              + Integer.toUnsignedString(raw)
              + " of "
              + length
              + " compressed bytes");
    }
    return raw;
  }

  /**
   * Decompresses exactly as much as a target takes.
   *
   * @param target array and part of it to fill; its position and limit do not move
   * @param dictionary of the table, needed for such blocks
   * @throws IllegalArgumentException when the block is not what it says
   */
  static void decompress(
      byte code,
      byte[] bytes,
      int start,
      int length,
      ByteBuffer target,
      @Nullable ZstdDictDecompress dictionary) {
    int from = start + SSTableFormat.RAW_LENGTH_BYTES;
    int count = length - SSTableFormat.RAW_LENGTH_BYTES;
    int rawLength = target.remaining();
    byte[] array = target.array();
    int to = target.arrayOffset() + target.position();
    int decompressed;
    try {
      decompressed =
          code == SSTableFormat.LZ4
              ? LZ4.decompress(bytes, from, count, array, to, rawLength)
              : Zstandard.decompress(bytes, from, count, target, dictionary);
    } catch (LZ4Exception | ZstdException e) {
      throw new IllegalArgumentException("cannot be decompressed: " + e.getMessage(), e);
    }
    if (decompressed != rawLength) {
      throw new IllegalArgumentException(
          "decompresses to " + decompressed + " bytes, not " + rawLength);
    }
  }
}

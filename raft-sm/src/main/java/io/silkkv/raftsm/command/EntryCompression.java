package io.silkkv.raftsm.command;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Compresses the log entries of one group on its leader, which saves the network and the disk of
 * every replica. Thread-safe.
 *
 * <pre>
 * compressed = version:u8 (9)  length:u32  zstd-frame
 * </pre>
 *
 * <p>The frame holds an entry of {@link EntryCodec} with that length, and so with its checksum.
 */
public final class EntryCompression {

  static final int VERSION = 9;

  /** The smallest entry that is compressed. A disk writes a whole page for less. */
  static final int MIN_BYTES = 4 << 10;

  /**
   * The largest entry that is compressed, and so the most that a reader allocates. The native call
   * holds up garbage collections, so it must stay short.
   */
  static final int MAX_BYTES = 2 << 20;

  /** The most entries that are passed over between two attempts, while none shrinks. */
  static final int MAX_SKIPPED = 63;

  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final int ZSTD_LEVEL = 1;

  /** Entries of a suitable size since the last one that shrank. */
  private final AtomicLong sinceGain = new AtomicLong();

  /** The compressed entry, or the same array if that would not save an eighth. */
  public byte[] compress(byte[] entry) {
    if (entry.length < MIN_BYTES || entry.length > MAX_BYTES) {
      return entry;
    }
    long count = sinceGain.incrementAndGet();
    if (Long.bitCount(count) > 1 && count % (MAX_SKIPPED + 1) != 0) {
      return entry;
    }
    int bound = (int) Zstd.compressBound(entry.length);
    byte[] packed = new byte[HEADER_BYTES + bound];
    long length =
        HEADER_BYTES
            + Zstd.compressByteArray(
                packed, HEADER_BYTES, bound, entry, 0, entry.length, ZSTD_LEVEL);
    if (length > entry.length - entry.length / 8) {
      return entry;
    }
    sinceGain.set(0);
    ByteBuffer.wrap(packed).put((byte) VERSION).putInt(entry.length);
    // The log keeps the array on the heap, and counts only the entry's length.
    return Arrays.copyOf(packed, (int) length);
  }

  /** The size of an entry before compression. That of a damaged one is only bounded. */
  public static int uncompressedBytes(ByteBuffer stored) {
    int at = stored.position();
    return stored.remaining() > HEADER_BYTES && stored.get(at) == VERSION
        ? Math.max(0, Math.min(stored.getInt(at + 1), MAX_BYTES))
        : stored.remaining();
  }

  /**
   * The entry that was given to {@link #compress}.
   *
   * @throws EntryFormatException when a compressed entry is damaged
   */
  static byte[] decompress(byte[] stored) {
    if (stored.length <= HEADER_BYTES || stored[0] != VERSION) {
      return stored;
    }
    int length = ByteBuffer.wrap(stored).getInt(1);
    if (length <= 0 || length > MAX_BYTES) {
      throw corrupt(1, "it announces " + Integer.toUnsignedString(length) + " bytes");
    }
    byte[] entry = new byte[length];
    long found;
    try {
      found =
          Zstd.decompressByteArray(
              entry, 0, length, stored, HEADER_BYTES, stored.length - HEADER_BYTES);
    } catch (ZstdException damaged) {
      EntryFormatException failure = corrupt(HEADER_BYTES, "it cannot be decompressed");
      failure.initCause(damaged);
      throw failure;
    }
    if (found != length || entry[0] == VERSION) {
      throw corrupt(HEADER_BYTES, "it holds no entry of " + length + " bytes");
    }
    return entry;
  }

  private static EntryFormatException corrupt(int offset, String detail) {
    return EntryFormatException.corrupt("compressed log entry", offset, detail);
  }
}

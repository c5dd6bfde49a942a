package io.silkkv.engine.sstable;

import io.silkkv.engine.base.ByteSource;
import io.silkkv.engine.base.LittleEndian;
import io.silkkv.engine.io.IoClass;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reads an uncompressed block piece by piece. The range tombstones in the properties of a table may
 * be a large part of the heap, which has no space for a second copy. Nothing that was read may be
 * used before {@link #finish} has checked it. Not thread-safe.
 */
final class LargeBlock implements ByteSource {
  /** Blocks up to this size are read at once. */
  static final int PIECE_BYTES = 256 << 10;

  private final BlockFile file;
  private final BlockHandle handle;
  private final IoClass why;
  private final CRC32C checksum = new CRC32C();
  private ByteBuffer window = ByteBuffer.allocate(PIECE_BYTES).limit(0);
  private int fetched;

  LargeBlock(BlockFile file, BlockHandle handle, IoClass why) {
    this.file = file;
    this.handle = handle;
    this.why = why;
  }

  @Override
  public int remaining() {
    return handle.length() - fetched + window.remaining();
  }

  @Override
  public ByteBuffer next(int min) {
    int wanted = Math.min(min, remaining());
    if (window.remaining() < wanted) {
      window =
          wanted > window.capacity() ? ByteBuffer.allocate(wanted).put(window) : window.compact();
      int count = Math.min(window.remaining(), handle.length() - fetched);
      file.read(handle.offset() + fetched, window.array(), window.position(), count, why);
      checksum.update(window.array(), window.position(), count);
      fetched += count;
      window.position(window.position() + count).flip();
    }
    return window;
  }

  /**
   * Reads the rest.
   *
   * @throws io.silkkv.engine.api.CorruptionException when the block is not what was written
   */
  void finish() {
    while (remaining() > 0) {
      ByteBuffer piece = next(1);
      piece.position(piece.limit());
    }
    byte[] trailer = new byte[SSTableFormat.TRAILER_BYTES];
    file.read(handle.offset() + fetched, trailer, 0, trailer.length, why);
    checksum.update(trailer[0]);
    if (trailer[0] != SSTableFormat.RAW
        || (int) checksum.getValue() != LittleEndian.getInt(trailer, 1)) {
      throw file.corrupt(handle.offset(), "checksum of the block does not match");
    }
  }
}

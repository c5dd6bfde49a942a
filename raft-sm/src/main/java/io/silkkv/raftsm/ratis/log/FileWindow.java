package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The part of a file that is in memory while the file is read from front to back: 256 KiB, or as
 * much as one entry needs. Not thread-safe.
 */
final class FileWindow {
  private static final int READ_BYTES = 256 << 10;

  private final ReadableFile file;
  private final long size;
  private byte[] bytes = new byte[0];
  private long base;
  private int length;

  FileWindow(ReadableFile file) {
    this.file = file;
    this.size = file.size();
  }

  long size() {
    return size;
  }

  /**
   * What the window holds; positions in it come from {@link #index}, and last until the next read.
   */
  byte[] bytes() {
    return bytes;
  }

  /** Where a position of the file is in {@link #bytes}. */
  int index(long at) {
    return Math.toIntExact(at - base);
  }

  byte at(long at) throws IOException {
    need(at, 1);
    return bytes[index(at)];
  }

  /** Bytes from a position to the end of the file, but not more than a limit. */
  int available(long at, int limit) {
    return (int) Math.max(0, Math.min(limit, size - at));
  }

  /** Brings a range that lies within the file into memory. */
  void need(long at, int count) throws IOException {
    if (at >= base && at + count <= base + length) {
      return;
    }
    int next = (int) Math.min(Math.max(count, READ_BYTES), size - at);
    byte[] into = next <= bytes.length ? bytes : new byte[next];
    int kept = 0;
    if (at >= base && at < base + length) {
      kept = (int) (base + length - at);
      System.arraycopy(bytes, index(at), into, 0, kept);
    }
    // Should the read fail, nothing is taken for read.
    length = 0;
    file.read(at + kept, ByteBuffer.wrap(into, kept, next - kept), IoClass.RECOVERY);
    bytes = into;
    base = at;
    length = next;
  }
}

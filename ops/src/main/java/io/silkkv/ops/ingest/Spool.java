package io.silkkv.ops.ingest;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Bytes on disk that are written once, then read once. A burst of writeback would hold up the log
 * of a node on the same disk, and so would the deletion of a large file. So the bytes go past the
 * page cache, into small files that are deleted as they are read. Not thread-safe.
 */
final class Spool implements Closeable {
  private static final FileSystem FILES = new LocalFileSystem(new IoCounters());
  private static final int WINDOW_BYTES = 128 << 10;
  private static final int WINDOWS_PER_FILE = 16;

  private final Path directory;
  private final long number;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private @Nullable WritableFile out;
  private @Nullable ReadableFile in;
  private long filesWritten;
  private long filesRead;
  private long readOffset;

  /**
   * @param number differs from that of the other spools in the directory
   */
  Spool(Path directory, long number) {
    this.directory = directory;
    this.number = number;
  }

  void write(ByteBuffer bytes) throws IOException {
    int end = bytes.limit();
    while (bytes.position() < end) {
      if (out == null) {
        out = FILES.createUncached(file(filesWritten), IoClass.TRANSFER);
      }
      // A merge reads its spools at one pace; their files must not all end at once.
      long windows = filesWritten == 0 ? 1 + number % WINDOWS_PER_FILE : WINDOWS_PER_FILE;
      long freeBytes = windows * WINDOW_BYTES - out.size();
      out.write(bytes.limit((int) Math.min(end, bytes.position() + freeBytes)));
      if (out.size() == windows * WINDOW_BYTES) {
        finish();
      }
    }
  }

  /** Makes what was written readable. */
  void finish() throws IOException {
    if (out != null) {
      out.close();
      out = null;
      filesWritten++;
    }
  }

  /** Fills the start of an array. */
  void read(byte[] target, int length) throws IOException {
    for (int at = 0; at < length; ) {
      if (!window.hasRemaining()) {
        fill();
      }
      int count = Math.min(length - at, window.remaining());
      window.get(target, at, count);
      at += count;
    }
  }

  private void fill() throws IOException {
    if (in == null) {
      in = FILES.openUncached(file(filesRead));
      readOffset = 0;
    }
    int count = (int) Math.min(WINDOW_BYTES, in.size() - readOffset);
    if (window.capacity() < count) {
      window = ByteBuffer.allocate(count);
    }
    in.read(readOffset, window.clear().limit(count), IoClass.TRANSFER);
    window.flip();
    readOffset += count;
    if (readOffset == in.size()) {
      in.close();
      in = null;
      FILES.delete(file(filesRead++));
    }
  }

  private Path file(long index) {
    return directory.resolve(number + "." + index + ".run");
  }

  /** Unread files stay in the directory. */
  @Override
  public void close() throws IOException {
    if (in != null) {
      in.close();
    }
    finish();
  }
}

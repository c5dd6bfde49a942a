package io.silkkv.ops.load;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts bytes, and bounds what a parser may take for one record: a quote that is never closed
 * would make it hold the whole file. For one thread, but any thread may ask for the {@link #count}.
 */
final class MeteredStream extends ChunkStream {
  private final InputStream in;
  private final AtomicLong count = new AtomicLong();
  private long limit = Long.MAX_VALUE;

  /** More was read than {@link #allow} has granted. */
  static final class LimitException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  MeteredStream(InputStream in) {
    this.in = in;
  }

  long count() {
    return count.get();
  }

  /** Grants so many bytes from here on. */
  void allow(int bytes) {
    limit = count.get() + bytes;
  }

  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    int read = in.read(into, from, length);
    if (read > 0 && count.addAndGet(read) > limit) {
      throw new LimitException();
    }
    return read;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}

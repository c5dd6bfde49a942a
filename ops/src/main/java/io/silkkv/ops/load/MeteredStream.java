package io.silkkv.ops.load;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.commons.io.input.ProxyInputStream;

/**
 * Counts bytes, and bounds what a parser may take for one record: a quote that is never closed
 * would make it hold the whole file. For one thread, but any thread may ask for the {@link #count}.
 */
final class MeteredStream extends ProxyInputStream {
  private final AtomicLong count = new AtomicLong();
  private long limit = Long.MAX_VALUE;

  /** More was read than {@link #allow} has granted. */
  static final class LimitException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  MeteredStream(InputStream in) {
    super(in);
  }

  long count() {
    return count.get();
  }

  /** Grants so many bytes from here on. */
  void allow(int bytes) {
    limit = count.get() + bytes;
  }

  @Override
  protected void afterRead(int read) throws IOException {
    if (read > 0 && count.addAndGet(read) > limit) {
      throw new LimitException();
    }
  }

  /** Does not ask the source: for a named pipe, that may fail with "Illegal seek". */
  @Override
  public int available() {
    return 0;
  }
}

package io.silkkv.ops.backup.store;

import io.silkkv.router.Plural;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** A download that goes on where its connection broke or stalled. Not thread-safe. */
final class ResumingStream extends InputStream {
  /** The length of a download that only its connection can end. */
  static final long UNKNOWN_LENGTH = Long.MAX_VALUE;

  /** Opens the download again. */
  interface Source {
    InputStream from(long offset) throws IOException;
  }

  private final String name;
  private final long length;
  private final Source source;
  private final StoreRetries retries;

  /** Null after it has failed. */
  private @Nullable InputStream connection;

  private long offset;

  ResumingStream(
      String name, InputStream connection, long length, Source source, StoreRetries retries) {
    this.name = name;
    this.connection = connection;
    this.length = length;
    this.source = source;
    this.retries = retries;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int from, int count) throws IOException {
    if (count == 0) {
      return 0;
    }
    return offset < length ? retries.call(() -> readOnce(target, from, count)) : -1;
  }

  private int readOnce(byte[] target, int from, int count) throws IOException {
    if (connection == null) {
      connection = source.from(offset);
    }
    try {
      int read = connection.read(target, from, count);
      if (read < 0 && length != UNKNOWN_LENGTH) {
        throw new EOFException("the connection ended");
      }
      offset += Math.max(0, read);
      return read;
    } catch (IOException e) {
      var outage =
          new OutageException(
              "the download of "
                  + name
                  + " stopped after "
                  + Plural.of(offset, "byte")
                  + ": "
                  + e.getMessage(),
              e);
      try {
        close();
      } catch (IOException broken) {
        outage.addSuppressed(broken);
      }
      connection = null;
      throw outage;
    }
  }

  @Override
  public void close() throws IOException {
    if (connection != null) {
      connection.close();
    }
  }
}

package io.silkkv.ops.backup.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** A download of known length that goes on where its connection broke. Not thread-safe. */
final class ResumingStream extends InputStream {
  /** Connections in a row that may bring no byte. */
  private static final int ATTEMPTS = 4;

  /** Opens the download again. */
  interface Source {
    InputStream from(long offset) throws IOException;
  }

  private final long length;
  private final Source source;
  private InputStream connection;
  private long offset;

  ResumingStream(InputStream connection, long length, Source source) {
    this.connection = connection;
    this.length = length;
    this.source = source;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int from, int count) throws IOException {
    for (int attempt = 1; offset < length; attempt++) {
      try {
        int read = connection.read(target, from, count);
        if (read < 0) {
          throw new EOFException(
              "the connection ended after " + offset + " of " + length + " bytes");
        }
        offset += read;
        return read;
      } catch (IOException e) {
        if (attempt == ATTEMPTS) {
          throw new OutageException(String.valueOf(e.getMessage()), e);
        }
        connection.close();
        connection = source.from(offset);
      }
    }
    return count == 0 ? 0 : -1;
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}

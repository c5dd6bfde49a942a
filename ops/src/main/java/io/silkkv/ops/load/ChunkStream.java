package io.silkkv.ops.load;

import java.io.IOException;
import java.io.InputStream;

/**
 * A stream that is defined by its bulk read alone. Unlike a {@code FilterInputStream} it never asks
 * its source what is available: for a named pipe, Java 17 fails that with "Illegal seek".
 */
abstract class ChunkStream extends InputStream {
  @Override
  public abstract int read(byte[] into, int from, int length) throws IOException;

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }
}

package io.silkkv.ops.load;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Unpacks gzip data (RFC 1952) of any number of members. The JDK's stream takes damage in the
 * header of a later member for the end of the data. Here only zeros may follow the last member.
 */
final class Gunzip extends ChunkStream {
  private static final int MAGIC_AND_METHOD = 0x088B1F;
  private static final int HEADER_CRC = 2;
  private static final int EXTRA = 4;
  private static final int NAME = 8;
  private static final int COMMENT = 16;
  private static final int RESERVED = 0xE0;

  private final InputStream packed;
  private final ByteBuffer input = ByteBuffer.allocate(16 << 10).flip();
  private final Inflater inflater = new Inflater(true);
  private final CRC32 crc = new CRC32();
  private boolean inMember;

  Gunzip(InputStream packed) {
    this.packed = packed;
  }

  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    while (length > 0 && (inMember || beginMember())) {
      int count = inflate(into, from, length);
      if (count > 0) {
        crc.update(into, from, count);
        return count;
      }
      if (inflater.finished()) {
        require(number(4) == (int) crc.getValue() && number(4) == (int) inflater.getBytesWritten());
        inMember = false;
      } else {
        require(inflater.needsInput() && fill());
      }
    }
    return length == 0 ? 0 : -1;
  }

  private int inflate(byte[] into, int from, int length) throws IOException {
    try {
      inflater.setInput(input);
      return inflater.inflate(into, from, length);
    } catch (DataFormatException e) {
      throw damaged(e);
    }
  }

  /** False at the end of the data. */
  private boolean beginMember() throws IOException {
    if (!fill() || input.get(input.position()) == 0) {
      while (fill()) {
        require(input.get() == 0);
      }
      return false;
    }
    require(number(3) == MAGIC_AND_METHOD);
    int flags = number(1);
    require((flags & RESERVED) == 0);
    skipBytes(6);
    skipBytes((flags & EXTRA) == 0 ? 0 : number(2));
    for (int text : new int[] {NAME, COMMENT}) {
      boolean more = (flags & text) != 0;
      while (more) {
        more = number(1) != 0;
      }
    }
    skipBytes((flags & HEADER_CRC) == 0 ? 0 : 2);
    inflater.reset();
    crc.reset();
    inMember = true;
    return true;
  }

  private void skipBytes(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      int unused = number(1);
    }
  }

  /** Little-endian. */
  private int number(int bytes) throws IOException {
    int value = 0;
    for (int i = 0; i < bytes; i++) {
      require(fill());
      value |= Byte.toUnsignedInt(input.get()) << (8 * i);
    }
    return value;
  }

  /** Whether there is a next byte. */
  private boolean fill() throws IOException {
    if (!input.hasRemaining()) {
      input.clear().limit(Math.max(0, packed.read(input.array())));
    }
    return input.hasRemaining();
  }

  private static void require(boolean sound) throws IOException {
    if (!sound) {
      throw damaged(null);
    }
  }

  private static IOException damaged(@Nullable Exception cause) {
    return new IOException("its gzip data is damaged or cut off; copy or pack it again", cause);
  }

  @Override
  public void close() throws IOException {
    inflater.end();
    packed.close();
  }
}

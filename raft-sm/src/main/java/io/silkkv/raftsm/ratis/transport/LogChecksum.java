package io.silkkv.raftsm.ratis.transport;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.ratis.util.PureJavaCrc32C;

/**
 * The JDK's CRC32C in the place of Ratis' own. The values are the same, but the JDK uses the CPU's
 * instruction. It has only the methods with which Ratis writes an entry. For the log's thread.
 */
final class LogChecksum extends PureJavaCrc32C {
  private final CRC32C crc = new CRC32C();

  @Override
  public void reset() {
    // The inherited constructor calls this, before the field is set.
    if (crc != null) {
      crc.reset();
    }
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    crc.update(bytes, offset, length);
  }

  @Override
  public void update(ByteBuffer bytes) {
    crc.update(bytes);
  }

  @Override
  public long getValue() {
    return crc.getValue();
  }
}

package io.silkkv.raftsm.ratis.transport;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.PureJavaCrc32C;

/**
 * The JDK's CRC32C in the place of Ratis' own. The values are the same, but the JDK uses the CPU's
 * instruction. It has only the methods with which Ratis writes an entry. For the log's thread.
 */
public final class LogChecksum extends PureJavaCrc32C {
  private final CRC32C crc = new CRC32C();

  LogChecksum() {}

  /** Gives one to the open segment, unless that has it. Call it between two entries. */
  public static void install(RaftLog log) {
    Object segment = RatisMember.SEGMENT_OUTPUT.get(RatisMember.LOG_WORKER.get(log));
    if (segment != null && !(RatisMember.CHECKSUM.get(segment) instanceof LogChecksum)) {
      RatisMember.CHECKSUM.set(segment, new LogChecksum());
    }
  }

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

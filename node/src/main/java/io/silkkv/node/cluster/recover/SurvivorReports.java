package io.silkkv.node.cluster.recover;

import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.v1.Survivor;
import io.silkkv.v1.Survivors;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * What survivors on different machines tell each other. It holds bounds of shards, but no values.
 *
 * <pre>
 * reports = "silkkv-survivors 1\n"  crc32c:u32  silkkv.v1.Survivors
 * </pre>
 */
public final class SurvivorReports {
  /** No larger file is read. */
  public static final int MAX_BYTES = 64 << 20;

  private static final byte[] MAGIC = "silkkv-survivors 1\n".getBytes(StandardCharsets.US_ASCII);
  private static final int HEAD_BYTES = MAGIC.length + Integer.BYTES;

  private SurvivorReports() {}

  /** Equal reports give equal bytes. */
  public static byte[] encode(List<Survivor> survivors) {
    byte[] body = Survivors.newBuilder().addAllSurvivors(survivors).build().toByteArray();
    return ByteBuffer.allocate(HEAD_BYTES + body.length).put(head(body)).put(body).array();
  }

  /**
   * @param file for the message
   * @throws IllegalArgumentException when the bytes are no intact report of this release
   */
  public static List<Survivor> decode(Path file, byte[] bytes) {
    byte[] body = Arrays.copyOfRange(bytes, Math.min(HEAD_BYTES, bytes.length), bytes.length);
    String refusal =
        file + " is damaged, or was not written by 'silkkv recover --report' of this release";
    if (!Arrays.equals(head(body), 0, HEAD_BYTES, bytes, 0, bytes.length - body.length)) {
      throw new IllegalArgumentException(refusal);
    }
    try {
      return Survivors.parseFrom(body).getSurvivorsList();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(refusal, e);
    }
  }

  private static byte[] head(byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(body);
    return ByteBuffer.allocate(HEAD_BYTES).put(MAGIC).putInt((int) crc.getValue()).array();
  }
}

package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Random;
import org.apache.ratis.util.PureJavaCrc32C;
import org.junit.jupiter.api.Test;

class LogChecksumTest {
  /** Ratis writes from a direct buffer, and checks what it reads with its own code. */
  @Test
  void agreesWithRatisEntryAfterEntry() {
    Random random = new Random(1);
    var ours = new LogChecksum();
    for (int length : new int[] {0, 1, 7, 8, 9, 1_000, 300_000}) {
      byte[] entry = new byte[length];
      random.nextBytes(entry);
      var theirs = new PureJavaCrc32C();
      theirs.update(entry, 0, length);

      ours.reset();
      ours.update(ByteBuffer.allocateDirect(3 + length).position(3).put(entry).position(3));

      assertThat(ours.getValue()).as("%d bytes", length).isEqualTo(theirs.getValue());
    }
  }
}

package io.silkkv.ops.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpoolTest {
  private static final int BYTES = 6 << 20;

  @TempDir private Path dir;

  @ParameterizedTest
  @CsvSource({"0, 1001", "15, 131072", "7, 2500000"})
  void bytesComeBackAndTheirFilesGoAsTheyAreRead(int number, int piece) throws IOException {
    byte[] written = new byte[BYTES];
    new Random(number).nextBytes(written);
    ByteBuffer found = ByteBuffer.allocate(BYTES);
    try (Spool spool = new Spool(dir, number)) {
      for (int at = 0; at < BYTES; at += piece) {
        spool.write(ByteBuffer.wrap(written, at, Math.min(piece, BYTES - at)));
      }
      spool.finish();
      long files = files();
      byte[] target = new byte[piece];
      while (found.hasRemaining()) {
        if (found.position() > BYTES / 2) {
          assertThat(files()).isLessThan(files);
        }
        int length = Math.min(piece, found.remaining());
        spool.read(target, length);
        found.put(target, 0, length);
      }
      assertThat(dir).isEmptyDirectory();
    }
    assertThat(found.flip()).isEqualTo(ByteBuffer.wrap(written));
  }

  private long files() throws IOException {
    try (Stream<Path> files = Files.list(dir)) {
      return files.count();
    }
  }
}

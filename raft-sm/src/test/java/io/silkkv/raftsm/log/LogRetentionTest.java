package io.silkkv.raftsm.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogRetentionTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "small entries are preserved, 1, 35, 35, 35, 128, -1",
    "older ones go whoever lacks them, 1, 35, -1, 35, 10, 19",
    "large ones that all have go down to the spare bytes, 3072, 35, 35, 35, 128, 19",
    "a slow member's last entry stays, 3072, 35, 19, 35, 128, 9",
    "all stay for a silent member, 3072, 35, -1, 35, 128, -1",
    "unflushed ones stay, 3072, 18, 35, 35, 0, 9",
    "the last entry stays, 1, 29, 29, 29, 0, 19"
  })
  void purgesWholeSegments(
      String rule, int kib, long flushed, long committed, long last, long preserved, long expected)
      throws IOException {
    MemFileSystem files = new MemFileSystem();
    Path log = Path.of("/log");
    files.createDirectories(log);
    for (String name : List.of("log_0-9", "log_10-19", "log_20-29", "log_inprogress_30")) {
      try (WritableFile file = files.create(log.resolve(name), IoClass.LOG)) {
        file.write(ByteBuffer.allocate(kib << 10));
      }
    }

    assertThat(new LogRetention(flushed, committed, last, preserved).purgeIndex(files, log))
        .as(rule)
        .isEqualTo(expected);
  }
}

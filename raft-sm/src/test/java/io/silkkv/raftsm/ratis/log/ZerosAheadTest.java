package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test plays Ratis' log thread. */
class ZerosAheadTest {
  @TempDir Path directory;
  private Path segment;
  private ZerosAhead zeros;
  private int written;

  @BeforeEach
  void start() throws IOException {
    segment = Files.createFile(directory.resolve("log_inprogress_0"));
    zeros = new ZerosAhead(new LocalFileSystem(new IoCounters()), segment);
  }

  /** Whether the sync of an entry changes the file's length. */
  private boolean append(int bytes) throws IOException {
    long before = Files.size(segment);
    byte[] entry = new byte[bytes];
    Arrays.fill(entry, (byte) 1);
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(written);
      file.write(entry);
    }
    written += bytes;
    assertThat(zeros.synced()).isTrue();
    return Files.size(segment) != before;
  }

  @Test
  void smallEntriesMostlyOverwriteZeros() throws IOException {
    int extending = 0;
    for (int i = 0; i < 300; i++) {
      extending += append(1_000) ? 1 : 0;
    }

    assertThat(extending).isEqualTo(3);
    byte[] expected = new byte[(int) Files.size(segment)];
    Arrays.fill(expected, 0, written, (byte) 1);
    assertThat(segment).hasBinaryContent(expected);
  }

  @Test
  void largeEntriesAreWrittenOnce() throws IOException {
    for (int i = 0; i < 20; i++) {
      append(16 << 10);
      assertThat(segment).hasSize(written);
    }
  }

  @Test
  void aRolledSegmentIsLeftAlone() throws IOException {
    Files.write(segment, new byte[] {1});
    Path closed = Files.move(segment, directory.resolve("log_0-0"));

    assertThat(zeros.synced()).isFalse();

    assertThat(closed).hasSize(1);
    assertThat(segment).doesNotExist();
  }
}

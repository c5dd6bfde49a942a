package io.silkkv.ops.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.backup.store.DirectoryStore;
import io.silkkv.ops.base.CommandRuntime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupLockTest {
  private Instant now = Instant.ofEpochSecond(1_000_000);
  private long nanos;

  @ParameterizedTest
  @CsvSource({"60, 60, false", "-3600, 60, false", "-3600, 180, true", "180, 0, true"})
  void aLeaseLapsesByEitherClock(
      long wallSeconds, long seconds, boolean lapsed, @TempDir Path dir) {
    try (BackupLock lock =
        BackupLock.take(
            new DirectoryStore(dir),
            BackupLock.Kind.PRUNE,
            CommandRuntime.of(() -> now, () -> nanos))) {
      now = now.plusSeconds(wallSeconds);
      nanos += Duration.ofSeconds(seconds).toNanos();

      assertThat(lock.lapsed()).isEqualTo(lapsed);
    }
  }
}

package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.log.KeptLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogRetentionTest {
  private static final Duration TIME = Duration.ofMinutes(10);

  private final MemFileSystem files = new MemFileSystem();
  private long space = Long.MAX_VALUE;
  private long nanos;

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
    LogBudget none = new LogBudget(preserved, KeptLog.NONE, 1 << 30, () -> space, () -> nanos);

    assertThat(log("/log", kib, none).purgeIndex(flushed, last, Map.of("a", committed)))
        .as(rule)
        .isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "what a member lacks stays, 15, 35, 2, 2, 20, 9",
    "and the entry before it, 19, 35, 2, 2, 20, 9",
    "all stays for one that was never heard of, -1, 35, 3, 3, 30, -1",
    "nothing stays once all have it, 35, 35, 9, 9, 99, 29",
    "nothing stays beyond the bytes, 5, 35, 2, 9, 99, 29",
    "nor beyond the free disk, 5, 35, 9, 2, 99, 29",
    "nor beyond the heap, 5, 35, 9, 9, 29, 29",
    "a hopeless member does not cost another its log, 5, 25, 2, 9, 99, 19"
  })
  void keepsLogForLaggingMembers(
      String rule, long a, long b, long kib, long spaceKib, long entries, long expected)
      throws IOException {
    space = spaceKib << 10;

    assertThat(log("/log", 1, budget(kib, entries)).purgeIndex(35, 35, Map.of("a", a, "b", b)))
        .as(rule)
        .isEqualTo(expected);
  }

  @Test
  void theTimeCountsFromTheLastProgress() throws IOException {
    LogRetention log = log("/log", 1, budget(9, 99));
    assertThat(purgeIndex(log, 11)).isEqualTo(9);
    nanos += TIME.toNanos();
    assertThat(purgeIndex(log, 12)).isEqualTo(9);
    nanos += TIME.toNanos() - 1;
    assertThat(purgeIndex(log, 12)).isEqualTo(9);
    nanos++;
    assertThat(purgeIndex(log, 12)).isEqualTo(29);
  }

  @Test
  void nothingStaysForAMemberThatNeedsACheckpointAnyway() throws IOException {
    LogRetention log = log("/log", 1, budget(9, 99));
    files.delete(Path.of("/log/log_0-9"));

    assertThat(purgeIndex(log, 5)).isEqualTo(29);
  }

  @Test
  void theLargestLogOfANodeGivesWay() throws IOException {
    LogBudget budget = budget(8, 99);
    LogRetention large = log("/large", 2, budget);
    LogRetention small = log("/small", 1, budget);

    assertThat(purgeIndex(large, 5)).isEqualTo(-1);
    assertThat(purgeIndex(small, 5)).isEqualTo(-1);
    assertThat(purgeIndex(large, 5)).isEqualTo(29);
  }

  @Test
  void aGroupThatCaughtUpOrLeftFreesItsPart() throws IOException {
    LogBudget budget = budget(3, 99);
    LogRetention first = log("/first", 1, budget);
    assertThat(purgeIndex(first, 5)).isEqualTo(-1);
    assertThat(purgeIndex(first, 35)).isEqualTo(29);
    assertThat(purgeIndex(log("/second", 1, budget), 5)).isEqualTo(-1);
    nanos += TIME.toNanos();
    assertThat(purgeIndex(log("/third", 1, budget), 5)).isEqualTo(-1);
  }

  private static long purgeIndex(LogRetention log, long committed) throws IOException {
    return log.purgeIndex(35, 35, Map.of("a", committed));
  }

  private LogBudget budget(long kib, long entries) {
    long heap = entries * LogBudget.HEAP_BYTES_PER_ENTRY * LogBudget.PART_OF_HEAP;
    return new LogBudget(0, new KeptLog(TIME, kib << 10), heap, () -> space, () -> nanos);
  }

  private LogRetention log(String directory, int segmentKib, LogBudget budget) throws IOException {
    Path log = Path.of(directory);
    files.createDirectories(log);
    for (String name : List.of("log_0-9", "log_10-19", "log_20-29", "log_inprogress_30")) {
      try (WritableFile file = files.create(log.resolve(name), IoClass.LOG)) {
        file.write(ByteBuffer.allocate(segmentKib << 10));
      }
    }
    return new LogRetention(files, log, budget);
  }
}

package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.node.boot.NodeOptions;
import io.silkkv.node.platform.config.Configs;
import io.silkkv.raftsm.options.RaftSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code raft.keep-log-*} make of a flushed log, all of which a stopped follower lacks. */
class KeptLogSettingsTest {
  private static final int SEGMENTS = 20;
  private static final long LAST = 10 * SEGMENTS - 1;

  private long now;

  @ParameterizedTest
  @CsvSource({
    "raft.keep-log-millis=auto, 14, 200",
    "raft.keep-log-millis=auto, 16, 130",
    "raft.keep-log-millis=1h, 16, 200",
    "raft.keep-log-millis=5m, 6, 130",
    "raft.keep-log-bytes=20KiB, 0, 200",
    "raft.keep-log-bytes=19KiB, 0, 130",
    "raft.keep-log-entries=50, 0, 50"
  })
  void theEntriesThatAreLeftAfterSomeMinutes(String setting, int minutes, long entries)
      throws IOException {
    RaftSettings raft = NodeOptions.raft(Configs.with(setting));
    LogRetention log =
        log(
            new LogBudget(
                raft.preservedEntries(), raft.keptLog(), 1 << 30, () -> 1 << 30, () -> now));
    Map<String, Long> committed = Map.of("leader", LAST, "stopped", 0L);
    long _ = log.purgeIndex(LAST, LAST, committed);

    now += TimeUnit.MINUTES.toNanos(minutes);

    assertThat(LAST - log.purgeIndex(LAST, LAST, committed)).isEqualTo(entries);
  }

  /** Each segment has ten entries and 1 KiB. */
  private static LogRetention log(LogBudget budget) throws IOException {
    MemFileSystem files = new MemFileSystem();
    Path directory = Path.of("/log");
    files.createDirectories(directory);
    for (int first = 0; first < LAST; first += 10) {
      Path segment = directory.resolve("log_" + first + "-" + (first + 9));
      try (WritableFile file = files.create(segment, IoClass.LOG)) {
        file.write(ByteBuffer.allocate(1 << 10));
      }
    }
    return new LogRetention(files, directory, budget);
  }
}

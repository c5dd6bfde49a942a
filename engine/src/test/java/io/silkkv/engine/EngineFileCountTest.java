package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.VirtualShards.Shard;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.Seeded;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The number of files follows the data, not the flushes. Sizes are a 32nd of the defaults. */
class EngineFileCountTest {
  private static final int SCALE = 32;
  private static final int INLINE = 400;
  private static final int BLOB = 1000;
  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder()
          .set(
              EngineOption.TARGET_FILE_BYTES,
              EngineOptions.DEFAULTS.get(EngineOption.TARGET_FILE_BYTES) / SCALE)
          .set(
              EngineOption.LEVEL_BASE_BYTES,
              EngineOptions.DEFAULTS.get(EngineOption.LEVEL_BASE_BYTES) / SCALE)
          .set(EngineOption.BLOB_MIN_BYTES, 500)
          .build();

  enum Keys {
    ASCENDING,
    DESCENDING,
    SERIES,
    SERIES_IN_TURNS;

    int number(int index, int flush) {
      return switch (this) {
        case ASCENDING -> index;
        case DESCENDING -> 1_000_000 - index;
        case SERIES -> index % 5 * 1_000_000 + index;
        case SERIES_IN_TURNS -> flush % 5 * 1_000_000 + index;
      };
    }
  }

  @RegisterExtension final Seeded seeded = new Seeded();

  private VirtualShards node;

  @BeforeEach
  void open() {
    node = new VirtualShards(OPTIONS, seeded.random());
  }

  @AfterEach
  void close() {
    node.close();
  }

  /**
   * 2 GiB in 256 shards may take 2,500 files. Each shard has three files of metadata, and the logs
   * need up to 190, so six remain for 8 MiB of data. The size of a flush depends on the node. Runs
   * that overlap may be more until the shard is quiet.
   */
  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOB})
  void aShardOfEightMebibytesNeedsSixFilesAtMost(int valueBytes) {
    for (Keys keys : List.of(Keys.ASCENDING, Keys.DESCENDING, Keys.SERIES)) {
      for (int flushes : new int[] {3, 11, 15, 31}) {
        Shard shard = node.add();
        node.pauseDeeperJobs();
        int perFlush = (8 << 20) / SCALE / flushes / valueBytes;

        assertThat(fill(shard, keys, flushes, perFlush, valueBytes))
            .as("%s in %s flushes", keys, flushes)
            .isLessThanOrEqualTo(keys == Keys.SERIES ? OPTIONS.urgentL0Runs() : 6);
        node.resumeDeeperJobs();
        node.pass(20);
        assertThat(shard.files()).isLessThanOrEqualTo(6);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ASCENDING, 400, 4",
    "ASCENDING, 1000, 4.5",
    "DESCENDING, 400, 4",
    "DESCENDING, 1000, 4.5",
    "SERIES, 1000, 5",
    "SERIES_IN_TURNS, 400, 12",
    "SERIES_IN_TURNS, 1000, 5"
  })
  void aGrowingShardKeepsFewFilesAtABoundedCost(Keys keys, int valueBytes, double amplification) {
    node.pauseDeeperJobs();
    Shard shard = node.add();

    long most = fill(shard, keys, 100, 16_000 / valueBytes, valueBytes);

    assertThat(most).isLessThan(16);
    assertThat(shard.stats().writeAmplification()).isLessThan(amplification);
  }

  @ParameterizedTest
  @CsvSource({"ASCENDING", "DESCENDING"})
  void smallTablesAreMergedOnEveryLevel(Keys keys) {
    node.set("level-base-bytes", "256KiB");
    Shard shard = node.add();

    assertThat(fill(shard, keys, 100, 40, INLINE)).isLessThan(16);
    assertThat(shard.stats().baseLevel()).isLessThan(6);
  }

  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOB})
  void largeFlushesAreNotRewritten(int valueBytes) {
    node.set("compression", "none,none,none");
    Shard shard = node.add();

    assertThat(fill(shard, Keys.ASCENDING, 8, 400_000 / valueBytes, valueBytes)).isLessThan(12);
    node.pass(30);

    assertThat(shard.stats().writeAmplification()).isLessThan(1.1);
  }

  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOB})
  void aTrickleThatAgeFlushesLeavesFewFiles(int valueBytes) {
    node.set("flush-age-seconds", "20");
    List<Shard> shards = Stream.generate(node::add).limit(3).toList();
    for (int i = 0; i < 60; i++) {
      for (Shard shard : shards) {
        shard.put(i, valueBytes);
        assertThat(shard.files()).isLessThanOrEqualTo(7);
      }
      node.pass(21);
    }
  }

  @ParameterizedTest
  @CsvSource({"400, true", "400, false", "1000, true", "1000, false"})
  void aQueueKeepsItsSize(int valueBytes, boolean byRange) {
    Shard shard = node.add();
    int length = 200;
    for (int i = 0; i < 10 * length; i++) {
      shard.put(length + i, valueBytes);
      if (!byRange) {
        shard.delete(i);
      } else if (i % 20 == 19) {
        shard.delete(0, i + 1);
      }
      if (i % 20 == 19) {
        shard.flush();
        assertThat(shard.files()).isLessThanOrEqualTo(8);
        assertThat(shard.diskBytes()).isLessThan(2L * length * valueBytes);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOB})
  void smallFilesThatAreThereAlreadyAreMergedWithoutAWrite(int valueBytes) {
    node.set("target-file-bytes", "1KiB");
    Shard shard = node.add();
    assertThat(fill(shard, Keys.ASCENDING, 300, 2, valueBytes)).isGreaterThanOrEqualTo(300);
    long before = shard.stats().compactedBytes();

    node.set("target-file-bytes", "32MiB");
    node.pass(10);

    assertThat(shard.files()).isLessThanOrEqualTo(8);
    assertThat(shard.stats().compactedBytes() - before).isLessThan(3 * shard.diskBytes());
  }

  /** Returns the most files that the shard had after a flush. */
  private static long fill(Shard shard, Keys keys, int flushes, int perFlush, int valueBytes) {
    long most = 0;
    for (int flush = 0; flush < flushes; flush++) {
      for (int i = 0; i < perFlush; i++) {
        shard.put(keys.number(flush * perFlush + i, flush), valueBytes);
      }
      shard.flush();
      most = Math.max(most, shard.files());
    }
    return most;
  }
}

package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.tools.EngineInspector;
import io.silkkv.engine.version.FileNames;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.StoredState;
import io.silkkv.engine.version.TableMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables are compressed as their place in the tree asks for. */
final class EngineCompressionTest {
  private static final String VALUE = "compressible ".repeat(8);

  /** Ascending keys never overlap, so nothing but compression makes a merge rewrite them. */
  private static long[] bytesByLevel(TierCompression compression) {
    EngineOptions options =
        EngineFixture.TINY.toBuilder().set(EngineOption.COMPRESSION, compression).build();
    try (EngineFixture engine = new EngineFixture(new MemFileSystem(), options)) {
      for (int i = 0; i < 2000; i++) {
        engine.put("key" + (100_000 + i), VALUE + i);
        if (engine.engine.wantsRotation()) {
          engine.rotate("");
        }
      }
      engine.rotate("");
      assertThat(engine.get("key100000")).isEqualTo(VALUE + 0);
      assertThat(engine.get("key101999")).isEqualTo(VALUE + 1999);
      return engine.engine.stats().levels().stream().mapToLong(EngineStats.Level::bytes).toArray();
    }
  }

  private static long sum(long[] bytes) {
    return java.util.Arrays.stream(bytes).sum();
  }

  @Test
  void theLastLevelIsCompressedAlsoWhenNothingIsMerged() {
    long raw = sum(bytesByLevel(TierCompression.all(Compression.NONE)));
    long last =
        sum(
            bytesByLevel(
                new TierCompression(Compression.NONE, Compression.NONE, Compression.ZSTD)));

    assertThat(raw).isGreaterThan(2000L * VALUE.length());
    assertThat(last).isLessThan(raw * 2 / 3);
  }

  /** Each place in the tree has a compression of its own, which the other two do not affect. */
  @ParameterizedTest
  @CsvSource({"NONE, LZ4, ZSTD", "LZ4, ZSTD, NONE", "ZSTD, NONE, LZ4"})
  void eachTierIsWrittenWithItsOwnCompression(
      Compression upper, Compression middle, Compression last) throws IOException {
    EngineOptions options =
        EngineFixture.TINY.toBuilder()
            .set(EngineOption.COMPRESSION, new TierCompression(upper, middle, last))
            .set(EngineOption.LEVEL_BASE_BYTES, 1 << 10)
            .build();
    MemFileSystem files = new MemFileSystem();
    try (EngineFixture engine = new EngineFixture(files, options)) {
      for (int i = 0; i < 2000; i++) {
        engine.put("key" + (i * 769 % 2000), VALUE + i);
        if (engine.engine.wantsRotation()) {
          engine.rotate("");
        }
      }
      while (engine.engine.stats().levels().get(0).files() == 0) {
        engine.put("key0", VALUE);
        engine.rotate("");
      }

      assertThat(engine.engine.stats().baseLevel()).isLessThan(Levels.LAST - 1);
      assertCompression(files, 0, upper);
      assertCompression(files, Levels.LAST - 1, middle);
      assertCompression(files, Levels.LAST, last);
    }
  }

  private static void assertCompression(MemFileSystem files, int level, Compression expected)
      throws IOException {
    Levels levels = StoredState.read(files, EngineFixture.DIRECTORY).levels();
    assertThat(levels.tables(level)).isNotEmpty();
    for (TableMetadata table : levels.tables(level)) {
      List<String> lines = new ArrayList<>();
      Path file = EngineFixture.DIRECTORY.resolve(FileNames.table(table.number()));
      new EngineInspector(files).dumpTable(file, 0, lines::add);
      assertThat(lines).as("level %d", level).contains("compression       " + expected);
    }
  }

  @Test
  void spaceAmplificationComparesTheDiskWithTheDeepestLevel() {
    EngineStats stats =
        new EngineStats(
            List.of(level(0, 100, 150), level(1, 0, 0), level(2, 700, 1000)),
            0,
            0,
            0,
            0,
            0,
            200,
            1,
            0,
            0,
            0,
            0,
            List.of(),
            EngineStats.Reads.NONE,
            EngineStats.Blobs.NONE,
            EngineStats.WriteRate.UNLIMITED);
    assertThat(stats.spaceAmplification()).isEqualTo(1.0);
    EngineStats empty =
        new EngineStats(
            List.of(),
            0,
            0,
            0,
            0,
            0,
            0,
            1,
            0,
            0,
            0,
            0,
            List.of(),
            EngineStats.Reads.NONE,
            EngineStats.Blobs.NONE,
            EngineStats.WriteRate.UNLIMITED);
    assertThat(empty.spaceAmplification()).isNaN();
  }

  private static EngineStats.Level level(int level, long bytes, long rawBytes) {
    return new EngineStats.Level(level, 1, bytes, 0, 10, 0, rawBytes, EngineStats.Written.NONE);
  }

  @Test
  void flushesAreCompressedWhenTheUpperTierSaysSo() {
    EngineOptions.Builder options = EngineFixture.TINY.toBuilder();
    long[] flushed = new long[2];
    for (int i = 0; i < 2; i++) {
      options.set(
          EngineOption.COMPRESSION,
          TierCompression.all(i == 0 ? Compression.NONE : Compression.LZ4));
      try (EngineFixture engine = new EngineFixture(new MemFileSystem(), options.build())) {
        for (int key = 0; key < 50; key++) {
          engine.put("key" + key, VALUE);
        }
        engine.rotate("");
        flushed[i] = engine.engine.stats().levels().get(0).bytes();
      }
    }

    assertThat(flushed[1]).isPositive().isLessThan(flushed[0] / 2);
  }
}

package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.tools.EngineInspector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An open engine follows each option that may change at run time. */
class EngineReconfigureTest {
  private final FileSystem files = new MemFileSystem();
  private final EngineFixture fixture =
      new EngineFixture(
          files,
          EngineFixture.TINY.toBuilder()
              .set(EngineOption.L0_COMPACTION_TRIGGER, 6)
              .set(EngineOption.L0_STOP_WRITES, 20)
              .set(EngineOption.LEVEL_BASE_BYTES, 1 << 30)
              .build(),
          BackgroundJobs.manual(),
          1);

  @AfterEach
  void close() {
    fixture.close();
  }

  private void change(String... namesAndValues) {
    for (int i = 0; i < namesAndValues.length; i += 2) {
      fixture.settings.change(Map.of(namesAndValues[i], namesAndValues[i + 1]));
    }
  }

  @Test
  void memtableBytes() {
    fixture.put("a", "x".repeat(3000));
    assertThat(fixture.engine.wantsRotation()).isFalse();

    change("memtable-bytes", "1KiB");
    flush();
    fixture.put("b", "x".repeat(3000));

    assertThat(fixture.engine.wantsRotation()).isTrue();
  }

  @Test
  void maxWaitingMemtables() {
    fixture.put("a", "x");
    fixture.rotate("");
    assertThat(fixture.engine.acceptsWrites()).isTrue();

    change("max-waiting-memtables", "1");

    assertThat(fixture.engine.acceptsWrites()).isFalse();
  }

  @Test
  void blockBytesRestartIntervalAndBloomBitsPerKey() throws IOException {
    long before = flushedBytes();
    change("block-bytes", "16KiB");
    long largeBlocks = flushedBytes();
    change("restart-interval", "1");
    long wholeKeys = flushedBytes();
    change("bloom-bits-per-key", "0");
    long noFilter = flushedBytes();

    assertThat(largeBlocks).isLessThan(before);
    assertThat(wholeKeys).isGreaterThan(largeBlocks);
    assertThat(noFilter).isLessThan(wholeKeys - 100);
  }

  @Test
  void bloomBitsPerKeyLast() throws IOException {
    long before = compactedBytes();
    change("bloom-bits-per-key-last", "0");

    assertThat(compactedBytes()).isLessThan(before - 100);
  }

  @Test
  void prefixes() throws IOException {
    flushedBytes();
    assertThat(dumpOfNewest()).contains("prefixes          PrefixRule[kind=NONE, parameter=0]");

    change("prefixes", "length:3");
    flushedBytes();

    assertThat(dumpOfNewest()).contains("prefixes          PrefixRule[kind=LENGTH, parameter=3]");
  }

  @Test
  void compressionAndDictionaryBytes() throws IOException {
    change("target-file-bytes", "1MiB", "block-bytes", "1KiB");
    long before = compactedBytes();
    assertThat(dumpOfNewest()).contains("compression       NONE");

    change("compression", "none,lz4,zstd");
    long compressed = compactedBytes();
    assertThat(dumpOfNewest()).contains("compression       ZSTD");
    change("dictionary-bytes", "1KiB");
    long withDictionary = compactedBytes();

    assertThat(compressed).isLessThan(before);
    assertThat(withDictionary).isNotEqualTo(compressed);
  }

  @Test
  void targetFileBytes() {
    writeAndCompactAll();
    writeAndCompactAll();
    int before = level(6).files();
    change("target-file-bytes", "1MiB");
    writeAndCompactAll();

    assertThat(before).isGreaterThan(1);
    assertThat(level(6).files()).isEqualTo(1);
  }

  @Test
  void l0CompactionTriggerAndL0StopWrites() {
    for (int i = 0; i < 3; i++) {
      fixture.put("key", "value" + i);
      flush();
    }
    assertThat(level(0).files()).isEqualTo(3);

    change("l0-compaction-trigger", "2", "l0-stop-writes", "3");
    assertThat(fixture.engine.acceptsWrites()).isFalse();
    look();

    assertThat(level(0).files()).isZero();
    assertThat(fixture.engine.acceptsWrites()).isTrue();
  }

  @Test
  void levelBaseBytesMultiplierAndExceptions() {
    writeAndCompactAll();
    assertThat(fixture.engine.stats().baseLevel()).isEqualTo(6);
    change("level-base-bytes", "4KiB");
    int base = fixture.engine.stats().baseLevel();
    assertThat(base).isLessThan(6);
    change("level-multiplier", "100");
    assertThat(fixture.engine.stats().baseLevel()).isGreaterThanOrEqualTo(base);
    long target = level(5).targetBytes();
    change("level-multipliers", "0,0,0,0,2");
    assertThat(level(5).targetBytes()).isGreaterThan(target);
    change("level-base-bytes", "1GiB");
    assertThat(fixture.engine.stats().baseLevel()).isEqualTo(6);
  }

  @Test
  void levelMultiplier() {
    writeAndCompactAll();
    change("level-base-bytes", "1KiB", "level-multiplier", "100");
    assertThat(fixture.engine.stats().baseLevel()).isEqualTo(5);

    change("level-multiplier", "2");

    assertThat(fixture.engine.stats().baseLevel()).isLessThan(4);
    assertThat(level(5).targetBytes()).isEqualTo(level(6).bytes() / 2);
  }

  @Test
  void tombstonePercent() {
    writeAndCompactAll();
    for (int i = 0; i < 15; i += 3) {
      fixture.delete(key(i));
      fixture.put(key(i + 1), "new");
      fixture.put(key(i + 2), "new");
    }
    flush();
    assertThat(level(0).deletions()).isEqualTo(5);

    change("tombstone-percent", "20");
    fixture.put("other", "new");
    flush();

    assertThat(level(0).deletions()).isZero();
  }

  @Test
  void fileTtlSeconds() {
    writeAndCompactAll();
    fixture.put(key(2), "new");
    flush();
    look();
    assertThat(level(0).files()).isEqualTo(1);

    change("file-ttl-seconds", "3");
    look();

    assertThat(level(0).files()).isZero();
  }

  @Test
  void scrubPeriodSeconds() {
    change("scrub-period-seconds", "0");
    writeAndCompactAll();
    look();
    assertThat(fixture.engine.stats().scrubbedBytes()).isZero();

    change("scrub-period-seconds", "1");
    look();

    assertThat(fixture.engine.stats().scrubbedBytes()).isPositive();
  }

  @Test
  void flushAgeSeconds() {
    fixture.put("a", "x");
    look();
    int before = fixture.told.flushesWanted;
    change("flush-age-seconds", "1");
    look();

    assertThat(before).isZero();
    assertThat(fixture.told.flushesWanted).isPositive();
  }

  @Test
  void deleteBytesPerSecond() {
    change("delete-bytes-per-second", "1");
    for (int i = 0; i < 4; i++) {
      writeAndCompactAll();
    }
    assertThat(fixture.engine.stats().obsoleteBytes()).isPositive();

    change("delete-bytes-per-second", "0");
    look();

    assertThat(fixture.engine.stats().obsoleteBytes()).isZero();
  }

  @Test
  void manifestRollBytes() throws IOException {
    change("manifest-roll-bytes", "1MiB");
    List<String> before = manifests();
    for (int i = 0; i < 20; i++) {
      fixture.put("a", "x" + i);
      flush();
    }
    assertThat(manifests()).isEqualTo(before);

    change("manifest-roll-bytes", "1KiB", "delete-bytes-per-second", "0");
    for (int i = 0; i < 20; i++) {
      fixture.put("a", "x" + i);
      flush();
    }

    assertThat(manifests()).doesNotContainAnyElementsOf(before);
  }

  private List<String> manifests() throws IOException {
    return files.list(EngineFixture.DIRECTORY).stream()
        .filter(name -> name.startsWith("MANIFEST"))
        .toList();
  }

  private void flush() {
    fixture.rotate("");
    fixture.jobs.runAll();
  }

  /** Time passes, and what is due is done. */
  private void look() {
    fixture.pass(11);
    fixture.resources.ticker().tick();
    fixture.jobs.runAll();
  }

  private static String key(int i) {
    return String.format(Locale.ROOT, "a common beginning %04d", i);
  }

  private void write() {
    for (int i = 0; i < 300; i++) {
      fixture.put(key(i), "a value that is like the others " + i + " times " + i % 7);
    }
  }

  /** Bytes of a flush of always the same data. */
  private long flushedBytes() throws IOException {
    long before = fixture.engine.stats().flushedBytes();
    write();
    flush();
    return fixture.engine.stats().flushedBytes() - before;
  }

  private void writeAndCompactAll() {
    write();
    flush();
    fixture.settings.change(Map.of("l0-compaction-trigger", "1"));
    look();
    fixture.settings.change(Map.of("l0-compaction-trigger", "6"));
  }

  /** Bytes of the last level with always the same data. */
  private long compactedBytes() {
    fixture.write(new WriteBatch().deleteRange(Slice.utf8("a"), Slice.utf8("b")));
    writeAndCompactAll();
    return level(6).bytes();
  }

  private EngineStats.Level level(int level) {
    return fixture.engine.stats().levels().get(level);
  }

  private List<String> dumpOfNewest() throws IOException {
    Path newest =
        files.list(EngineFixture.DIRECTORY).stream()
            .filter(name -> name.endsWith(".sst"))
            .sorted()
            .reduce((one, other) -> other)
            .map(EngineFixture.DIRECTORY::resolve)
            .orElseThrow();
    List<String> lines = new ArrayList<>();
    new EngineInspector(files).dumpTable(newest, 0, lines::add);
    return lines;
  }
}

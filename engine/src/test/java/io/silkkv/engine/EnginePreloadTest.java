package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is in the block cache before a reader asks for it, and what that costs. */
class EnginePreloadTest {
  private static final int KEYS = 8_000;
  private static final long LARGE_CACHE = 8 << 20;

  /** Tables with hundreds of partitions. */
  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 6 << 20)
          .set(EngineOption.BLOCK_BYTES, 256)
          .build();

  private final MemFileSystem disk = new MemFileSystem();
  private final List<IoClass> reads = new ArrayList<>();
  private EngineFixture fixture = open(OPTIONS, LARGE_CACHE);

  @AfterEach
  void close() {
    fixture.close();
  }

  private EngineFixture open(EngineOptions options, long cacheBytes) {
    return new EngineFixture(new RecordingFiles(), options, BackgroundJobs.manual(), 1, cacheBytes);
  }

  private void restart(EngineOptions options, long cacheBytes) {
    fixture.close();
    reads.clear();
    fixture = open(options, cacheBytes);
  }

  private static Slice key(int number) {
    return Slice.utf8("key" + (100_000 + number));
  }

  private static Slice value(int number) {
    return Slice.utf8(("value " + number).repeat(12));
  }

  private static List<Slice> every(int step) {
    return IntStream.range(0, KEYS / step).mapToObj(i -> key(i * step)).toList();
  }

  private void fill() {
    WriteBatch batch = new WriteBatch();
    IntStream.range(0, KEYS).forEach(i -> batch.put(key(i), value(i)));
    fixture.write(batch);
    fixture.rotate("");
    fixture.jobs.runAll();
  }

  private void assertAGetReadsOnlyItsData() {
    reads.clear();
    List<Slice> keys = every(100);
    keys.forEach(key -> assertThat(fixture.engine.get(key)).isNotNull());
    assertThat(reads).hasSameSizeAs(keys);
  }

  private boolean isCached(Slice key) {
    return fixture.engine.probe(key) instanceof Probe.Found;
  }

  private Path table() throws IOException {
    return disk.list(EngineFixture.DIRECTORY).stream()
        .filter(name -> name.endsWith(".sst"))
        .map(EngineFixture.DIRECTORY::resolve)
        .findAny()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2 << 10})
  void flushesAndCompactionsKeepTheirIndexesWithoutARead(int dictionaryBytes) {
    restart(
        OPTIONS.toBuilder()
            .set(EngineOption.L0_COMPACTION_TRIGGER, 2)
            .set(EngineOption.COMPRESSION, TierCompression.all(Compression.ZSTD))
            .set(EngineOption.DICTIONARY_BYTES, dictionaryBytes)
            .build(),
        LARGE_CACHE);
    fill();
    assertThat(reads).doesNotContain(IoClass.WARM);
    assertAGetReadsOnlyItsData();

    fill();
    assertThat(fixture.engine.stats().levels().get(0).files()).isZero();
    assertThat(reads).doesNotContain(IoClass.WARM);
    assertAGetReadsOnlyItsData();
  }

  @Test
  void aStartLeavesTheIndexesToOneLargeReadInTheBackground() {
    fill();
    restart(OPTIONS, LARGE_CACHE);
    assertThat(reads).containsOnly(IoClass.RECOVERY);
    assertThat(fixture.cache.metaBytes()).isZero();

    reads.clear();
    fixture.jobs.runAll();

    assertThat(reads).containsExactly(IoClass.WARM);
    assertThat(fixture.cache.hits() + fixture.cache.misses()).isZero();
    assertAGetReadsOnlyItsData();
  }

  @Test
  void anIngestedTableGetsItsIndexesToo() {
    NavigableMap<Slice, Slice> table = new TreeMap<>();
    IntStream.range(0, KEYS).forEach(i -> table.put(key(i), value(i)));
    fixture.apply(new EngineModel.Entry(new WriteBatch(), table, new LogPosition(1, 1, 1)));
    fixture.jobs.runAll();

    assertAGetReadsOnlyItsData();
  }

  @Test
  void theChildOfASplitReadsNoIndexThatItsParentHas() {
    fill();
    Path child = Path.of("/data/shards/3");
    var _ = fixture.engine.checkpoint(child);

    try (StorageEngine second = LsmEngine.open(child, OPTIONS, fixture.resources, fixture.told)) {
      fixture.jobs.runAll();
      assertThat(second.get(key(0))).isNotNull();
    }
    assertThat(reads).doesNotContain(IoClass.WARM);
  }

  @Test
  void aSmallCacheEndsTheLoadingAndNoCacheReadsNothing() {
    fill();
    restart(OPTIONS, 64 << 10);
    fixture.jobs.runAll();
    assertThat(fixture.cache.metaBytes()).isBetween(1L, (64L << 10) * 3 / 4);

    restart(OPTIONS, 0);
    fixture.jobs.runAll();
    fixture.engine.warm(every(100));
    fixture.jobs.runAll();
    assertThat(reads).doesNotContain(IoClass.WARM);
  }

  @Test
  void aDamagedIndexFailsOnlyTheGetsThatNeedIt() throws IOException {
    fill();
    Path table = table();
    disk.corrupt(table, disk.size(table) - (40 << 10), 0x40);

    restart(OPTIONS, LARGE_CACHE);
    fixture.jobs.runAll();

    assertThat(fixture.told.failures).isEmpty();
    assertThat(fixture.engine.get(key(0))).isNotNull();
    assertThat(fixture.engine.get(key(KEYS - 1))).isNotNull();
    assertThatThrownBy(() -> every(1).forEach(fixture.engine::get))
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("checksum");
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 4096})
  void warmedKeysAreAnsweredFromMemoryAndCountAsNoReads(int blobBytes) {
    restart(OPTIONS.toBuilder().set(EngineOption.BLOB_MIN_BYTES, blobBytes).build(), LARGE_CACHE);
    fill();
    List<Slice> hot = every(100);
    var counted = fixture.engine.stats().reads();
    reads.clear();

    fixture.engine.warm(hot);
    assertThat(reads).isEmpty();
    fixture.jobs.runAll();

    assertThat(reads).containsOnly(IoClass.WARM);
    assertThat(fixture.engine.stats().reads()).isEqualTo(counted);
    assertThat(fixture.cache.hits() + fixture.cache.misses()).isZero();
    assertThat(hot).allMatch(this::isCached);
  }

  @Test
  void keysThatAreLateOrReplacedOrInAMemtableAreNotRead() {
    fill();
    reads.clear();

    fixture.engine.warm(List.of(key(0)));
    fixture.pass(1);
    fixture.jobs.runAll();
    fixture.engine.warm(List.of(key(1_000)));
    fixture.write(new WriteBatch().put(key(2_000), value(0)));
    fixture.engine.warm(List.of(key(2_000)));
    fixture.jobs.runAll();

    assertThat(reads).isEmpty();
  }

  @Test
  void neitherWarmingNorNewIndexesPushOutWhatReadersComeBackTo() {
    fill();
    restart(OPTIONS, 512 << 10);
    List<Slice> hot = every(200);
    for (int round = 0; round < 3; round++) {
      hot.forEach(fixture.engine::get);
    }

    fixture.jobs.runAll();
    for (int round = 0; round < 2; round++) {
      fixture.engine.warm(every(3));
      fixture.jobs.runAll();
    }
    WriteBatch others = new WriteBatch();
    IntStream.range(KEYS, 3 * KEYS).forEach(i -> others.put(key(i), value(i)));
    fixture.write(others);
    fixture.rotate("");
    fixture.jobs.runOne(JobPool.FLUSH);

    assertThat(reads).filteredOn(why -> why == IoClass.WARM).hasSizeGreaterThan(KEYS / 3);
    assertThat(hot).allMatch(this::isCached);
  }

  @Test
  void damageInAHotBlockIsReportedAndEndsTheWarming() throws IOException {
    fill();
    disk.corrupt(table(), 3, 0x40);

    for (int round = 0; round < 2; round++) {
      fixture.engine.warm(List.of(key(0), key(KEYS - 1)));
      fixture.jobs.runAll();
    }

    assertThat(fixture.told.damages).hasSize(1);
    assertThat(fixture.told.failures).isEmpty();
    assertThat(reads).containsOnlyOnce(IoClass.WARM);
  }

  private final class RecordingFiles extends ForwardingFileSystem {
    RecordingFiles() {
      super(disk);
    }

    @Override
    public ReadableFile openUncached(Path file) throws IOException {
      return new ForwardingReadableFile(super.openUncached(file)) {
        @Override
        public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
          reads.add(why);
          super.read(offset, target, why);
        }
      };
    }
  }
}

package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.tools.EngineInspector;
import io.silkkv.engine.version.BlobFileUsage;
import io.silkkv.engine.version.FileNames;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.StoredState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What large values cost: bytes written, space and files. The models check what they hold. */
class EngineBlobsTest {
  private static final int VALUE_BYTES = 4 << 10;
  private static final int KEYS = 1000;
  private static final long LIVE_BYTES = (long) KEYS * VALUE_BYTES;
  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, LIVE_BYTES / 16)
          .set(EngineOption.TARGET_FILE_BYTES, LIVE_BYTES / 32)
          .set(EngineOption.LEVEL_BASE_BYTES, LIVE_BYTES / 4)
          .set(EngineOption.BLOCK_BYTES, 256)
          .set(EngineOption.DELETE_BYTES_PER_SECOND, 0)
          .set(EngineOption.COMPRESSION, TierCompression.all(Compression.NONE))
          .build();

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem files = new MemFileSystem();
  private final EngineFixture fixture =
      new EngineFixture(files, OPTIONS, BackgroundJobs.manual(), 1, 0);
  private final Map<String, String> model = new TreeMap<>();
  private List<JobPool> pools = List.of(JobPool.values());
  private int puts;
  private long mostDiskBytes;

  @AfterEach
  void close() {
    assertThat(fixture.told.failures).isEmpty();
    fixture.close();
  }

  @Test
  void compactionsMoveReferencesAndNotValues() {
    fill();

    assertThat(stats().compactions()).isPositive();
    assertThat(stats().compactedBytes()).isLessThan(LIVE_BYTES / 10);
    assertThat(stats().blobs().bytes()).isBetween(LIVE_BYTES, LIVE_BYTES * 21 / 20);
    assertThat(stats().spaceAmplification()).isBetween(1.0, 1.1);
    assertHoldsModel();
  }

  @Test
  void overwritesKeepSpaceAndRewritesBounded() {
    fill();
    overwrite(6 * KEYS);

    // Tolerated garbage makes 1.47, and a flush and the batch being collected come on top.
    assertThat(mostDiskBytes).isLessThan(LIVE_BYTES * 17 / 10);
    assertThat(stats().writeAmplification()).isLessThan(2.3);
    assertHoldsModel();
  }

  @Test
  void spaceStaysBoundedWhileDeeperJobsArePaused() {
    pools = List.of(JobPool.FLUSH, JobPool.L0, JobPool.BACKLOG, JobPool.CLEANUP);
    fill();
    overwrite(8 * KEYS);

    assertThat(mostDiskBytes).isBetween(2 * LIVE_BYTES, LIVE_BYTES * 27 / 10);
    assertThat(stats().debtBytes()).isGreaterThan(LIVE_BYTES / 2);
    assertHoldsModel();
  }

  @Test
  void anIdleEngineKeepsATenthOfGarbageAtMost() {
    fill();
    for (int i = 0; i < KEYS; i += 4) {
      fixture.delete(key(i));
      model.remove(key(i));
    }
    idle(60);

    assertThat(diskBytes()).isLessThan(LIVE_BYTES * 3 / 4 * 115 / 100);
    assertHoldsModel();
  }

  @Test
  void theHalfThatASplitGivesAwayIsFreed() {
    fill();
    Slice middle = Slice.utf8(key(KEYS / 2));
    assertThat(fixture.engine.bytesIn(Slice.EMPTY, middle))
        .isBetween(LIVE_BYTES * 4 / 10, LIVE_BYTES * 6 / 10);
    assertThat(fixture.engine.keysBySize(Slice.EMPTY, Slice.utf8("z"), 15).get(7).toUtf8())
        .isBetween(key(KEYS * 4 / 10), key(KEYS * 6 / 10));

    fixture.write(new WriteBatch().deleteRange(middle, Slice.utf8("z")));
    model.keySet().removeIf(key -> key.compareTo(middle.toUtf8()) >= 0);
    idle(60);

    assertThat(diskBytes()).isLessThan(LIVE_BYTES * 6 / 10);
    assertHoldsModel();
  }

  @Test
  void manySmallFlushesLeaveFewFiles() {
    fixture.settings.change(Map.of("target-file-bytes", "32MiB"));
    for (int i = 0; i < 200; i++) {
      for (int part = 0; part < 3; part++) {
        put(part * KEYS + i);
      }
      flush();
      assertThat(stats().blobs().files()).isLessThan(20);
    }
    assertHoldsModel();
  }

  @Test
  void movedValuesKeepVersionAndTtl() {
    Slice key = Slice.utf8(key(KEYS / 2) + "+");
    Slice value = Slice.utf8("v".repeat(VALUE_BYTES));
    fixture.write(new WriteBatch().add(new WriteBatch.Put(key, value, 500)));
    fill();
    List<Long> first = List.copyOf(blobs().keySet());
    overwrite(4 * KEYS);

    assertThat(blobs()).doesNotContainKey(first.get(0));
    assertThat(fixture.engine.get(key)).isEqualTo(new VersionedValue(value, 1, 500));
    fixture.write(new WriteBatch().at(501));
    assertThat(fixture.engine.get(key)).isNull();
  }

  @Test
  void compactionsSeparateValuesThatWereWrittenWithoutBlobFiles() {
    String usual = Long.toString(fixture.settings.now().get(EngineOption.BLOB_MIN_BYTES));
    fixture.settings.change(Map.of("blob-min-bytes", "0"));
    fill();
    assertThat(stats().blobs()).isEqualTo(EngineStats.Blobs.NONE);

    fixture.settings.change(Map.of("blob-min-bytes", usual));
    overwrite(KEYS / 2);
    idle(60);

    assertThat(stats().blobs().bytes()).isGreaterThan(LIVE_BYTES * 3 / 4);
    assertHoldsModel();
  }

  @Test
  void damageIsFoundByReadsScrubAndVerifyAndStopsNothingElse() throws IOException {
    fixture.settings.change(Map.of("scrub-period-seconds", "10"));
    fill();
    long number = blobs().keySet().iterator().next();
    Path file = EngineFixture.DIRECTORY.resolve(FileNames.table(number));
    files.corrupt(file, 100, 1);

    assertThat(new EngineInspector(files).verify(EngineFixture.DIRECTORY, progress -> {}))
        .extracting(EngineInspector.Problem::file)
        .containsExactly(FileNames.table(number));
    List<String> unreadable = model.keySet().stream().filter(this::isUnreadable).toList();
    assertThat(unreadable).hasSize(1);
    idle(60);
    assertThat(fixture.told.damages)
        .extracting(CorruptionException::file)
        .containsExactly(file.toString());

    overwrite(4 * KEYS);
    assertThat(diskBytes()).isLessThan(LIVE_BYTES * 17 / 10);
  }

  @Test
  void aMissingBlobFileIsDamage() throws IOException {
    fill();
    String name = FileNames.table(blobs().keySet().iterator().next());
    files.delete(EngineFixture.DIRECTORY.resolve(name));

    assertThatThrownBy(fixture::reopen)
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining(name);
  }

  private boolean isUnreadable(String key) {
    try {
      assertThat(fixture.get(key)).isEqualTo(model.get(key));
      return false;
    } catch (CorruptionException e) {
      return true;
    }
  }

  private static String key(int number) {
    return String.format(Locale.ROOT, "%06d", number);
  }

  private void fill() {
    for (int i = 0; i < KEYS; i++) {
      put(i * 7919 % KEYS);
    }
    flush();
  }

  private void overwrite(int count) {
    for (int i = 0; i < count; i++) {
      put(seeded.random().nextInt(KEYS));
    }
    flush();
  }

  private void put(int number) {
    String value = String.format(Locale.ROOT, "%08d", puts++).repeat(VALUE_BYTES / 8);
    model.put(key(number), value);
    fixture.put(key(number), value);
    if (fixture.engine.wantsRotation()) {
      flush();
    }
  }

  private void flush() {
    var _ = fixture.rotate("");
    while (pools.stream().anyMatch(fixture.jobs::runOne)) {
      mostDiskBytes = Math.max(mostDiskBytes, diskBytes());
    }
  }

  private void idle(int seconds) {
    for (int i = 0; i < seconds; i++) {
      fixture.pass(1);
      fixture.resources.ticker().tick();
      fixture.jobs.runAll();
      if (fixture.engine.wantsRotation()) {
        flush();
      }
    }
  }

  private EngineStats stats() {
    return fixture.engine.stats();
  }

  private long diskBytes() {
    return stats().levels().stream().mapToLong(EngineStats.Level::bytes).sum();
  }

  private Map<Long, BlobFileUsage> blobs() {
    try {
      return LiveBlobFiles.of(StoredState.read(files, EngineFixture.DIRECTORY).levels()).files();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Also that no file is left over, and that a start finds the same. */
  private void assertHoldsModel() {
    int tables = stats().levels().stream().mapToInt(EngineStats.Level::files).sum();
    try {
      assertThat(files.list(EngineFixture.DIRECTORY)).hasSize(2 + tables + stats().blobs().files());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    fixture.reopen();
    model.forEach((key, value) -> assertThat(fixture.get(key)).isEqualTo(value));
  }
}

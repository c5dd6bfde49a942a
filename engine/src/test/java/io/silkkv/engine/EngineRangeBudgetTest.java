package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.Waiting;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.StoredState;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.volume.VolumeSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Range deletes that cover next to nothing, so that only their heap makes a compaction due. */
class EngineRangeBudgetTest {
  private static final long BUDGET = 256 << 10;
  private static final int LONG_PREFIX = 16 << 10;

  /** The data of a shard takes two levels, and the upper one can hold many tombstones. */
  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.COMPRESSION, TierCompression.all(Compression.NONE))
          .set(EngineOption.TARGET_FILE_BYTES, 64 << 10)
          .set(EngineOption.LEVEL_BASE_BYTES, 256 << 10)
          .build();

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem files = new MemFileSystem();
  private final EngineFixture node = new EngineFixture(files, OPTIONS, BackgroundJobs.manual(), 1);
  private final List<Shard> shards = new ArrayList<>();

  /** Without deeper jobs, which the I/O scheduler pauses in a peak. */
  private List<JobPool> pools =
      List.of(JobPool.FLUSH, JobPool.L0, JobPool.BACKLOG, JobPool.CLEANUP);

  EngineRangeBudgetTest() {
    budget(BUDGET);
  }

  @AfterEach
  void close() {
    for (Shard shard : shards) {
      shard.assertHoldsItsKeys();
      shard.engine.close();
    }
    assertThat(used()).isZero();
    assertThat(node.told.failures).isEmpty();
    node.close();
  }

  private void budget(long bytes) {
    node.resources.sizeForHeap(8 * bytes);
    assertThat(node.resources.rangeTombstoneBudgetBytes()).isEqualTo(bytes);
  }

  private long used() {
    return node.resources.rangeTombstoneBytes();
  }

  private void passSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      node.resources.ticker().tick();
      work();
    }
  }

  private void work() {
    do {
      shards.stream().filter(shard -> shard.engine.wantsRotation()).forEach(Shard::rotate);
    } while (pools.stream().anyMatch(node.jobs::runOne));
  }

  @ParameterizedTest
  @ValueSource(ints = {40, LONG_PREFIX})
  void endlessDeletesAreCompactedAwayAndNeverRefused(int prefixBytes) {
    Shard shard = new Shard().filled();
    for (int second = 0; second < 30; second++) {
      shard.deleteUntil(used() + BUDGET / 5, prefixBytes);
      assertThat(shard.engine.acceptsRangeDeletes()).isTrue();
      passSeconds(1);
    }
    assertThat(used()).isLessThanOrEqualTo(BUDGET / 4);
  }

  @Test
  void fewTombstonesCauseNoRewrite() {
    Shard shard = new Shard().filled();
    long compacted = shard.engine.stats().compactedBytes();
    shard.deleteUntil(BUDGET / 5, 40);
    shard.flush();
    passSeconds(3);
    assertThat(shard.engine.stats().compactedBytes()).isEqualTo(compacted);
  }

  @Test
  void onlyRangeDeletesAreRefusedWhileCompactionsAreBehind() {
    Shard shard = new Shard().filled();
    shard.deleteUntil(BUDGET, 40);
    assertThat(shard.engine.acceptsRangeDeletes()).isFalse();
    assertThat(shard.engine.acceptsWrites()).isTrue();

    shard.rotate();
    assertThat(node.jobs.runOne(JobPool.FLUSH)).isTrue();
    assertThat(shard.engine.acceptsRangeDeletes()).as("a flush frees no heap").isFalse();

    passSeconds(1);
    assertThat(shard.engine.acceptsRangeDeletes()).isTrue();
  }

  @Test
  void viewDelaysThePurgeOfItsOwnShardOnly() {
    Shard scanned = new Shard().filled();
    Shard other = new Shard();
    int keys = scanned.keys.size();
    try (ReadView view = scanned.engine.view()) {
      scanned.deleteUntil(BUDGET, 40);
      passSeconds(3);
      assertThat(scanned.engine.acceptsRangeDeletes()).isFalse();
      assertThat(keysOf(view)).hasSize(keys);
      for (int second = 0; second < 20; second++) {
        assertThat(other.engine.acceptsRangeDeletes()).isTrue();
        other.deleteUntil(used() + BUDGET / 20, 40);
        passSeconds(1);
      }
    }
    passSeconds(30);
    assertThat(used()).isLessThanOrEqualTo(BUDGET / 4);
  }

  @Test
  void steadyWritesUnderOverlappingViewsDoNotStarveThePurge() {
    Shard shard = new Shard().filled();
    ReadView view = shard.engine.view();
    shard.deleteUntil(BUDGET, 40);
    for (int second = 0; second < 12; second++) {
      ReadView next = shard.engine.view();
      shard.put();
      shard.flush();
      view.close();
      view = next;
      passSeconds(1);
    }
    assertThat(used()).isLessThanOrEqualTo(BUDGET / 4);
    view.close();
  }

  @Test
  void budgetIsSharedByManyShards() {
    for (int i = 0; i < 100; i++) {
      new Shard().put();
    }
    for (int second = 0; second < 20; second++) {
      for (Shard shard : shards) {
        assertThat(shard.engine.acceptsRangeDeletes()).isTrue();
        shard.deleteUntil(used() + BUDGET / 500, 40);
      }
      passSeconds(1);
      assertThat(used()).isLessThan(BUDGET / 2);
    }
  }

  @Test
  void engineThatOpensWithFarTooManyWorksThemOff() {
    Shard shard = new Shard().filled();
    budget(1L << 40);
    ReadView keepsThem = shard.engine.view();
    shard.deleteUntil(10 * BUDGET, 1000);
    shard.flush();
    keepsThem.close();
    shard.engine.close();
    budget(BUDGET);
    shard.open();
    assertThat(shard.engine.acceptsRangeDeletes()).isFalse();

    work();
    assertThat(used()).isLessThanOrEqualTo(BUDGET / 4);
  }

  @Test
  void copiesOfASplitCountAndArePurged() {
    Shard parent = new Shard().filled();
    parent.deleteUntil(BUDGET / 5, 40);
    parent.flush();
    for (int i = 0; i < 5; i++) {
      var _ = parent.engine.checkpoint(nextDirectory());
      new Shard().keys.addAll(parent.keys);
    }
    assertThat(parent.engine.acceptsRangeDeletes()).isFalse();
    // An engine learns at a tick that it has become one of the largest.
    passSeconds(30);
    assertThat(used()).isLessThanOrEqualTo(BUDGET / 4);
  }

  @Test
  void compactionSpreadsManyTombstonesOverSeveralTables() throws IOException {
    budget(1L << 40);
    Shard shard = new Shard();
    ReadView keepsThem = shard.engine.view();
    for (int flush = 0; flush < 8; flush++) {
      for (int i = 0; i < 15; i++) {
        shard.put();
      }
      shard.deleteUntil(used() + (1 << 20), LONG_PREFIX);
      shard.flush();
    }

    // A file holds both keys of each range, so twice the heap.
    Levels levels = StoredState.read(files, shard.directory).levels();
    assertThat(
            levels.byLevel().stream().skip(1).flatMap(List::stream).map(TableMetadata::fileBytes))
        .hasSizeGreaterThan(3)
        .allMatch(bytes -> bytes < 2.2 * (1 << 20));
    keepsThem.close();
  }

  @Test
  void fullDiskDelaysThePurgeButNoCommittedWrite() {
    Shard shard = new Shard().filled();
    shard.deleteUntil(2 * BUDGET, 40);
    shard.rotate();
    assertThat(node.jobs.runOne(JobPool.FLUSH)).isTrue();
    AtomicLong free = new AtomicLong();
    node.resources.keepWithin(() -> new VolumeSpace(1 << 30, free.get(), 1 << 20, false));
    passSeconds(2);
    assertThat(shard.engine.acceptsRangeDeletes()).isFalse();
    shard.deleteUntil(used() + BUDGET / 4, 40);

    free.set(1 << 29);
    passSeconds(2);
    assertThat(used()).isLessThanOrEqualTo(BUDGET / 4);
  }

  /** A follower cannot refuse. */
  @Test
  void farBeyondTheBudgetAWriteOfRangesWaitsForThePurge() throws InterruptedException {
    // With a middle level, the purge takes more than one job.
    node.settings.change(Map.of("space-overhead-percent", "0"));
    Shard shard = new Shard().filled();
    shard.deleteUntil(2 * BUDGET, 40);
    shard.rotate();
    assertThat(node.jobs.runOne(JobPool.FLUSH)).isTrue();
    // A run that was queued before the flush may find nothing to do.
    while (shard.engine.stats().levels().get(0).files() > 0) {
      assertThat(node.jobs.runOne(JobPool.L0)).isTrue();
    }
    shard.put();

    Thread applier = new Thread(() -> shard.delete(40));
    applier.start();
    Waiting.until(() -> applier.getState() == Thread.State.TIMED_WAITING || !applier.isAlive());
    assertThat(applier.isAlive()).as("the write waits").isTrue();
    while (node.jobs.runOne(JobPool.L0)) {
      // Each job asks for the next.
    }
    applier.join();
    assertThat(used()).isLessThan(BUDGET / 2);
  }

  private Path nextDirectory() {
    return Path.of("/data/" + shards.size());
  }

  private static List<String> keysOf(ReadView view) {
    List<String> keys = new ArrayList<>();
    try (Cursor cursor = view.cursor(null, null)) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        keys.add(cursor.key().toUtf8());
      }
    }
    return keys;
  }

  private final class Shard {
    private final NavigableSet<String> keys = new TreeSet<>();
    private final Path directory = nextDirectory();
    private StorageEngine engine;

    Shard() {
      open();
      shards.add(this);
    }

    void open() {
      engine = LsmEngine.open(directory, node.settings::now, node.resources, node.told);
    }

    Shard filled() {
      List<JobPool> before = pools;
      pools = List.of(JobPool.values());
      for (int flush = 0; flush < 8; flush++) {
        for (int i = 0; i < 100; i++) {
          put();
        }
        flush();
      }
      pools = before;
      return this;
    }

    private String randomPrefix(int bytes) {
      return Integer.toString(seeded.random().nextInt(100_000_000, 999_999_999))
          + "x".repeat(bytes - 10);
    }

    void put() {
      String key = randomPrefix(20) + "/cart";
      keys.add(key);
      write(new WriteBatch().put(Slice.utf8(key), Slice.wrap(new byte[1000])));
    }

    /** One in twenty deletes a key. */
    void delete(int prefixBytes) {
      String prefix = randomPrefix(prefixBytes);
      String key = seeded.random().nextInt(20) == 0 ? keys.ceiling(prefix) : null;
      if (key != null) {
        keys.remove(key);
        prefix = key.substring(0, key.indexOf('/'));
      }
      write(new WriteBatch().deleteRange(Slice.utf8(prefix + "/"), Slice.utf8(prefix + "0")));
    }

    /** Ends with a put, since a table of nothing but tombstones is compacted anyway. */
    void deleteUntil(long usedBytes, int prefixBytes) {
      while (used() < usedBytes) {
        delete(prefixBytes);
      }
      put();
    }

    private void write(WriteBatch batch) {
      LogPosition last = engine.applied();
      engine.write(batch, new LogPosition(1, last.index() + 1, last.sequence() + 1));
    }

    void rotate() {
      var _ = engine.rotate(new byte[0]);
    }

    void flush() {
      rotate();
      work();
    }

    void assertHoldsItsKeys() {
      try (ReadView view = engine.view()) {
        assertThat(keysOf(view)).isEqualTo(List.copyOf(keys));
      }
    }
  }
}

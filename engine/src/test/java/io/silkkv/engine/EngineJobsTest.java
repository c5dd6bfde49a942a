package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineModel.Entry;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.tools.EngineInspector;
import io.silkkv.engine.tools.EngineInspector.Problem;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compactions that several threads work on, and those that end before all is merged. */
class EngineJobsTest {
  private static final EngineOptions OPTIONS =
      EngineFixture.TINY.toBuilder()
          .set(EngineOption.MAX_L0_JOBS, 3)
          .set(EngineOption.MAX_SUB_JOBS, 4)
          .set(EngineOption.LEVEL_BASE_BYTES, 16 << 10)
          .build();
  private static final int KEYS = 1500;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final EngineModel model = new EngineModel();
  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(new MemFileSystem());

  private Consumer<EngineFixture> writes = this::writeBatches;

  private EngineFixture open() {
    return new EngineFixture(files, OPTIONS, BackgroundJobs.manual(), seeded.seed());
  }

  private void write(EngineFixture fixture) {
    writes.accept(fixture);
  }

  /** Writes and a narrow ingested table wait for their flush. Few writes fall into such a table. */
  private void writeAroundAnIngest(EngineFixture fixture) {
    RandomGenerator random = seeded.random();
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < 40; i++) {
      Slice key = Slice.utf8(random.nextInt(KEYS) + (random.nextInt(10) == 0 ? "/5" : ""));
      if (random.nextInt(4) == 0) {
        batch.delete(key);
      } else {
        batch.put(key, Slice.wrap(new byte[random.nextInt(100)]));
      }
    }
    NavigableMap<Slice, Slice> table = new TreeMap<>();
    int block = random.nextInt(KEYS);
    for (int i = random.nextInt(10); i < 10; i++) {
      table.put(Slice.utf8(block + "/" + i), Slice.wrap(new byte[random.nextInt(400)]));
    }
    fixture.apply(model.appendIngest(batch, table, 0));
  }

  /** A memtable of random writes, range deletions among them, is waiting for its flush. */
  private void writeBatches(EngineFixture fixture) {
    for (int i = 0; i < 40; i++) {
      Entry entry = model.append(EngineModel.randomBatch(seeded.random(), KEYS));
      fixture.engine.write(entry.batch(), entry.position());
    }
    fixture.rotate("");
  }

  /** Without range deletions, which could leave too little for several outputs. */
  private void fillLevelZero(EngineFixture fixture) {
    for (int i = 0; i < OPTIONS.l0CompactionTrigger() + 3; i++) {
      WriteBatch batch = new WriteBatch();
      for (int key = 0; key < 100; key++) {
        batch.put(Slice.utf8("key" + (100 + key)), Slice.wrap(new byte[100]));
      }
      fixture.apply(model.append(batch));
      fixture.rotate("");
      fixture.jobs.runOne(JobPool.FLUSH);
    }
  }

  private void assertAsModel(EngineFixture fixture) {
    try (ReadView view = fixture.engine.view()) {
      EngineModel.assertShows(view, model.state());
    }
  }

  private static int files(EngineFixture fixture, int level) {
    return fixture.engine.stats().levels().get(level).files();
  }

  @Test
  void largeJobOfLevelZeroIsMergedByAsManyThreadsAsAreFreeAndEndsInOneEdit() {
    try (EngineFixture fixture = open()) {
      fillLevelZero(fixture);
      int before = files(fixture, 0);
      AtomicInteger nested = new AtomicInteger();
      AtomicInteger created = new AtomicInteger();
      AtomicInteger createdByOthers = new AtomicInteger();
      AtomicInteger mostGone = new AtomicInteger();
      files.failWhen(call -> {
        if (call.operation() == Operation.CREATE && call.path().toString().endsWith(".sst")) {
          created.incrementAndGet();
          // As if other threads of the pool came while this one is at work.
          if (nested.getAndIncrement() == 0) {
            while (fixture.jobs.runOne(JobPool.L0)) {
              mostGone.set(Math.max(mostGone.get(), before - files(fixture, 0)));
            }
            createdByOthers.set(created.get() - 1);
          }
        }
        return false;
      });
      assertThat(fixture.jobs.runOne(JobPool.L0)).isTrue();
      files.heal();
      assertThat(fixture.told.failures).isEmpty();
      assertThat(createdByOthers.get()).as("three ranges of four").isGreaterThanOrEqualTo(3);
      assertThat(mostGone.get()).as("nothing is visible before the end").isZero();
      assertThat(files(fixture, 0)).isLessThan(before);
      assertThat(fixture.engine.stats().compactions()).as("one job").isEqualTo(1);
      assertAsModel(fixture);
      fixture.jobs.runAll();
      assertAsModel(fixture);
    }
  }

  @Test
  void failureOfOnePartLeavesTheTreeAsItWas() {
    try (EngineFixture fixture = open()) {
      fillLevelZero(fixture);
      files.failAt(Operation.CREATE, 3);
      while (fixture.jobs.runOne(JobPool.L0)) {
        // Until it has failed.
      }
      assertThat(fixture.told.failures).isEmpty();
      fixture.jobs.runAll();
      assertThat(fixture.told.failures).hasSize(1);
      assertAsModel(fixture);
    }
  }

  /** Wherever it happens, no reader sees it, no start loses anything, and no work is lost. */
  @Test
  void jobThatGivesUpKeepsTheTablesThatItHasFinished() throws IOException {
    giveUpInManyPlaces(open());
  }

  @Test
  void jobThatGivesUpKeepsTheIngestedTablesThatItHasPassed() throws IOException {
    writes = this::writeAroundAnIngest;
    EngineOptions options =
        OPTIONS.toBuilder()
            .set(EngineOption.COMPRESSION, TierCompression.all(Compression.ZSTD))
            .set(EngineOption.LEVEL_BASE_BYTES, 4 << 10)
            .build();
    giveUpInManyPlaces(new EngineFixture(files, options, BackgroundJobs.manual(), seeded.seed()));
  }

  /** The runs that came since would make it begin at the first key again. */
  @Test
  void longMergeThatGaveUpGoesOnBehindWhatItHasFinished() {
    EngineOptions tiered =
        TieredLoad.OPTIONS.toBuilder()
            .set(EngineOption.TARGET_FILE_BYTES, 4 << 10)
            .set(EngineOption.BLOB_MIN_BYTES, 0)
            .build();
    try (var fixture = new EngineFixture(files, tiered, BackgroundJobs.manual(), seeded.seed())) {
      TieredLoad load = new TieredLoad(400, key -> Slice.utf8("key" + (1000 + key)));
      Consumer<WriteBatch> flush =
          batch -> {
            fixture.apply(model.append(batch));
            fixture.rotate("");
            fixture.jobs.runOne(JobPool.FLUSH);
          };
      flush.accept(load.fill(seeded.random()));
      fixture.settings.change(Map.of("l0-compaction-trigger", "1"));
      fixture.jobs.runAll();
      fixture.settings.change(Map.of("l0-compaction-trigger", "0"));
      flush.accept(load.fill(seeded.random()));
      for (int i = 0; i < 3; i++) {
        flush.accept(load.change(seeded.random()));
      }
      long before = fixture.engine.stats().compactedBytes();

      AtomicInteger tables = new AtomicInteger();
      files.failWhen(call -> {
        boolean begins =
            call.operation() == Operation.CREATE && call.path().toString().endsWith(".sst");
        if (begins && tables.incrementAndGet() == 6) {
          // For a moment, the same runs are due for an urgent job.
          fixture.settings.change(Map.of("l0-compaction-trigger", "1"));
          fixture.jobs.runOne(JobPool.L0);
          fixture.settings.change(Map.of("l0-compaction-trigger", "0"));
        }
        return false;
      });
      fixture.jobs.runOne(JobPool.DEEP);
      files.heal();
      assertThat(fixture.engine.stats().compactedBytes()).isGreaterThan(before);
      assertThat(files(fixture, 0)).isPositive();
      flush.accept(load.fill(seeded.random()));
      reopen(fixture);
      fixture.jobs.runAll();

      assertAsModel(fixture);
      long last = fixture.engine.stats().levels().get(6).bytes();
      assertThat(files(fixture, 0)).isBetween(1, 3);
      assertThat(fixture.engine.stats().compactedBytes()).isLessThan(last * 7 / 10);
    }
  }

  private void giveUpInManyPlaces(EngineFixture fixture) throws IOException {
    long kept = 0;
    try (fixture) {
      // Few jobs are long enough, so some seeds need more rounds to find one.
      for (int round = 0; round < 60 || (kept == 0 && round < 600); round++) {
        fillUntilDeepWorkIsDue(fixture);
        ReadView view = fixture.engine.view();
        var then = model.state();
        long before = fixture.engine.stats().compactedBytes();
        if (interrupt(fixture, 2 + round % 4)) {
          kept += fixture.engine.stats().compactedBytes() - before;
        }
        assertAsModel(fixture);
        EngineModel.assertShows(view, then);
        view.close();
        if (round % 5 == 0) {
          reopen(fixture);
        }
      }
      assertThat(kept).as("seldom is nothing finished").isPositive();
      fixture.jobs.runAll();
      assertAsModel(fixture);
      EngineStats stats = fixture.engine.stats();
      assertThat(stats.debtBytes()).isZero();
      assertThat(stats.obsoleteBytes()).isZero();
      long tables =
          files.list(EngineFixture.DIRECTORY).stream().filter(n -> n.endsWith(".sst")).count();
      assertThat(tables)
          .isEqualTo(stats.levels().stream().mapToInt(EngineStats.Level::files).sum());
    }
    List<Problem> problems =
        new EngineInspector(files).verify(EngineFixture.DIRECTORY, progress -> {});
    assertThat(problems).isEmpty();
  }

  /** Obsolete files were kept for as long as any job went on that was older than they. */
  @Test
  void longJobKeepsNoFileButItsOwn() {
    try (EngineFixture fixture = open()) {
      AtomicLong pinned = new AtomicLong();
      AtomicLong replaced = new AtomicLong();
      // Not every round lets a merge of level 0 run beside the deep job.
      for (int round = 0; round < (replaced.get() > 0 ? 20 : 200); round++) {
        fillUntilDeepWorkIsDue(fixture);
        AtomicInteger tables = new AtomicInteger();
        files.failWhen(call -> {
          boolean begins =
              call.operation() == Operation.CREATE && call.path().toString().endsWith(".sst");
          if (begins && tables.incrementAndGet() == 1) {
            long before = fixture.engine.stats().compactions();
            for (int i = 0; i < 3 * OPTIONS.l0CompactionTrigger(); i++) {
              write(fixture);
              while (fixture.jobs.runOne(JobPool.FLUSH) || fixture.jobs.runOne(JobPool.L0)) {
                // While the deep job is in the middle.
              }
            }
            while (fixture.jobs.runOne(JobPool.CLEANUP)) {
              // All that nobody needs.
            }
            replaced.addAndGet(fixture.engine.stats().compactions() - before);
            pinned.set(Math.max(pinned.get(), fixture.engine.stats().obsoleteBytes()));
          }
          return false;
        });
        fixture.jobs.runOne(JobPool.DEEP);
        files.heal();
      }
      assertThat(replaced.get()).as("jobs beside it").isPositive();
      assertThat(pinned.get()).as("its inputs stay in the tree until it ends").isZero();
      fixture.jobs.runAll();
      assertAsModel(fixture);
    }
  }

  private void fillUntilDeepWorkIsDue(EngineFixture fixture) {
    do {
      write(fixture);
      while (fixture.jobs.runOne(JobPool.FLUSH) || fixture.jobs.runOne(JobPool.L0)) {
        // All but the deeper levels.
      }
    } while (fixture.engine.stats().debtBytes() == 0);
  }

  /** A deeper job begins its nth table when level 0 becomes due. False when it had fewer. */
  private boolean interrupt(EngineFixture fixture, int nth) {
    AtomicInteger tables = new AtomicInteger();
    files.failWhen(call -> {
      boolean begins =
          call.operation() == Operation.CREATE && call.path().toString().endsWith(".sst");
      if (begins && tables.incrementAndGet() == nth) {
        for (int i = 0; i < OPTIONS.l0CompactionTrigger(); i++) {
          write(fixture);
          fixture.jobs.runOne(JobPool.FLUSH);
        }
        fixture.jobs.runOne(JobPool.L0);
      }
      return false;
    });
    fixture.jobs.runOne(JobPool.DEEP);
    files.heal();
    return tables.get() >= nth;
  }

  private void reopen(EngineFixture fixture) {
    fixture.reopen();
    for (Entry entry : model.after(fixture.engine.flushed().index())) {
      fixture.apply(entry);
    }
    assertAsModel(fixture);
  }
}

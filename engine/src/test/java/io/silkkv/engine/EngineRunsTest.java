package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Trees that are sure to have appended runs, beside a sorted map and under crashes. */
class EngineRunsTest {
  private static final int KEYS = 150;

  /** Needs two levels, so any further one is an appended run. */
  private static final EngineOptions OPTIONS =
      EngineFixture.TINY.toBuilder()
          .set(EngineOption.TARGET_FILE_BYTES, 1 << 10)
          .set(EngineOption.LEVEL_BASE_BYTES, 2 << 10)
          .set(EngineOption.LEVEL_MULTIPLIER, 100)
          .set(EngineOption.L0_STOP_WRITES, 36)
          .set(EngineOption.L0_OVERLAP_PERCENT, 40)
          .set(EngineOption.MAX_APPENDED_RUNS, 3)
          .build();

  @RegisterExtension final Seeded seeded = new Seeded();

  /** The same seed leads to the same file operations. */
  private static final class Peak implements AutoCloseable {
    final MemFileSystem disk = new MemFileSystem();
    final FaultInjectingFileSystem files = new FaultInjectingFileSystem(disk);
    final EngineFixture fixture = new EngineFixture(files, OPTIONS, BackgroundJobs.manual(), 1);
    final EngineModel model = new EngineModel();
    final SplittableRandom random;

    Peak(long seed) {
      random = new SplittableRandom(seed);
      write(3 * KEYS);
      fixture.jobs.runAll();
      write(KEYS / 10);
      fixture.jobs.runAll();
    }

    /** Edits of all kinds, then puts that keep the tree large. */
    void write(int puts) {
      fixture.apply(model.append(EngineModel.randomBatch(random, KEYS)));
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < puts; i++) {
        batch.put(EngineModel.randomKey(random, KEYS), Slice.utf8("%060d".formatted(i)));
      }
      fixture.apply(model.append(batch));
      fixture.rotate("");
      fixture.resources.ticker().tick();
    }

    void runUrgent() {
      while (fixture.jobs.runOne(JobPool.FLUSH) || fixture.jobs.runOne(JobPool.L0)) {
        // All that is due.
      }
    }

    int deepRuns() {
      var stats = fixture.engine.stats();
      return stats.readAmplification() - stats.levels().get(0).files();
    }

    void pileUp() {
      for (int i = 0; i < 200 && deepRuns() < 4; i++) {
        write(KEYS / 8);
        runUrgent();
      }
      assertThat(deepRuns()).isBetween(4, 5);
    }

    /** Level 0 comes while a deeper job begins its nth table. */
    void runInterrupted(int nth) {
      AtomicInteger tables = new AtomicInteger();
      files.failWhen(call -> {
        boolean begins =
            call.operation() == Operation.CREATE && call.path().toString().endsWith(".sst");
        if (begins && tables.incrementAndGet() == nth) {
          runUrgent();
        }
        return false;
      });
      fixture.jobs.runOne(JobPool.DEEP);
      files.heal();
    }

    @Override
    public void close() {
      fixture.close();
    }
  }

  @Test
  void runsShowWhatTheModelShowsAlsoWhenMergesEndEarly() {
    try (Peak peak = new Peak(seeded.seed())) {
      for (int round = 0; round < 20; round++) {
        peak.pileUp();
        NavigableMap<Slice, VersionedValue> pinned = peak.model.state();
        ReadView old = round % 2 == 0 ? peak.fixture.engine.view() : null;
        for (int job = 0; job < 4; job++) {
          peak.write(KEYS / 8);
          peak.write(KEYS / 8);
          peak.runInterrupted(1 + peak.random.nextInt(4));
          assertShows(peak.fixture, peak.model.state());
        }
        if (old != null) {
          EngineModel.assertShows(old, pinned);
          old.close();
        }
      }
      assertThat(peak.fixture.told.failures).isEmpty();
    }
  }

  @Test
  void everyCrashWhileRunsAreAppendedAndMergedLeavesTheFlushedState() {
    boolean crashed = true;
    for (int operation = 1; crashed; operation++) {
      try (Peak peak = new Peak(seeded.seed())) {
        peak.pileUp();
        long durable = peak.fixture.engine.flushed().index();
        peak.write(KEYS / 8);
        peak.write(KEYS / 8);
        peak.files.crashAtMutation(peak.files.mutations() + operation);
        peak.fixture.jobs.runAll();
        crashed = peak.files.crashed();
        assertRecovers(peak, durable, operation);
      } catch (AssertionError | EngineException e) {
        throw new AssertionError("after a crash at operation " + operation, e);
      }
    }
  }

  /** Every other start is without the option, as that of an older release. */
  private static void assertRecovers(Peak peak, long durable, int operation) {
    EngineOptions options =
        OPTIONS.toBuilder().set(EngineOption.MAX_APPENDED_RUNS, operation % 2 * 3).build();
    MemFileSystem left = peak.disk.crashClone(new SplittableRandom(operation));
    try (EngineFixture next = new EngineFixture(left, options, BackgroundJobs.manual(), 1)) {
      long index = next.engine.flushed().index();
      assertThat(index).isGreaterThanOrEqualTo(durable);
      next.jobs.runAll();
      assertShows(next, peak.model.stateAt(index));
      assertThat(next.engine.stats().debtBytes()).isZero();
    }
  }

  private static void assertShows(EngineFixture fixture, NavigableMap<Slice, VersionedValue> all) {
    try (ReadView view = fixture.engine.view()) {
      EngineModel.assertShows(view, all);
    }
    all.forEach((key, value) -> assertThat(fixture.engine.get(key)).isEqualTo(value));
  }
}

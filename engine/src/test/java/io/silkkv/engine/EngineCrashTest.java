package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestVolumes;
import io.silkkv.engine.volume.TablePlacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * With values in tables and in blob files. The same run of writes, ingests, rotations, flushes,
 * compactions, checkpoints and restarts, ended by a crash before each of its file operations in
 * turn. What the next start finds has to be the state at the flushed position, no more and no less,
 * and the flushed position has to be one that was rotated to, not before the last one that was
 * confirmed.
 *
 * <p>With the default compaction, the run lasts until many runs of level 0 have been merged and
 * compacted into a lower level.
 */
class EngineCrashTest {
  private static final int KEYS = 60;
  private static final TieredLoad LOAD = new TieredLoad(150, EngineModel::key);

  /** What a crash takes with it. */
  enum Loss {
    EVERYTHING_NOT_SYNCED,
    SOME_OF_WHAT_WAS_NOT_SYNCED
  }

  @RegisterExtension final Seeded seeded = new Seeded();

  private TestVolumes.Layout volumes = TestVolumes.Layout.ONE;

  private EngineOptions options = TieredLoad.OPTIONS;

  /** Volumes run full in turn, so crashes also hit tables that move. */
  @Test
  void alsoWithSeveralVolumes() throws IOException {
    volumes = new TestVolumes.Layout(3, TablePlacement.OVERLAP, 0);
    everyCrashLeavesTheStateAtTheFlushedPosition(Loss.SOME_OF_WHAT_WAS_NOT_SYNCED);
  }

  /** The tree has several levels, and most values are in blob files. */
  @Test
  void alsoWithLeveledCompaction() throws IOException {
    options = EngineFixture.BLOBS;
    everyCrashLeavesTheStateAtTheFlushedPosition(
        List.of(Loss.values()).get(seeded.random().nextInt(2)));
  }

  private EngineFixture open(FileSystem files, long seed) {
    long cacheBytes = seed % 2 == 0 ? 16 << 10 : 1 << 20;
    return new EngineFixture(files, options, BackgroundJobs.manual(), seed, cacheBytes, volumes);
  }

  @ParameterizedTest
  @EnumSource
  void everyCrashLeavesTheStateAtTheFlushedPosition(Loss loss) throws IOException {
    MemFileSystem whole = new MemFileSystem();
    FaultInjectingFileSystem counting = new FaultInjectingFileSystem(whole);
    Run complete = new Run(counting);
    complete.go();
    assertThat(complete.failure).isNull();
    assertThat(complete.compactions).isPositive();
    if (options.isTiered()) {
      assertThat(complete.watch.sawWholeCycle()).as("many runs merge and are compacted").isTrue();
    }
    long operations = counting.mutations();
    assertThat(operations).isGreaterThan(100);
    int stride = Rounds.stride();
    for (long crashAt = 1L + seeded.random().nextInt(stride);
        crashAt <= operations;
        crashAt += stride) {
      try {
        crashAt(crashAt, loss);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("after a crash at operation " + crashAt + " of " + operations, e);
      }
    }
  }

  private void crashAt(long operation, Loss loss) throws IOException {
    MemFileSystem disk = new MemFileSystem();
    FaultInjectingFileSystem faulty = new FaultInjectingFileSystem(disk);
    faulty.crashAtMutation(operation);
    Run run = new Run(faulty);
    run.go();
    assertThat(faulty.crashed()).isTrue();
    if (run.failure != null) {
      // Null when the crash hit the removal of an obsolete file, which harms nothing.
      assertThat(run.failure).isInstanceOf(EngineIoException.class);
    }

    RandomGenerator random = new SplittableRandom(seeded.seed() + operation);
    MemFileSystem left =
        loss == Loss.EVERYTHING_NOT_SYNCED ? disk.crashCloneLosingAll() : disk.crashClone(random);
    verifyRecovery(left, run);
    verifyCheckpoints(left, run);
  }

  private void verifyRecovery(MemFileSystem left, Run run) throws IOException {
    try (EngineFixture fixture = open(left, 7)) {
      long index = fixture.engine.flushed().index();
      assertThat(index).isGreaterThanOrEqualTo(run.confirmed().index());
      assertThat(run.rotatedTo).contains(index);
      verifyState(fixture.engine, run.model, index);
      assertThat(left.list(EngineFixture.DIRECTORY))
          .as("orphans are removed")
          .hasSize(
              2
                  + fixture.engine.stats().blobs().files()
                  + fixture.engine.stats().levels().stream()
                      .mapToInt(level -> level.files())
                      .sum());

      for (EngineModel.Entry entry : run.model.after(index)) {
        fixture.apply(entry);
      }
      RandomGenerator random = new SplittableRandom(seeded.seed() + 1);
      for (int i = 0; i < 10; i++) {
        EngineModel.Entry entry = run.model.append(EngineModel.randomBatch(random, KEYS));
        fixture.apply(entry);
        if (i % 3 == 0) {
          fixture.rotate(attachment(run.model.last().index()));
          fixture.jobs.runAll();
        }
      }
      fixture.rotate(attachment(run.model.last().index()));
      fixture.jobs.runAll();
      assertThat(fixture.told.failures).isEmpty();
      fixture.reopen();
      verifyState(fixture.engine, run.model, run.model.last().index());
    }
  }

  /** A checkpoint that was confirmed is intact; one that was not is not taken for an engine. */
  private void verifyCheckpoints(MemFileSystem left, Run run) throws IOException {
    if (run.checkpoint == null) {
      return;
    }
    assertThat(left.exists(Run.CHECKPOINT.resolve("CURRENT"))).isTrue();
    try (EngineFixture resources = open(left, 7)) {
      StorageEngine copy =
          LsmEngine.open(Run.CHECKPOINT, options, resources.resources, new EngineFixture.Told());
      verifyState(copy, run.model, run.checkpoint.index());
      copy.close();
    }
  }

  private static void verifyState(StorageEngine engine, EngineModel model, long index) {
    assertThat(engine.flushed()).isEqualTo(model.position(index));
    assertThat(engine.applied()).isEqualTo(engine.flushed());
    assertThat(Slice.wrap(engine.attachment()).toUtf8()).isEqualTo(attachment(index));
    try (ReadView view = engine.view()) {
      EngineModel.assertShows(view, model.stateAt(index));
    }
  }

  private static String attachment(long index) {
    return index < 0 ? "" : "state at " + index;
  }

  /** One run; the same seed leads to the same operations until the crash. */
  private final class Run {
    private static final int LEVELED_STEPS = 320;
    private static final int MAX_FLUSHES = 1000;
    private static final List<JobPool> POOLS = List.of(JobPool.values());
    static final Path CHECKPOINT = Path.of("/data/checkpoint");

    final EngineModel model = new EngineModel();
    final Set<Long> rotatedTo = new HashSet<>(Set.of(-1L));
    private final FaultInjectingFileSystem files;
    private final RandomGenerator random = new SplittableRandom(seeded.seed());
    private final List<CompletableFuture<LogPosition>> rotations = new ArrayList<>();
    final RunWatch watch = new RunWatch();
    LogPosition checkpoint;
    EngineException failure;
    long compactions;

    Run(FaultInjectingFileSystem files) {
      this.files = files;
    }

    /** The last position that the owner was told to be durable. */
    LogPosition confirmed() {
      LogPosition last = LogPosition.NONE;
      for (CompletableFuture<LogPosition> rotation : rotations) {
        if (rotation.isDone() && !rotation.isCompletedExceptionally()) {
          last = rotation.join();
        }
      }
      return last;
    }

    void go() {
      EngineFixture fixture;
      try {
        fixture = open(files, seeded.seed());
      } catch (EngineException e) {
        failure = e;
        return;
      }
      try (fixture) {
        if (options.isTiered()) {
          cycle(fixture);
        } else {
          for (int step = 0; step < LEVELED_STEPS && !files.crashed(); step++) {
            step(fixture, random.nextInt(100));
          }
        }
        if (!fixture.told.failures.isEmpty()) {
          failure = fixture.told.failures.get(0);
        }
      } catch (EngineException e) {
        failure = e;
      }
    }

    /**
     * Small flushes until runs are merged, then one so large that all of them are compacted into a
     * lower level.
     */
    private void cycle(EngineFixture fixture) {
      fixture.apply(model.append(LOAD.fill(random)));
      flushUntil(fixture, watch::sawMerge);
      if (!files.crashed()) {
        takeCheckpoint(fixture);
        fixture.apply(model.append(LOAD.fill(random)));
        flushUntil(fixture, watch::sawWholeCycle);
      }
    }

    private void flushUntil(EngineFixture fixture, BooleanSupplier done) {
      for (int i = 0; i < MAX_FLUSHES && !done.getAsBoolean() && !files.crashed(); i++) {
        if (random.nextInt(8) == 0) {
          ingest(fixture, model.appendIngest(new WriteBatch(), LOAD.table(random), 0));
        } else {
          fixture.apply(model.append(LOAD.change(random)));
          rotate(fixture);
        }
        if (random.nextInt(20) == 0) {
          restart(fixture);
        }
        for (JobPool pool : POOLS) {
          // Some jobs are late, so that memtables, runs and obsolete files wait.
          if (random.nextInt(4) > 0) {
            runJob(fixture, pool);
          }
        }
        if (random.nextInt(3) == 0) {
          moveTables(fixture, random.nextInt(3));
        }
      }
    }

    private void step(EngineFixture fixture, int choice) {
      if (choice < 3) {
        ingest(fixture, model.appendIngest(random, KEYS));
      } else if (choice < 45) {
        fixture.apply(model.append(EngineModel.randomBatch(random, KEYS)));
      } else if (choice < 60) {
        rotate(fixture);
      } else if (choice < 96) {
        runJob(fixture, POOLS.get(random.nextInt(POOLS.size())));
      } else if (choice < 98) {
        takeCheckpoint(fixture);
      } else {
        restart(fixture);
      }
    }

    private void ingest(EngineFixture fixture, EngineModel.Entry entry) {
      rotatedTo.add(entry.position().index());
      fixture.apply(entry);
    }

    private void rotate(EngineFixture fixture) {
      rotatedTo.add(model.last().index());
      rotations.add(fixture.rotate(attachment(model.last().index())));
    }

    private void runJob(EngineFixture fixture, JobPool pool) {
      fixture.jobs.runOne(pool);
      watch.look(fixture.engine);
      compactions = Math.max(compactions, fixture.engine.stats().compactions());
      // The notice of a failure is a job too.
      fixture.jobs.runOne(JobPool.NOTICE);
    }

    private void moveTables(EngineFixture fixture, int fullVolume) {
      if (fixture.volumes != null) {
        fixture.volumes.fillOnly(fullVolume);
        fixture.volumes.move();
      }
    }

    private void takeCheckpoint(EngineFixture fixture) {
      if (checkpoint == null && fixture.engine.flushed().index() >= 0) {
        checkpoint = fixture.engine.checkpoint(CHECKPOINT);
      }
    }

    private void restart(EngineFixture fixture) {
      fixture.reopen();
      model.after(fixture.engine.flushed().index()).forEach(fixture::apply);
    }
  }
}

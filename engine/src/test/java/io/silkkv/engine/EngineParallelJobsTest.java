package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The options that bound how much of an engine's compaction goes on at the same time. */
class EngineParallelJobsTest {
  private static final EngineOptions OPTIONS =
      EngineFixture.TINY.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 1 << 20)
          .set(EngineOption.LEVEL_BASE_BYTES, 1 << 20)
          .set(EngineOption.MAX_L0_JOBS, 8)
          .set(EngineOption.MAX_SUB_JOBS, 8)
          .set(EngineOption.MAX_DEEP_JOBS, 8)
          .build();

  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(new MemFileSystem());

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void maxL0Jobs(int most) {
    try (EngineFixture fixture =
        open(OPTIONS.toBuilder().set(EngineOption.MAX_L0_JOBS, most).build())) {
      fillLevelZero(fixture);
      assertThat(mostAtATime(fixture, JobPool.L0)).isEqualTo(most);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void maxSubJobs(int most) {
    try (EngineFixture fixture = open(OPTIONS)) {
      fixture.settings.change(Map.of("max-sub-jobs", Integer.toString(most)));
      fillLevelZero(fixture);
      assertThat(mostAtATime(fixture, JobPool.L0)).isEqualTo(most);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void maxDeepJobs(int most) {
    try (EngineFixture fixture =
        open(
            OPTIONS.toBuilder()
                .set(EngineOption.MAX_SUB_JOBS, 1)
                .set(EngineOption.MAX_DEEP_JOBS, most)
                .build())) {
      fillLevelZero(fixture);
      fixture.jobs.runAll();
      // The next tables go to a level above the last one, and are far too much for it.
      fixture.settings.change(Map.of("level-base-bytes", "16KiB", "level-multiplier", "100"));
      fillLevelZero(fixture);
      assertThat(fixture.jobs.runOne(JobPool.L0)).isTrue();

      assertThat(mostAtATime(fixture, JobPool.DEEP)).isEqualTo(most);
    }
  }

  private EngineFixture open(EngineOptions options) {
    return new EngineFixture(files, options, BackgroundJobs.manual(), 1);
  }

  /** Two tables of the same keys, each as large as twenty outputs. */
  private static void fillLevelZero(EngineFixture fixture) {
    for (int table = 0; table < 2; table++) {
      for (int key = 0; key < 400; key++) {
        fixture.put("key" + key, "x".repeat(100));
      }
      fixture.rotate("");
      fixture.jobs.runOne(JobPool.FLUSH);
    }
  }

  /** Runs a pool as if it had a free thread whenever a job begins a table. */
  private int mostAtATime(EngineFixture fixture, JobPool pool) {
    AtomicInteger writing = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    files.failWhen(call -> {
      if (call.operation() == Operation.CREATE && call.path().toString().endsWith(".sst")) {
        most.accumulateAndGet(writing.incrementAndGet(), Math::max);
        fixture.jobs.runOne(pool);
        writing.decrementAndGet();
      }
      return false;
    });
    fixture.jobs.runOne(pool);
    files.heal();
    assertThat(fixture.told.failures).isEmpty();
    return most.get();
  }
}

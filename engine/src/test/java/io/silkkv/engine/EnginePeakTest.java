package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

/**
 * What a long peak writes, in virtual time: a flush a second, on a tree of 32 flushes with the
 * default proportions. Deeper compactions get what level 0 leaves of a budget.
 */
class EnginePeakTest {
  private static final int PUTS = 200;
  private static final int VALUE_BYTES = 200;
  private static final long FLUSH_BYTES = PUTS * (VALUE_BYTES + 16L);
  private static final int KEYS = 32 * PUTS;
  private static final int SECONDS = 96;
  private static final double AMPLE = 100;

  private static final EngineOptions PLAIN =
      EngineFixture.TINY.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 4 * FLUSH_BYTES)
          .set(EngineOption.BLOCK_BYTES, 4096)
          .set(EngineOption.L0_COMPACTION_TRIGGER, 4)
          .set(EngineOption.L0_STOP_WRITES, 36)
          .set(EngineOption.LEVEL_BASE_BYTES, 4 * FLUSH_BYTES)
          .set(EngineOption.LEVEL_MULTIPLIER, 10)
          .set(EngineOption.TARGET_FILE_BYTES, FLUSH_BYTES / 2)
          .set(EngineOption.MANIFEST_ROLL_BYTES, 1 << 20)
          .set(EngineOption.L0_OVERLAP_PERCENT, 0)
          .set(EngineOption.MAX_APPENDED_RUNS, 0)
          .build();

  private static final EngineOptions WAITS =
      PLAIN.toBuilder().set(EngineOption.L0_OVERLAP_PERCENT, 40).build();
  private static final EngineOptions APPENDS =
      PLAIN.toBuilder().set(EngineOption.MAX_APPENDED_RUNS, 3).build();

  /**
   * @param written bytes, in the peak and the idle period after it
   * @param deepRuns most levels in use below level 0
   */
  private record Figures(double written, int levelZeroTables, int deepRuns) {}

  private SplittableRandom random = new SplittableRandom(1);

  private int uniform() {
    return random.nextInt(KEYS);
  }

  /** About half of the puts of a flush repeat a key. */
  private int skewed() {
    return (int) (Math.pow(KEYS * 200.0, random.nextDouble()) / 200);
  }

  @Test
  void waitingForOverlapWritesAFifthLessUnderSkew() {
    Figures waits = peak(WAITS, this::skewed, AMPLE);

    assertThat(waits.written).isLessThan(0.8 * peak(PLAIN, this::skewed, AMPLE).written);
    assertThat(waits.levelZeroTables).isBetween(5, 11);
  }

  @Test
  void appendingWritesLessWhileCompactionIsBehind() {
    Figures appends = peak(APPENDS, this::uniform, 3);

    assertThat(appends.written).isLessThan(0.9 * peak(PLAIN, this::uniform, 3).written);
    assertThat(appends.deepRuns).isEqualTo(2 + 3);
  }

  @Test
  void nothingIsAppendedWhileCompactionKeepsUp() {
    assertThat(peak(APPENDS, this::uniform, AMPLE)).isEqualTo(peak(PLAIN, this::uniform, AMPLE));
  }

  /**
   * @param budget bytes that compactions may write for each byte that is put
   */
  private Figures peak(EngineOptions options, IntSupplier keys, double budget) {
    random = new SplittableRandom(1);
    try (EngineFixture fixture =
        new EngineFixture(new MemFileSystem(), options, BackgroundJobs.manual(), 1)) {
      fill(fixture);
      long before = written(fixture);
      int tables = 0;
      int runs = 0;
      double credit = 0;
      for (int second = 0; second < SECONDS; second++) {
        flush(fixture, keys);
        passSecond(fixture);
        credit = compact(fixture, credit + budget * FLUSH_BYTES);
        EngineStats stats = fixture.engine.stats();
        tables = Math.max(tables, stats.levels().get(0).files());
        runs = Math.max(runs, stats.readAmplification() - stats.levels().get(0).files());
        assertThat(fixture.engine.acceptsIngest()).isTrue();
      }
      for (int second = 0; second < 4; second++) {
        passSecond(fixture);
      }
      fixture.jobs.runAll();
      assertThat(fixture.engine.stats().debtBytes()).as("debt in the idle period").isZero();
      assertThat(fixture.engine.stats().baseLevel()).isEqualTo(5);
      return new Figures((double) (written(fixture) - before), tables, runs);
    }
  }

  private static void fill(EngineFixture fixture) {
    int[] next = {0};
    while (next[0] < KEYS) {
      flush(fixture, () -> next[0]++);
      passSecond(fixture);
      fixture.jobs.runAll();
    }
  }

  private static void flush(EngineFixture fixture, IntSupplier keys) {
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < PUTS; i++) {
      String scattered = Integer.toHexString(keys.getAsInt() * 0x9e3779b1 | 1 << 31);
      batch.put(Slice.utf8(scattered), Slice.wrap(new byte[VALUE_BYTES]));
    }
    fixture.write(batch);
    fixture.rotate("");
    fixture.jobs.runOne(JobPool.FLUSH);
  }

  private static void passSecond(EngineFixture fixture) {
    fixture.pass(1);
    fixture.resources.ticker().tick();
  }

  /** Returns what is left of the credit, which level 0 may overdraw. */
  private static double compact(EngineFixture fixture, double credit) {
    double limit = written(fixture) + credit;
    boolean ran = true;
    while (ran) {
      ran =
          fixture.jobs.runOne(JobPool.L0)
              || (written(fixture) < limit && fixture.jobs.runOne(JobPool.DEEP));
    }
    return Math.min(0, limit - written(fixture));
  }

  private static long written(EngineFixture fixture) {
    EngineStats stats = fixture.engine.stats();
    return stats.flushedBytes() + stats.compactedBytes();
  }
}

package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ways to use a store that made other engines suffer, each with a bound. */
class EngineScenariosTest {
  private static final EngineOptions TINY = EngineFixture.TINY;

  private static Slice key(int number) {
    return Slice.utf8(String.format("key%07d", number));
  }

  private static EngineFixture open(BackgroundJobs jobs) {
    return new EngineFixture(new MemFileSystem(), TINY, jobs, 1);
  }

  /** A queue: its head lies after all that was ever deleted. */
  @Test
  void contiguousTombstonesInFrontOfAQueueStayFew() {
    try (EngineFixture fixture = open(BackgroundJobs.inline())) {
      int head = 0;
      int tail = 0;
      for (int round = 0; round < 300; round++) {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < 20; i++) {
          batch.put(key(tail++), Slice.wrap(new byte[50]));
        }
        while (tail - head > 100) {
          batch.delete(key(head++));
        }
        fixture.write(batch);
        if (round % 3 == 0) {
          fixture.rotate("").join();
        }
      }
      fixture.rotate("").join();
      try (ReadView view = fixture.engine.view();
          Cursor cursor = view.cursor(null, null)) {
        cursor.first();
        assertThat(cursor.key()).isEqualTo(key(head));
      }
      long entries =
          fixture.engine.stats().levels().stream().mapToLong(EngineStats.Level::entries).sum();
      assertThat(entries).as("of 12,000 written, with 100 alive").isLessThan(500);
    }
  }

  /** The node's memory is wanted: memtables are flushed long before they are full. */
  @Test
  void tinyTablesAtTheMemoryCapNeverStopWrites() {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      int most = 0;
      for (int round = 0; round < 100; round++) {
        for (int i = 0; i < 3; i++) {
          WriteBatch batch = new WriteBatch();
          for (int number : new int[] {0, round, 1000}) {
            batch.put(key(number), Slice.wrap(new byte[20]));
          }
          fixture.write(batch);
          fixture.rotate("");
          fixture.jobs.runOne(JobPool.FLUSH);
        }
        // Three tables for each job: one alone must take as many as there are.
        fixture.jobs.runOne(JobPool.L0);
        most = Math.max(most, fixture.engine.stats().levels().get(0).files());
        assertThat(fixture.engine.acceptsWrites()).isTrue();
      }
      assertThat(most).isLessThan(TINY.get(EngineOption.L0_STOP_WRITES));
    }
  }

  /**
   * Level 0 is merged among itself only beside its compaction into a lower level, never instead of
   * it.
   */
  @Test
  @Tag("soak")
  void levelZeroReachesTheBaseLevelWithinAFewJobsHoweverFastItGrows() {
    try (EngineFixture fixture = open(BackgroundJobs.manual())) {
      int without = 0;
      int most = 0;
      long before = 0;
      for (int round = 0; round < 200; round++) {
        for (int i = 0; i < 4; i++) {
          WriteBatch batch = new WriteBatch();
          for (int k = 0; k < 20; k++) {
            batch.put(key((round * 31 + i * 17 + k * 53) % 1000), Slice.wrap(new byte[60]));
          }
          fixture.write(batch);
          fixture.rotate("");
          fixture.jobs.runOne(JobPool.FLUSH);
        }
        fixture.jobs.runOne(JobPool.L0);
        EngineStats stats = fixture.engine.stats();
        long down = stats.compactions() - stats.levels().get(0).compacted().jobs();
        without = down == before ? without + 1 : 0;
        most = Math.max(most, without);
        before = down;
        fixture.jobs.runOne(JobPool.DEEP);
        fixture.jobs.runOne(JobPool.CLEANUP);
      }
      assertThat(most).as("jobs of the pool without one to the base level").isLessThan(3);
    }
  }
}

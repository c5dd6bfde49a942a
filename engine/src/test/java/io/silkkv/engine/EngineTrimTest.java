package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EngineTrimTest {
  private final BackgroundJobs jobs = BackgroundJobs.manual();

  @Test
  void aTrimReachesTheLastLevelWhileTheDeepPoolStandsStill() {
    try (var fixture = new EngineFixture(new MemFileSystem(), EngineFixture.TINY, jobs, 1)) {
      for (int i = 1; i <= 1000; i++) {
        fixture.put("k" + (1000 + i * 37 % 1000), "v".repeat(50));
        if (i % 50 == 0) {
          fixture.rotate("");
          jobs.runAll();
        }
      }
      assertThat(fixture.engine.stats().levels())
          .filteredOn(level -> level.level() > 0 && level.files() > 0)
          .hasSizeGreaterThan(1);
      Slice at = Slice.utf8("k1500");
      Slice end = Slice.utf8("l");
      fixture.write(new WriteBatch().deleteRange(at, end));
      fixture.rotate("");
      runAll(JobPool.FLUSH);

      CompletableFuture<Void> trimmed = fixture.engine.trim(Slice.utf8("k"), at);
      assertThat(trimmed).isNotDone();
      // A step of the wall clock does not use up its time.
      fixture.wallSeconds.addAndGet(3_600);
      runAll(JobPool.L0);

      assertThat(trimmed).isDone();
      assertThat(fixture.engine.bytesIn(at, end)).isZero();
      assertThat(fixture.get("k1499")).isNotNull();
    }
  }

  private void runAll(JobPool pool) {
    while (jobs.waiting(pool) > 0) {
      assertThat(jobs.runOne(pool)).isTrue();
    }
  }
}

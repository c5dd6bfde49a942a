package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineStatsTest {
  private static final EngineOptions OPTIONS =
      EngineFixture.TINY.toBuilder()
          .set(EngineOption.L0_COMPACTION_TRIGGER, 1)
          .set(EngineOption.LEVEL_BASE_BYTES, 1 << 20)
          .set(EngineOption.TARGET_FILE_BYTES, 1 << 20)
          .build();

  private static EngineFixture open() {
    return new EngineFixture(new MemFileSystem(), OPTIONS, BackgroundJobs.inline(), 1);
  }

  private static void put(EngineFixture fixture, String... keys) {
    for (String key : keys) {
      fixture.put(key, "x".repeat(1000));
    }
    fixture.rotate("").join();
  }

  @Test
  void whatCompactionsWriteIsNewUpdatedOrCopied() {
    try (EngineFixture fixture = open()) {
      put(fixture, "a", "b", "c", "d");
      put(fixture, "b", "e");
      put(fixture, "b");
      Written written = fixture.engine.stats().levels().get(6).compacted();
      // The first table just moved. Then: e new, b updated, a c d copied; b updated, a c d e
      // copied.
      assertThat(written.jobs()).isEqualTo(3);
      assertThat(written.fresh()).isBetween(1000L, 1100L);
      assertThat(written.updated()).isBetween(2000L, 2200L);
      assertThat(written.copied()).isBetween(7000L, 7700L);
      EngineStats stats = fixture.engine.stats();
      assertThat(stats.compactedBytes()).isEqualTo(written.bytes());
      assertThat(stats.writeAmplification()).isBetween(2.0, 3.0);
      assertThat(stats.readAmplification()).isEqualTo(1);
    }
  }

  @Test
  void lookupsAreCountedWhereTheyFoundTheirAnswer() {
    try (EngineFixture fixture = open()) {
      put(fixture, "a", "b");
      fixture.put("c", "1");
      fixture.engine.get(Slice.utf8("c"));
      fixture.engine.get(Slice.utf8("a"));
      fixture.engine.getAll(List.of(Slice.utf8("a"), Slice.utf8("b"), Slice.utf8("nowhere")));
      fixture.engine.probe(Slice.utf8("a"));
      EngineStats.Reads reads = fixture.engine.stats().reads();
      assertThat(reads.memtable()).isEqualTo(1);
      assertThat(reads.levels()).containsExactly(0L, 0L, 0L, 0L, 0L, 0L, 4L);
      assertThat(reads.absent()).isEqualTo(1);
      assertThat(reads.cached()).isEqualTo(1);
    }
  }
}

package io.silkkv.engine;

import static io.silkkv.engine.EngineFixture.TINY;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineStats.Backlog;
import io.silkkv.engine.api.EngineStats.WriteRate;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** When an engine slows writes, and when it flushes. */
class EnginePacingTest {
  private static final String VALUE = "v".repeat(100);

  private static final EngineOptions TIERED =
      TINY.toBuilder()
          .set(EngineOption.L0_COMPACTION_TRIGGER, 0)
          .set(EngineOption.L0_STOP_WRITES, 36)
          .set(EngineOption.MAX_SUB_JOBS, 1)
          .set(EngineOption.LEVEL_BASE_BYTES, 16 << 20)
          .build();

  private static EngineFixture open(EngineOptions options, BackgroundJobs jobs) {
    return new EngineFixture(new MemFileSystem(), options, jobs, 1);
  }

  private static void flush(EngineFixture fixture) {
    for (int key = 0; key < 100; key++) {
      fixture.put("key" + key, VALUE);
    }
    fixture.rotate("");
    fixture.jobs.runOne(JobPool.FLUSH);
  }

  private static WriteRate rateSoon(EngineFixture fixture) {
    fixture.nanoTime.addAndGet(100_000_000);
    assertThat(fixture.engine.writeRate()).isPositive();
    return fixture.engine.stats().writeRate();
  }

  @Test
  void rateFallsInSmallStepsBeforeLevelZeroStops() {
    try (var fixture = open(TIERED, BackgroundJobs.manual())) {
      List<WriteRate> rates = new ArrayList<>();
      while (fixture.engine.acceptsWrites()) {
        rates.add(rateSoon(fixture));
        flush(fixture);
      }

      assertThat(rates).hasSize(36);
      assertThat(rates.subList(0, 25)).containsOnly(WriteRate.UNLIMITED);
      assertThat(rates.subList(25, 36))
          .allMatch(rate -> rate.limitedBy() == Backlog.LEVEL_ZERO)
          .extracting(rate -> -rate.bytesPerSecond())
          .isSorted()
          .doesNotHaveDuplicates();
      assertThat(fixture.engine.acceptsIngest()).isFalse();

      fixture.jobs.runAll();
      assertThat(rateSoon(fixture)).isEqualTo(WriteRate.UNLIMITED);
    }
  }

  @Test
  void rateFallsWhileTheLastMemtablesFill() {
    try (var fixture = open(TIERED, BackgroundJobs.manual())) {
      List<WriteRate> rates = new ArrayList<>();
      for (int i = 0; fixture.engine.acceptsWrites(); i++) {
        rates.add(rateSoon(fixture));
        fixture.put("key" + i, VALUE);
        if (fixture.engine.wantsRotation()) {
          fixture.rotate("");
        }
      }

      assertThat(rates.subList(0, rates.size() * 2 / 5)).containsOnly(WriteRate.UNLIMITED);
      assertThat(rates.subList(rates.size() * 3 / 5, rates.size()))
          .allMatch(rate -> rate.limitedBy() == Backlog.MEMTABLES)
          .extracting(rate -> -rate.bytesPerSecond())
          .isSorted();
    }
  }

  @Test
  void flushThatIsOnlyAskedForLeavesTheLastPlaceInTheQueue() {
    try (var fixture = open(TIERED, BackgroundJobs.manual())) {
      for (int i = 0; i < 3; i++) {
        fixture.put("key", VALUE);
        fixture.rotate("");
      }
      fixture.put("key", VALUE);
      fixture.pass(TIERED.get(EngineOption.FLUSH_AGE_SECONDS));
      for (int tick = 0; tick < 20; tick++) {
        fixture.resources.ticker().tick();
      }
      assertThat(fixture.engine.wantsRotation()).isFalse();

      fixture.jobs.runOne(JobPool.FLUSH);

      assertThat(fixture.engine.wantsRotation()).isTrue();
    }
  }

  @Test
  void longMergeStopsNobodyAndRunsAreMergedBesideIt() {
    var files = new FaultInjectingFileSystem(new MemFileSystem());
    EngineOptions options = TIERED.toBuilder().set(EngineOption.MAX_L0_JOBS, 1).build();
    try (var fixture = new EngineFixture(files, options, BackgroundJobs.manual(), 1)) {
      for (int i = 0; i < 4; i++) {
        flush(fixture);
      }
      fixture.jobs.runAll();
      for (int i = 0; i < 30; i++) {
        flush(fixture);
      }
      List<Integer> tables = new ArrayList<>();
      AtomicBoolean held = new AtomicBoolean();
      files.failWhen(call -> {
        if (call.operation() == Operation.CREATE && !held.getAndSet(true)) {
          for (int i = 0; i < 20; i++) {
            flush(fixture);
          }
          assertThat(fixture.engine.acceptsWrites()).isTrue();
          assertThat(rateSoon(fixture)).isEqualTo(WriteRate.UNLIMITED);
          tables.add(fixture.engine.stats().levels().get(0).files());
          fixture.jobs.runOne(JobPool.L0);
          tables.add(fixture.engine.stats().levels().get(0).files());
        }
        return false;
      });

      fixture.jobs.runOne(JobPool.BACKLOG);

      assertThat(fixture.told.failures).isEmpty();
      assertThat(tables).containsExactly(50, 31);
    }
  }

  @Test
  void replicasFlushFarApartAlsoAfterAFlushOfAll() {
    List<Integer> all = new ArrayList<>();
    for (int rank = 1; rank <= 3; rank++) {
      all.addAll(flushesWith(rank / 3.0));
    }
    all.sort(null);
    int memtable = flushesWith(1).get(0);
    assertThat(all).hasSizeGreaterThan(30);
    for (int i = 1; i < all.size(); i++) {
      assertThat(all.get(i) - all.get(i - 1)).as("in %s", all).isGreaterThan(memtable / 5);
    }
  }

  /** The entries at which memtables were full. The owner flushes once by itself. */
  private static List<Integer> flushesWith(double share) {
    List<Integer> entries = new ArrayList<>();
    try (var fixture = open(TINY, BackgroundJobs.inline())) {
      fixture.resources.staggerFlushes(share);
      for (int entry = 0; entry < 1_500; entry++) {
        fixture.put("key" + (1000 + entry), VALUE);
        if (fixture.engine.wantsRotation()) {
          entries.add(entry);
          fixture.rotate("");
        } else if (entry == 700) {
          fixture.rotate("");
        }
      }
    }
    return entries;
  }
}

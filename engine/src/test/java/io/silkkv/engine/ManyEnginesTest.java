package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.write.MemTableBudget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many engines on the resources of one node. */
class ManyEnginesTest {
  private final EngineFixture node =
      new EngineFixture(new MemFileSystem(), EngineOptions.DEFAULTS, BackgroundJobs.manual(), 1);
  private final List<StorageEngine> engines = new ArrayList<>();

  @AfterEach
  void close() {
    engines.forEach(StorageEngine::close);
    node.close();
  }

  @Test
  void aThousandWrittenEnginesFitASmallBudget() {
    try (EngineResources resources =
        EngineResources.create(new MemFileSystem(), 48 << 20, 1 << 20, () -> 0, 1)) {
      open(1000, resources).forEach(engine -> write(engine, 10));
      assertThat(engines).allMatch(engine -> engine.acceptsWrites() && !engine.wantsRotation());
    }
  }

  @Test
  void writesInTurnFlushLargeMemtablesAndNeverStall() {
    open(40, node.resources);
    for (int i = 0; i < 3000; i++) {
      writeAdmitted(engines.get(i % engines.size()), 8 << 10);
      node.jobs.runOne(JobPool.FLUSH);
    }
    long flushes = engines.stream().mapToLong(engine -> engine.stats().flushes()).sum();
    long evenShare = node.slabs.budgetBytes() / engines.size();
    assertThat(flushes).isBetween(1L, 3000 * (8L << 10) / evenShare);
  }

  @Test
  void aBusyEngineTakesTheMemoryOfIdleOnesWithoutAStall() {
    open(380, node.resources).forEach(engine -> write(engine, 10));
    node.nanoTime.addAndGet(TimeUnit.MINUTES.toNanos(10));
    for (int i = 0; i < 450; i++) {
      // Twice what the flush of an idle engine frees.
      writeAdmitted(engines.get(0), 32 << 10);
      node.jobs.runOne(JobPool.FLUSH);
      assertThat(node.jobs.waiting(JobPool.FLUSH))
          .isLessThanOrEqualTo(MemTableBudget.FLUSHES_AT_A_TIME);
    }
    assertThat(engines).filteredOn(engine -> engine.stats().flushes() > 0).hasSizeGreaterThan(100);
  }

  @Test
  void aBurstLeavesMemoryForWhatComesInDuringAFlush() {
    open(4, node.resources);
    for (int i = 0; node.slabs.usedBytes() < 0.7 * (double) node.slabs.budgetBytes(); i++) {
      write(engines.get(i % engines.size()), 8 << 10);
    }
    node.resources.budget().follow(false, false);
    assertThat(engines).noneMatch(StorageEngine::wantsRotation);

    node.resources.budget().follow(false, true);
    assertThat(engines).filteredOn(StorageEngine::wantsRotation).hasSize(1);
  }

  @Test
  void memtablesThatGrowOldTogetherAreFlushedAFewAtATime() {
    open(3 * MemTableBudget.FLUSHES_AT_A_TIME, node.resources).forEach(engine -> write(engine, 10));
    node.nanoTime.addAndGet(TimeUnit.HOURS.toNanos(1));
    for (int tick = 0; tick < 3; tick++) {
      node.resources.ticker().tick();
      rotateAsWanted();
      assertThat(node.jobs.waiting(JobPool.FLUSH)).isEqualTo(MemTableBudget.FLUSHES_AT_A_TIME);
      node.jobs.runAll();
    }
    assertThat(node.slabs.usedBytes()).isZero();
  }

  @Test
  void enginesAtRestWakeNoCompactionThread() {
    open(3, node.resources);
    node.put("key", "value");
    node.rotate("");
    node.jobs.runAll();
    node.pass(60);
    node.resources.ticker().tick();
    assertThat(node.jobs.waiting(JobPool.L0) + node.jobs.waiting(JobPool.DEEP)).isZero();
  }

  @Test
  void aSmallFlushThatTheOwnerAsksForPassesALongOne() {
    var started = new CompletableFuture<Boolean>();
    var mayEnd = new CompletableFuture<Boolean>();
    try (var busy =
        new EngineFixture(
            new MemFileSystem(), EngineOptions.DEFAULTS, BackgroundJobs.threads(1), 1)) {
      Runnable longFlush =
          () -> {
            started.complete(true);
            mayEnd.join();
          };
      busy.jobs.slot(JobPool.FLUSH, longFlush).request();
      started.join();
      try {
        busy.put("key", "value");
        assertThat(busy.rotate("")).succeedsWithin(50, TimeUnit.SECONDS);
      } finally {
        mayEnd.complete(true);
      }
    }
  }

  private List<StorageEngine> open(int count, EngineResources resources) {
    for (int i = 0; i < count; i++) {
      engines.add(LsmEngine.open(Path.of("/data/" + i), node.options, resources, node.told));
    }
    return engines;
  }

  private void writeAdmitted(StorageEngine engine, int bytes) {
    node.nanoTime.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
    assertThat(engine.acceptsWrites()).isTrue();
    write(engine, bytes);
    rotateAsWanted();
  }

  private void rotateAsWanted() {
    for (StorageEngine engine : engines) {
      if (engine.wantsRotation()) {
        var _ = engine.rotate(new byte[0]);
      }
    }
  }

  private static void write(StorageEngine engine, int bytes) {
    LogPosition last = engine.applied();
    engine.write(
        new WriteBatch().put(Slice.utf8("key"), Slice.wrap(new byte[bytes])),
        new LogPosition(1, last.index() + 1, last.sequence() + 1));
  }
}

package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.LsmEngine;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.memtable.SlabPool;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Waiting;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A real engine with its threads; a reading of the clock lets a millisecond pass. */
class PreemptionTest {
  private static final EngineOptions TINY =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 16 << 10)
          .set(EngineOption.BLOCK_BYTES, 256)
          .set(EngineOption.TARGET_FILE_BYTES, 2 << 10)
          .set(EngineOption.L0_COMPACTION_TRIGGER, 2)
          .set(EngineOption.L0_STOP_WRITES, 8)
          .set(EngineOption.LEVEL_BASE_BYTES, 4 << 10)
          .set(EngineOption.LEVEL_MULTIPLIER, 3)
          .build();

  private final AtomicLong time = new AtomicLong();
  private final PriorityTokenPolicy policy = new PriorityTokenPolicy(true, 0);
  private final IoLimiter<PriorityTokenPolicy> limiter =
      new IoLimiter<>(policy, () -> time.addAndGet(1_000_000), 10_000_000);
  private EngineResources resources;
  private StorageEngine engine;
  private int written;

  @BeforeEach
  void open() {
    limiter.update((tokens, now) -> tokens.setRates(Rates.both(1L << 40), now));
    resources =
        new EngineResources(
            IoScheduler.of("test", new MemFileSystem(), limiter, time::get),
            new SlabPool(8 << 20, 16 << 10),
            new BlockCache(1 << 20),
            BackgroundJobs.forProcessors(2),
            System::nanoTime,
            InstantSource.system(),
            1);
    engine =
        LsmEngine.open(
            Path.of("/data/engine"),
            TINY,
            resources,
            new EngineListener() {
              @Override
              public void flushWanted() {}

              @Override
              public void flushed(LogPosition position) {}

              @Override
              public void failed(EngineException cause) {}
            });
  }

  @AfterEach
  void close() {
    engine.close();
    resources.close();
  }

  private static Slice key(int number) {
    return Slice.utf8("key" + Integer.reverse(number));
  }

  /** One flushed table of keys all over the place. */
  private void writeTable() {
    for (int i = 0; i < 100; i++) {
      written++;
      LogPosition last = engine.applied();
      engine.write(
          new WriteBatch().put(key(written), Slice.utf8("value" + written)),
          new LogPosition(1, last.index() + 1, last.sequence() + 1));
    }
    engine.rotate(new byte[0]).join();
  }

  private IoStatistics.Requests deep() {
    return limiter.statistics().stream()
        .filter(requests -> requests.why() == IoClass.DEEP)
        .findFirst()
        .orElseThrow();
  }

  private void pauseDeep(boolean paused) {
    limiter.update((tokens, now) -> tokens.setPaused(IoClass.DEEP, paused));
  }

  private void writeUntilADeepJobWaits() {
    while (deep().waiting() == 0) {
      writeTable();
      // Level 0 shrinks although the deep job holds still.
      Waiting.until(engine::acceptsWrites);
    }
  }

  @Test
  void aPausedDeepJobHoldsUpNeitherFlushesNorLevelZeroAndGoesOnAfterwards() {
    pauseDeep(true);
    writeUntilADeepJobWaits();
    for (int i = 0; i < 20; i++) {
      writeTable();
      Waiting.until(engine::acceptsWrites);
    }
    assertThat(deep().bytes()).as("bytes granted in the pause").isZero();
    pauseDeep(false);
    // The count follows the grant: a job that waits no more may not be in it yet.
    Waiting.until(() -> deep().waiting() == 0 && deep().bytes() > 0);
    for (int i = 1; i <= written; i++) {
      assertThat(engine.get(key(i))).as("key %d", i).isNotNull();
      assertThat(engine.get(key(i)).value().toUtf8()).isEqualTo("value" + i);
    }
  }

  @Test
  void anEngineWithAPausedJobCanBeClosed() {
    pauseDeep(true);
    writeUntilADeepJobWaits();
    engine.close();
    assertThat(deep().waiting()).isZero();
  }
}

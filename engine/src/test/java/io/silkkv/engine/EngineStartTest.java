package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.memtable.SlabPool;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.CpuClock;
import io.silkkv.engine.scheduler.IoScheduler;
import io.silkkv.engine.setting.SilkSettings;
import io.silkkv.engine.testkit.MemFileSystem;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class EngineStartTest {
  private final Semaphore clockReads = new Semaphore(0);
  private final CountDownLatch seenByOthers = new CountDownLatch(1);

  @Test
  void theIoSchedulerSeesAnEngineOnlyWhenItIsBuilt() throws InterruptedException {
    Thread opener = Thread.currentThread();
    IoScheduler io =
        IoScheduler.silk(
            "silk",
            SilkSettings.DEFAULTS.with(SilkSettings.PERIOD_MILLIS, 1),
            new MemFileSystem(),
            new IoCounters(),
            CpuClock.system(),
            2,
            this::nanoTime);
    try (EngineResources resources =
            new EngineResources(
                io,
                new SlabPool(8 << 20, 16 << 10),
                new BlockCache(1 << 20),
                BackgroundJobs.manual(),
                () -> 0,
                () -> Instant.EPOCH,
                1);
        StorageEngine engine =
            LsmEngine.open(
                EngineFixture.DIRECTORY,
                () -> options(opener),
                resources,
                new EngineFixture.Told())) {
      seenByOthers.await();
      assertThat(engine.applied()).isEqualTo(engine.flushed());
    }
  }

  /** Holds the constructor up at each of its steps until the controller has made some rounds. */
  private EngineOptions options(Thread opener) {
    if (Thread.currentThread().equals(opener)) {
      clockReads.drainPermits();
      clockReads.acquireUninterruptibly(8);
      assertThat(seenByOthers.getCount()).as("not seen yet").isOne();
    } else {
      seenByOthers.countDown();
    }
    return EngineOptions.DEFAULTS;
  }

  private long nanoTime() {
    clockReads.release();
    return 0;
  }
}

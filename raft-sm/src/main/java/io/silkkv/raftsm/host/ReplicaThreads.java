package io.silkkv.raftsm.host;

import io.silkkv.raftsm.runtime.Platform;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The threads that the groups of a node share. Their number does not depend on groups or shards.
 */
public final class ReplicaThreads implements AutoCloseable {
  /** Tasks that wait for a thread; beyond it tasks are refused, which callers are told. */
  private static final int QUEUED_TASKS = 4_096;

  private static final long STOP_SECONDS = 5;

  /** What a pool is for. */
  public enum Work {
    CHECKPOINT_READ(2),
    CHECKPOINT_FETCH(2),
    CHECKPOINT_INSTALL(4),
    REPAIR(1),
    LOG_REPLAY(2),
    PREPARE(2),
    LOG_RECLAIM(1),
    SNAPSHOT(1),
    /** Has a thread for each disk reader of the node. */
    READ_AHEAD(0),
    EXPIRY(Math.max(1, Runtime.getRuntime().availableProcessors() / 8)),
    PROPOSE(proposers(Runtime.getRuntime().availableProcessors()));

    private final int threads;

    Work(int threads) {
      this.threads = threads;
    }
  }

  private final Map<Work, ExecutorService> pools = new EnumMap<>(Work.class);

  /** Holds a few tasks per group. */
  private final ScheduledExecutorService timer;

  public ReplicaThreads(String peerId, Platform platform, int diskReaders) {
    for (Work work : Work.values()) {
      String name = work.name().toLowerCase(Locale.ROOT).replace('_', '-');
      int threads = work == Work.READ_AHEAD ? diskReaders : work.threads;
      pools.put(work, platform.pool(peerId + "-" + name, threads, QUEUED_TASKS));
    }
    timer = platform.timer(peerId + "-propose-timer");
  }

  /** A node leads about one group per four CPUs, and each group has two lanes. */
  private static int proposers(int processors) {
    return Math.max(processors / 2, Math.max(2, Math.min(8, processors)));
  }

  public Executor of(Work work) {
    return Objects.requireNonNull(pools.get(work));
  }

  /** Runs a short task later. */
  public void afterMicros(int micros, Runnable task) {
    if (timer.isShutdown()) {
      throw new RejectedExecutionException("the replicas have stopped");
    }
    var _ = timer.schedule(task, micros, TimeUnit.MICROSECONDS);
  }

  /** Runs tasks that may block after a delay, unless the node stops first. */
  public Executor later(Duration delay) {
    Executor pool = of(Work.CHECKPOINT_INSTALL);
    return task -> {
      var _ = timer.schedule(() -> pool.execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    };
  }

  @Override
  public void close() {
    timer.shutdownNow();
    pools.values().forEach(ExecutorService::shutdownNow);
    try {
      for (ExecutorService pool : pools.values()) {
        boolean _ = pool.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

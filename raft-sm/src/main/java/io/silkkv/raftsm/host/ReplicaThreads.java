package io.silkkv.raftsm.host;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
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
    LOG_RECLAIM(1),
    SNAPSHOT(1),
    EXPIRY(1),
    PROPOSE(Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors())));

    private final int threads;

    Work(int threads) {
      this.threads = threads;
    }
  }

  private final Map<Work, ExecutorService> pools = new EnumMap<>(Work.class);

  /** Holds a few tasks per group. */
  private final ScheduledThreadPoolExecutor timer;

  public ReplicaThreads(String peerId) {
    for (Work work : Work.values()) {
      String name = work.name().toLowerCase(Locale.ROOT).replace('_', '-');
      var pool =
          new ThreadPoolExecutor(
              work.threads,
              work.threads,
              30,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>(QUEUED_TASKS),
              named(peerId + "-" + name));
      pool.allowCoreThreadTimeOut(true);
      pools.put(work, pool);
    }
    timer = new ScheduledThreadPoolExecutor(1, named(peerId + "-propose-timer"));
  }

  public Executor of(Work work) {
    return Objects.requireNonNull(pools.get(work));
  }

  /** Runs a short task later. */
  public void afterMicros(int micros, Runnable task) {
    var unused = timer.schedule(task, micros, TimeUnit.MICROSECONDS);
  }

  private static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  @Override
  public void close() {
    timer.shutdownNow();
    pools.values().forEach(ExecutorService::shutdownNow);
    try {
      for (ExecutorService pool : pools.values()) {
        boolean unused = pool.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

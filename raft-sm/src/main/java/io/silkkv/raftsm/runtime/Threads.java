package io.silkkv.raftsm.runtime;

import com.google.common.util.concurrent.ForwardingExecutorService;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node's threads. All have a name, and none keeps the JVM alive. Periodic work belongs on
 * the control loop, unless calls wait for it.
 *
 * <p>An {@link Error} in a timer's task, or at a thread's start, goes to the handler for uncaught
 * exceptions. Otherwise it would vanish in a future, and the work that was due would never be done.
 */
public final class Threads {
  private static final Logger LOG = LoggerFactory.getLogger(Threads.class);
  private static final long IDLE_SECONDS = 30;
  private static final long BURST_SECONDS = 10;
  private static final long STOP_SECONDS = 2;

  private Threads() {}

  /** A thread that is not started. */
  public static Thread thread(String name, Runnable task) {
    return thread(null, name, task);
  }

  /**
   * @param group null for that of the caller
   */
  public static Thread thread(@Nullable ThreadGroup group, String name, Runnable task) {
    Thread thread =
        new Thread(group, task, name) {
          @Override
          public synchronized void start() {
            try {
              super.start();
            } catch (OutOfMemoryError noThread) {
              report(noThread);
              throw noThread;
            }
          }
        };
    thread.setDaemon(true);
    return thread;
  }

  private static void report(Error error) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
  }

  public static ThreadFactory named(String name) {
    return task -> thread(name, task);
  }

  /** Names them {@code name-1}, {@code name-2} and so on. */
  public static ThreadFactory numbered(String name) {
    AtomicInteger count = new AtomicInteger();
    return task -> thread(name + "-" + count.incrementAndGet(), task);
  }

  /** Its threads end when idle. It rejects a task while so many wait. */
  public static ThreadPoolExecutor pool(ThreadFactory factory, int threads, int queued) {
    var queue = new LinkedBlockingQueue<Runnable>(queued);
    var pool =
        new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, queue, factory);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** As many threads as tasks run at once. The owner must bound those. */
  public static ExecutorService onDemand(ThreadFactory factory) {
    return new ThreadPoolExecutor(
        0, Integer.MAX_VALUE, BURST_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
  }

  /** Runs a task on the caller's thread while a condition holds there, and else on a pool. */
  public static ExecutorService inPlaceIf(BooleanSupplier condition, ExecutorService pool) {
    return new ForwardingExecutorService() {
      @Override
      protected ExecutorService delegate() {
        return pool;
      }

      @Override
      public void execute(Runnable task) {
        if (condition.getAsBoolean()) {
          task.run();
        } else {
          pool.execute(task);
        }
      }
    };
  }

  /** Event loops, each of whose threads starts with its first task. */
  public static EventLoopGroup loops(String name, int threads, IoHandlerFactory polling) {
    return new MultiThreadIoEventLoopGroup(threads, numbered(name), polling);
  }

  /** After its shutdown it drops new tasks, and those that are not due. */
  public static ScheduledExecutorService timer(String name, int threads) {
    var timer =
        new ScheduledThreadPoolExecutor(
            threads, named(name), new ThreadPoolExecutor.DiscardPolicy()) {
          @Override
          protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
            if (task instanceof Future<?> ran
                && ran.isDone()
                && !ran.isCancelled()
                && !isShutdown()) {
              reportFailure(ran);
            }
          }
        };
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    // A cancelled task would still wake the thread.
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  private static void reportFailure(Future<?> done) {
    try {
      done.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        report(error);
      } else {
        LOG.warn("a timer's task failed", e.getCause());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Fails a future with a {@link TimeoutException} unless it ends in time, and returns it. */
  public static <T> CompletableFuture<T> within(
      Duration limit, CompletableFuture<T> work, ScheduledExecutorService timer) {
    Runnable giveUp =
        () ->
            work.completeExceptionally(
                new TimeoutException("no answer in " + limit.toMillis() + " ms"));
    Future<?> alarm = timer.schedule(giveUp, limit.toNanos(), TimeUnit.NANOSECONDS);
    var _ = work.whenComplete((result, failure) -> alarm.cancel(false));
    return work;
  }

  /** Lets a write end before the data directory is unlocked, unless the disk hangs. */
  public static void awaitEnd(ExecutorService stopping) {
    try {
      boolean _ = stopping.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

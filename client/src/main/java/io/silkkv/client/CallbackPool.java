package io.silkkv.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The thread pool of {@link Callbacks}, which limits its size. Thread-safe. */
final class CallbackPool implements Callbacks.Threads {
  private static final int IDLE_SECONDS = 5;

  /** The threads that have not ended, and some that have. */
  private final Set<Thread> made = ConcurrentHashMap.newKeySet();

  /** Never shut down: a closed client still has futures to fail. */
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          this::newThread);

  private Thread newThread(Runnable task) {
    made.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
    Thread thread = NettyLoop.thread(task, "silkkv-client-callbacks");
    made.add(thread);
    return thread;
  }

  @Override
  public void execute(Runnable task) {
    threads.execute(task);
  }

  @Override
  public Executor delayed(long millis) {
    return CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run);
  }

  @Override
  public void keepNone() {
    threads.setKeepAliveTime(0, TimeUnit.SECONDS);
  }

  @Override
  public void awaitEnd(long nanos) throws InterruptedException {
    List<Thread> others = made.stream().filter(each -> each != Thread.currentThread()).toList();
    for (Thread thread : others) {
      TimeUnit.NANOSECONDS.timedJoin(thread, nanos / others.size());
    }
  }
}

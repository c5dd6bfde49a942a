package io.silkkv.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The real threads of {@link Callbacks}, which limits their number. Thread-safe. */
final class CallbackPool implements Callbacks.Threads {
  private static final int IDLE_SECONDS = 5;

  /** Never shut down: a closed client still has futures to fail. */
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          task -> NettyLoop.thread(task, "silkkv-client-callbacks"));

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
}

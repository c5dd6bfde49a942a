package io.silkkv.ops.backup.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Limits the wait for calls that have no timeout and ignore interrupts, such as a write to a
 * socket. They run on other threads. One that is given up keeps its thread until it returns, so
 * there are at most as many as a command has attempts. Thread-safe.
 */
final class StallLimit implements AutoCloseable {
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "silkkv-s3");
        thread.setDaemon(true);
        return thread;
      });

  /** For a call that shows no progress before it ends. */
  <T> T call(Callable<T> call, Duration limit) throws IOException, TimeoutException {
    return call(call, limit, () -> 0, () -> {});
  }

  /**
   * @param remainingNanos asked after {@code limit}, and then until it is 0 or less
   * @param abort ends a call that is given up; may block
   */
  <T> T call(Callable<T> call, Duration limit, LongSupplier remainingNanos, Runnable abort)
      throws IOException, TimeoutException {
    Future<T> result = threads.submit(call);
    long nanos = limit.toNanos();
    try {
      while (true) {
        try {
          return result.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          nanos = remainingNanos.getAsLong();
          if (nanos <= 0) {
            throw e;
          }
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      throw e.getCause() instanceof IOException known ? known : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } finally {
      // No interrupt: it would close the file that the next attempt sends.
      if (result.cancel(false)) {
        threads.execute(abort);
      }
    }
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}

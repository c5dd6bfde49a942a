package io.silkkv.ops.ingest;

import io.silkkv.engine.BulkThreads;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;

/** Lets a command's bulk work yield the CPU to a node on the same machine. */
public final class Background {
  private Background() {}

  /** Threads that yield, as do all that they start. From now on the JIT compilers yield too. */
  public static ThreadFactory threads(String name) {
    BulkThreads.includeCompilers();
    return new BulkThreads(name);
  }

  /**
   * Does the work on such a thread, because the caller's could not get its priority back. Passes an
   * interrupt on, and waits for the work to end.
   *
   * @param work throws no checked exception but {@link InterruptedException}
   */
  public static <T> T call(Callable<T> work) throws InterruptedException {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = threads("silkkv-bulk").newThread(task);
    thread.start();
    try {
      return task.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof InterruptedException interrupted) {
        throw interrupted;
      }
      throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
    } finally {
      task.cancel(true);
      thread.join();
    }
  }
}

package io.silkkv.engine;

import java.util.concurrent.ThreadFactory;

/**
 * Makes daemon threads.
 *
 * @deprecated they run like all others: special time slices delay requests where CPU is short
 */
@Deprecated
public record BulkThreads(String name) implements ThreadFactory {
  /** Has no effect. */
  public static void includeCompilers() {}

  @Override
  public Thread newThread(Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}

package io.silkkv.engine;

import io.silkkv.engine.scheduler.Lane;
import io.silkkv.engine.scheduler.ProcessorTurns;
import java.util.concurrent.ThreadFactory;

/** Makes daemon threads that yield the CPU to requests, as those of deep compactions do. */
public record BulkThreads(String name) implements ThreadFactory {
  @Override
  public Thread newThread(Runnable task) {
    Thread thread =
        new Thread(
            () -> {
              new ProcessorTurns().giveWay(Lane.DEEP);
              task.run();
            },
            name);
    thread.setDaemon(true);
    return thread;
  }
}

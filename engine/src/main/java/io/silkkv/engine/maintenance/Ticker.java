package io.silkkv.engine.maintenance;

import io.silkkv.engine.compaction.NodeWriteLoad;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic tasks of a node's engines once a second, on one thread. Without that thread, as
 * in tests, the caller ticks. Thread-safe.
 */
public final class Ticker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Ticker.class);

  private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
  private final NodeWriteLoad writes = new NodeWriteLoad();
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * Adds a task.
   *
   * @param task asks for the work that is due; must not wait and must not fail
   */
  public void add(Runnable task) {
    tasks.add(task);
  }

  /** Removes a task; one call may still be running. */
  public void remove(Runnable task) {
    tasks.remove(task);
  }

  /** Where engines report their writes during a tick. */
  public NodeWriteLoad writes() {
    return writes;
  }

  /** Runs all tasks once. */
  public void tick() {
    writes.tick();
    for (Runnable task : tasks) {
      try {
        task.run();
      } catch (RuntimeException e) {
        // The others must not suffer from it.
        LOG.error("a periodic task of the engines failed", e);
      }
    }
  }

  /** Ticks once a second until closed. */
  public void start() {
    Thread thread = new Thread(this::run, "silkkv-tick");
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    try {
      while (!closed.await(1, TimeUnit.SECONDS)) {
        tick();
      }
    } catch (InterruptedException e) {
      // Only the end of the process interrupts this thread.
      Thread.currentThread().interrupt();
    }
  }

  /** The thread ends after the tick under way. Idempotent. */
  @Override
  public void close() {
    closed.countDown();
  }
}

package io.silkkv.raftsm.sim;

import com.google.common.math.LongMath;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * The time that the disk of a {@link Host} takes for a read of an SST or blob file, and for a sync
 * of a Raft log. Requests do not wait for each other. A task cannot stop halfway, so it sees its
 * reads at once, and its thread then stays busy for as long as they would have taken.
 */
public final class DiskLatency {
  private final World world;
  private Duration read = Duration.ZERO;
  private Duration sync = Duration.ZERO;

  /** The time of all reads so far. */
  private long readNanos;

  DiskLatency(World world) {
    this.world = world;
  }

  public void set(Duration perRead, Duration perSync) {
    read = perRead;
    sync = perSync;
  }

  /** The task that runs has read from a file. */
  public void read() {
    readNanos += read.toNanos();
  }

  /** Runs a task once a log has synced. */
  void afterSync(Runnable task) {
    if (sync.isZero()) {
      task.run();
    } else {
      world.after(sync, task);
    }
  }

  /** For threads that share the reads of a task which waits for them. Their tasks run at once. */
  Executor helpers(int threads) {
    return task -> {
      long before = readNanos;
      task.run();
      long round = Math.max(1, read.toNanos());
      readNanos =
          before
              + round * LongMath.divide(readNanos - before, round * threads, RoundingMode.CEILING);
    };
  }

  /** Passes each task on to the runner, in order, as soon as one of these threads is free. */
  Executor threads(int threads, Executor runner) {
    Queue<Runnable> waiting = new ArrayDeque<>();
    return new Executor() {
      private int reading;

      @Override
      public void execute(Runnable task) {
        waiting.add(task);
        work();
      }

      private void work() {
        while (reading < threads && !waiting.isEmpty()) {
          long before = readNanos;
          runner.execute(waiting.remove());
          if (readNanos > before) {
            reading++;
            world.after(
                Duration.ofNanos(readNanos - before),
                () -> {
                  reading--;
                  work();
                });
          }
        }
      }
    };
  }
}

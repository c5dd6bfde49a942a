package io.silkkv.ops.restore;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Works on the parts of a backup at the same time.
 *
 * @param count how many at once
 */
public record RestoreWorkers(int count) {
  /**
   * The heap of one worker, at most: two SST files in flight to three replicas with 8 MiB each, the
   * block cache, batches, a page of a scan, and buffers.
   */
  public static final long WORKER_BYTES = 80 << 20;

  /** The heap of the rest. The sort of a point's changes ends before the workers begin. */
  private static final long SHARED_BYTES = 128 << 20;

  /** How many fit into a heap. */
  public static int maxFor(long heapBytes) {
    return (int)
        Math.min(Integer.MAX_VALUE, Math.max(1, (heapBytes - SHARED_BYTES) / WORKER_BYTES));
  }

  interface Work<P> {
    void on(P part) throws IOException, InterruptedException;
  }

  /** Ends all work at the first failure, and throws that. */
  <P> void run(List<P> parts, Work<P> work) throws IOException, InterruptedException {
    ExecutorService threads =
        Executors.newFixedThreadPool(
            count,
            task -> {
              Thread thread = new Thread(task, "silkkv-restore");
              thread.setDaemon(true);
              return thread;
            });
    try {
      CompletionService<P> tasks = new ExecutorCompletionService<>(threads);
      // Neighbours tend to share their nodes, so the workers begin far apart.
      int stride = (parts.size() + count - 1) / count;
      for (int first = 0; first < stride; first++) {
        for (int i = first; i < parts.size(); i += stride) {
          P part = parts.get(i);
          var _ =
              tasks.submit(() -> {
                work.on(part);
                return part;
              });
        }
      }
      for (int ended = 0; ended < parts.size(); ended++) {
        tasks.take().get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
    } finally {
      threads.shutdownNow();
      // Lets the workers remove their temporary files.
      threads.awaitTermination(1, TimeUnit.MINUTES);
    }
  }
}

package io.silkkv.engine.testkit;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** For steps that mostly wait, such as the stops of a cluster's nodes. */
public final class Together {
  private Together() {}

  /** A step that may fail. */
  public interface Step<T> {
    void take(T item) throws Exception;
  }

  /**
   * As {@link #forEach}, but the first failure interrupts the other steps, and is thrown as it is.
   */
  public static <T> void all(Collection<T> items, Step<T> step) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      CompletionService<T> steps = new ExecutorCompletionService<>(threads);
      for (T item : items) {
        var _ =
            steps.submit(() -> {
              step.take(item);
              return item;
            });
      }
      for (int i = 0; i < items.size(); i++) {
        steps.take().get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception failure ? failure : e;
    } finally {
      threads.shutdownNow();
      boolean _ = threads.awaitTermination(1, TimeUnit.MINUTES);
    }
  }

  /** Runs a step for each item on a thread of its own, and waits for all. */
  public static <T> void forEach(Collection<T> items, Consumer<T> step) {
    CompletableFuture.allOf(
            items.stream()
                .map(item ->
                    CompletableFuture.runAsync(
                        () -> step.accept(item), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}

package io.silkkv.engine.testkit;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** For steps that mostly wait, such as the stops of a cluster's nodes. */
public final class Together {
  private Together() {}

  /** Runs a step for each item on a thread of its own, and waits for all. */
  public static <T> void forEach(Collection<T> items, Consumer<T> step) {
    CompletableFuture.allOf(
            items.stream()
                .map(
                    item ->
                        CompletableFuture.runAsync(
                            () -> step.accept(item), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}

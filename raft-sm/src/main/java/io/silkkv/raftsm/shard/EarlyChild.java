package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.CorruptionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A store as the child of a split, from the copy of its parent until it has flushed all of the
 * parent's steps. {@link NewShards} has the order of these. Thread-safe.
 */
public final class EarlyChild {
  /** Held, outside of all mutexes, by whoever copies a parent into the store. */
  final Object copying = new Object();

  private final ReplicaStore store;
  private final CheckpointSwap swap;
  private final EarlyMarker mark;

  /** Whether the engine has the marker. Written by any thread. */
  private volatile boolean early;

  /** The parent's last repaired damage before its files were linked. Written under the mutex. */
  private volatile @Nullable CorruptionException repairedBeforeCopy;

  EarlyChild(ReplicaStore store, CheckpointSwap swap, EarlyMarker mark) {
    this.store = store;
    this.swap = swap;
    this.mark = mark;
  }

  /** Whether the engine has the {@link EarlyMarker}. */
  public boolean isEarly() {
    return early;
  }

  /** For each engine that the store opens. */
  void readMarker() throws IOException {
    early = mark.exists();
  }

  /** For a child that has flushed all of its parent's steps. */
  public void deleteMarker() {
    try {
      if (early) {
        mark.delete();
        early = false;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Swaps in a checkpoint of the parent if it is ahead. The parent has all the data, so a failure
   * leaves the store empty, and does not end the node.
   *
   * @param parentRepaired the parent's {@link StoreHealth#repaired} before the checkpoint
   */
  void open(Path checkpoint, long index, @Nullable CorruptionException parentRepaired)
      throws IOException {
    try (StoreEngine.Held held = store.engines().hold()) {
      if (!held.isClosed() && (held.engine() == null || !store.canStore(index))) {
        repairedBeforeCopy = parentRepaired;
        held.swapInOrEmpty(checkpoint);
      }
    }
  }

  /** The child links its parent's files, also those that the parent has replaced since. */
  void inheritDamage(ReplicaStore parent) {
    parent.health().corruption().ifPresent(store.health()::damaged);
    CorruptionException replaced = parent.health().repaired();
    if (early && replaced != null && !replaced.equals(repairedBeforeCopy)) {
      store.health().damaged(replaced);
    }
  }

  /**
   * Starts to store what the child has got from its parent, up to an index.
   *
   * @return its deleted marker. Fails with a {@link CorruptionException}, so that a parent that
   *     waits for it is repaired: it goes back to its files, and makes the child again
   */
  CompletableFuture<EarlyMarker> takeOver(long index) {
    return store
        .flushes()
        .flushUpTo(index)
        .thenApply(position -> {
          if (position.index() < index) {
            throw new CorruptionException(
                swap.engine().toString(), -1, "the new shard of a split was not flushed");
          }
          deleteMarker();
          return mark;
        });
  }
}

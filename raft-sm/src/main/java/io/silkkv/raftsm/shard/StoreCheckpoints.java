package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.transfer.SpareTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes checkpoints of a store, and replaces its engine by checkpoints. Thread-safe. */
public final class StoreCheckpoints {
  /** Held, outside of the store's mutex, by whoever receives or rebuilds a checkpoint. */
  final ReentrantLock receiving = new ReentrantLock();

  private final ReplicaStore store;
  private final StoreSetup setup;
  private final CheckpointSwap swap;

  /** Brings a checkpoint from a peer. */
  @FunctionalInterface
  public interface Download {
    /** Leaves complete and durable files that reach an index; returns their position. */
    LogPosition into(Path directory, long minIndex) throws IOException, InterruptedException;
  }

  /** Files of the shard, and what it knew at their position. */
  record Copy<T>(LogPosition position, ShardState state, T files) {}

  StoreCheckpoints(ReplicaStore store, StoreSetup setup, CheckpointSwap swap) {
    this.store = store;
    this.setup = setup;
    this.swap = swap;
  }

  /**
   * Flushes, and then links or pins the files; null unless the store is just at an index and has
   * all its files.
   */
  <T> @Nullable Copy<T> copyAt(long index, Function<StorageEngine, T> keepFiles) {
    try (StoreEngine.Held held = store.engines().hold()) {
      StorageEngine engine = held.engine();
      if (engine == null || store.health().isHalted() || store.applied().index() != index) {
        return null;
      }
      // Caught under the mutex, so that no step is taken before the halt.
      try {
        held.awaitFlush();
        return new Copy<>(
            engine.flushed(),
            ShardState.decode(engine.attachment(), setup.sessions()),
            keepFiles.apply(engine));
      } catch (CorruptionException cause) {
        store.health().halt(cause);
        return null;
      }
    }
  }

  /**
   * Replaces the engine by a peer's, unless it is intact and reaches an index. Steps that are taken
   * meanwhile may have to be offered again.
   *
   * @throws IOException when no intact copy came; nothing has changed
   */
  public void receive(long index, Download download) throws IOException, InterruptedException {
    receive(index, download, false);
  }

  private void receive(long index, Download download, boolean inPlace)
      throws IOException, InterruptedException {
    receiving.lockInterruptibly();
    try {
      if (store.health().damage() != null || !store.reaches(index)) {
        long min = Math.max(index, store.applied().index());
        LogPosition position;
        try {
          SpareTables.offer(setup.files(), swap.engine(), swap.incoming());
          if (inPlace) {
            empty();
          }
          position = download.into(swap.incoming(), min);
        } finally {
          SpareTables.withdraw(setup.files(), swap.incoming());
        }
        replace(swap.incoming(), position.index(), store.health().damage() != null);
      }
    } finally {
      receiving.unlock();
    }
  }

  /**
   * As {@link #receive}, but the engine is deleted first, except for the tables that the peer has
   * too. After a failure the store is empty.
   */
  public void receiveInPlace(long index, Download download)
      throws IOException, InterruptedException {
    receive(index, download, true);
  }

  private void empty() throws IOException {
    try (StoreEngine.Held held = store.engines().hold()) {
      if (!held.isClosed()) {
        held.empty();
      }
    }
  }

  boolean isReceiving() {
    return receiving.isLocked();
  }

  /**
   * Checks every byte of received files: they may hold damage that their source did not know.
   * Deletes them if so.
   */
  public void verify(Path received) throws IOException {
    try {
      setup.opener().verify(received);
    } catch (CorruptionException e) {
      swap.deleteDirectory(received);
      throw e;
    }
  }

  /** Frees the space of a checkpoint that nobody receives. */
  public void dropIncoming() throws IOException {
    if (receiving.tryLock()) {
      try {
        swap.deleteDirectory(swap.incoming());
      } finally {
        receiving.unlock();
      }
    }
  }

  /** Swaps in a complete and durable checkpoint if it is ahead, or in any case. */
  void replace(Path checkpoint, long index, boolean always) throws IOException {
    try (StoreEngine.Held held = store.engines().hold()) {
      if (held.isClosed() || (!always && held.engine() != null && store.canStore(index))) {
        swap.deleteDirectory(checkpoint);
      } else {
        held.swapInOrEnd(checkpoint);
      }
    }
    store.steps().announceApplied();
  }
}

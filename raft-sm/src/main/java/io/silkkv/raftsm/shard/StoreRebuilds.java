package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.io.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.LongPredicate;

/**
 * Takes a damaged store back to intact files of its own past, one attempt at a time. Thread-safe.
 */
public final class StoreRebuilds {
  private final ReplicaStore store;
  private final StoreSetup setup;
  private final CheckpointSwap swap;

  StoreRebuilds(ReplicaStore store, StoreSetup setup, CheckpointSwap swap) {
    this.store = store;
    this.setup = setup;
    this.swap = swap;
  }

  /**
   * Takes a checkpoint of all applied steps, or of the flushed ones if the store is halted.
   *
   * @param start no key of the shard is smaller
   */
  public StoreRebuild begin(Slice start) throws IOException, InterruptedException {
    store.checkpoints().receiving.lockInterruptibly();
    try (StoreEngine.Held held = store.engines().hold()) {
      StorageEngine engine = held.engine();
      if (engine == null) {
        throw new EngineClosedException(swap.engine().toString());
      }
      if (!store.health().isHalted()) {
        held.awaitFlush();
      }
      return new StoreRebuild(store, setup, engine, start);
    } catch (IOException | RuntimeException | Error failure) {
      end();
      throw failure;
    }
  }

  /** Replaces the file {@code lost-keys} beside the engine's directory, and returns its path. */
  public Path noteLostKeys(String text) throws IOException {
    Path file = swap.engine().resolveSibling("lost-keys");
    new AtomicFile(setup.files(), file).write(text.getBytes(StandardCharsets.US_ASCII));
    return file;
  }

  void end() throws IOException {
    try {
      swap.deleteRebuildFiles();
    } finally {
      store.checkpoints().receiving.unlock();
    }
  }

  /** Swaps in a checkpoint of the store's past. No other replica may have the steps since. */
  void goBackTo(Path checkpoint, long index, LongPredicate replayable) throws IOException {
    try (StoreEngine.Held held = store.engines().hold()) {
      checkReplayable(held, index, replayable);
      held.swapInOrEnd(checkpoint);
    }
  }

  /**
   * Ends a halt by going back to the flushed steps, as a restart does. Does nothing if the files
   * would not open: the running engine may have the only intact copy of a footer.
   *
   * @param replayable whether the log holds all steps after an index; must not wait
   */
  public void reopen(LongPredicate replayable) throws IOException, InterruptedException {
    store.checkpoints().receiving.lockInterruptibly();
    try (StoreEngine.Held held = store.engines().hold()) {
      checkReplayable(held, store.flushed().index(), replayable);
      StorageEngine engine = held.engine();
      if (engine != null && wouldOpen(held, engine)) {
        held.reopen();
      }
    } finally {
      end();
    }
  }

  private boolean wouldOpen(StoreEngine.Held held, StorageEngine engine) throws IOException {
    Path copy = swap.scratch(CheckpointSwap.FLAWED);
    try {
      LogPosition _ = engine.checkpoint(copy);
      held.tryOpening(copy);
      return true;
    } catch (CorruptionException e) {
      return false;
    }
  }

  /** Whether the engine began empty, in the place of one that could not be opened. */
  public boolean hasSetAside() throws IOException {
    return swap.hasSetAside();
  }

  private void checkReplayable(StoreEngine.Held held, long index, LongPredicate replayable)
      throws IOException {
    if (held.isClosed() || (index < store.applied().index() && !replayable.test(index))) {
      throw new IOException(
          "the log of shard " + store.shardId() + " does not go on from index " + index);
    }
  }
}

package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.shard.StoreEngine.Open;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Starts the flushes of a store, under its mutex, so that the stored state describes exactly the
 * flushed position.
 *
 * <p>Engine callbacks never wait for that mutex, because a thread that applies may itself wait for
 * a flush to free memory. They set a flag, on which the holder acts after releasing it.
 * Thread-safe.
 */
public final class StoreFlushes {
  private final ReplicaStore store;

  /** The syncs in other shards' files that its next flush does first. */
  private final Queue<Runnable> beforeFlush = new ConcurrentLinkedQueue<>();

  /** Whether a flush is requested. Written by any thread. */
  private volatile boolean rotationWanted;

  StoreFlushes(ReplicaStore store) {
    this.store = store;
  }

  /** Makes everything that is applied now durable. The future completes with its position. */
  public CompletableFuture<LogPosition> flush() {
    store.mutex.lock();
    try {
      Open now = store.engines().current();
      if (now == null || store.health().isHalted()) {
        throw new EngineClosedException(store.directories().engine().toString());
      }
      // A caller's timeout must not end it for others.
      return rotate(now).copy();
    } catch (EngineException failure) {
      return CompletableFuture.failedFuture(failure);
    } finally {
      store.mutex.unlock();
      rotateIfWanted();
    }
  }

  /** Begins a flush without waiting for the entry that is being applied. */
  public void flushSoon() {
    rotationWanted = true;
    rotateIfWanted();
  }

  /** Completes with the flushed position, which is short of the index if the flush has failed. */
  CompletableFuture<LogPosition> flushUpTo(long index) {
    LogPosition stored = store.flushed();
    return (stored.index() >= index ? CompletableFuture.completedFuture(stored) : flush())
        // A repair that ended the flush may bring newer files.
        .exceptionallyCompose(
            failure -> store.engines().swapped().thenApply(done -> store.flushed()));
  }

  void beforeNextFlush(Runnable sync) {
    beforeFlush.add(sync);
  }

  /** Ends the memtable, and begins its flush. The caller holds the store's mutex. */
  CompletableFuture<LogPosition> rotate(Open now) {
    assert store.mutex.isHeldByCurrentThread() : "invariant 3 of StoreSteps";
    rotationWanted = false;
    return now.engine().rotate(now.state().encode());
  }

  /** The mutex must not be held: it is tried, and the holder checks again after releasing it. */
  void rotateIfWanted() {
    while (rotationWanted && store.mutex.tryLock()) {
      try {
        Open now = store.engines().current();
        rotationWanted = false;
        if (now != null && !store.health().isHalted()) {
          // A flush that fails is reported through the callbacks.
          CompletableFuture<LogPosition> _ = rotate(now);
        }
      } catch (CorruptionException cause) {
        store.health().halt(cause);
      } finally {
        store.mutex.unlock();
      }
    }
  }

  /** Sets the flag; for the holder of the mutex, who calls {@link #rotateIfWanted} afterwards. */
  void wantRotation(boolean wanted) {
    rotationWanted = wanted;
  }

  /** Runs the syncs that must precede a flush. On the engine's flush thread. */
  void beforeFlush(LogPosition position) {
    for (Runnable sync = beforeFlush.poll(); sync != null; sync = beforeFlush.poll()) {
      sync.run();
    }
    store.history().recorder().sync(position.sequence());
  }
}

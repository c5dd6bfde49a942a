package io.silkkv.raftsm.shard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.apply.CommandApplier;
import io.silkkv.raftsm.apply.ShardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Opens a store's engine, puts other files in its place, and closes it. Thread-safe. */
final class StoreEngine implements AutoCloseable {
  private final ReplicaStore store;
  private final StoreSetup setup;
  private final CheckpointSwap swap;

  @GuardedBy("store.mutex")
  private boolean closed;

  // Below: written under the store's mutex, read without it.
  private volatile @Nullable Open open;

  /** Incomplete from the close of an engine until the attempt to open the next has ended. */
  private volatile CompletableFuture<Void> swapped = CompletableFuture.allOf();

  /** An engine in use. */
  record Open(StorageEngine engine, ShardState state, CommandApplier applier) {}

  StoreEngine(ReplicaStore store, StoreSetup setup, CheckpointSwap swap) {
    this.store = store;
    this.setup = setup;
    this.swap = swap;
  }

  @Nullable Open current() {
    return open;
  }

  CompletableFuture<Void> swapped() {
    return swapped;
  }

  /**
   * Opens the engine unless it is open, after finishing a swap that a crash interrupted. One that
   * is too damaged to be opened is set aside, and an empty one takes its place.
   *
   * @param create whether an empty engine is made where there is none
   * @throws EngineException when the engine's files cannot be used
   */
  void open(boolean create) {
    if (open != null) {
      return;
    }
    store.mutex.lock();
    try {
      if (open == null && !closed && (create || swap.exists())) {
        swap.finish();
        swap.deleteRebuildFiles();
        openOrStartEmpty();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open " + swap.engine(), e);
    } finally {
      store.mutex.unlock();
      store.flushes().rotateIfWanted();
    }
  }

  @Override
  public void close() {
    store.mutex.lock();
    try {
      if (!closed) {
        store.history().recorder().close();
      }
      closed = true;
      closeEngine();
      swapped.complete(null);
    } finally {
      store.mutex.unlock();
    }
  }

  /** Sets aside an engine that cannot be opened; an empty one waits for the repair. */
  @GuardedBy("store.mutex")
  private void openOrStartEmpty() throws IOException {
    try {
      openEngine();
    } catch (CorruptionException cause) {
      swap.setAside();
      openEngine();
      store.health().damaged(cause);
    }
  }

  @GuardedBy("store.mutex")
  private void openEngine() throws IOException {
    StorageEngine engine = setup.opener().open(swap.engine(), new Callbacks());
    ShardState state;
    try {
      store.earlyChild().readMarker();
      state = ShardState.decode(engine.attachment(), setup.sessions());
    } catch (IOException | RuntimeException | Error failure) {
      engine.close();
      throw failure;
    }
    use(engine, state);
  }

  @GuardedBy("store.mutex")
  private void use(StorageEngine engine, ShardState state) {
    engine.startClock(state.clock().millis());
    store.expiry().sweepBy(null);
    Open opened = new Open(engine, state, new CommandApplier(engine, state, store.intentMemory()));
    store.setShared(state.shared());
    Slice bound = state.end();
    // An older copy must not take back an end that a reader is about to ask for.
    if (bound != null) {
      store.endAt(bound);
    }
    try {
      store.flushes().wantRotation(opened.applier().shrinkIntents());
    } catch (CorruptionException cause) {
      store.health().damaged(cause);
    }
    open = opened;
    store.publish(opened);
    store.health().setHalted(false);
  }

  @GuardedBy("store.mutex")
  private void closeEngine() {
    Open now = open;
    if (now != null) {
      store.hideEngine();
      swapped = new CompletableFuture<>();
      open = null;
      now.applier().close();
      now.engine().close();
    }
  }

  /** Waits for the step that is being applied. No other is taken until the result is closed. */
  Held hold() {
    store.mutex.lock();
    return new Held();
  }

  /** What only the holder of the mutex may do. Confined to its thread. */
  // The mutex is held from its creation to its close, which the check cannot see.
  @SuppressWarnings("GuardedBy")
  final class Held implements AutoCloseable {
    private Held() {}

    /** Whether the store is closed for good. */
    boolean isClosed() {
      return closed;
    }

    @Nullable StorageEngine engine() {
      Open now = open;
      return now == null ? null : now.engine();
    }

    void awaitFlush() {
      try {
        LogPosition _ = store.flushes().rotate(Objects.requireNonNull(open)).join();
      } catch (CompletionException failure) {
        throw failure.getCause() instanceof EngineException cause ? cause : failure;
      }
    }

    /** As a flush would store it now. */
    ShardState copyOfState() {
      return ShardState.decode(Objects.requireNonNull(open).state().encode(), setup.sessions());
    }

    /** Takes the state for what the engine has got without a step, and begins to flush both. */
    void goOnWith(byte[] state) {
      Open before = Objects.requireNonNull(open);
      before.applier().close();
      store.showAgain();
      use(before.engine(), ShardState.decode(state, setup.sessions()));
      var _ = store.flushes().rotate(Objects.requireNonNull(open));
    }

    /** Opens and closes another engine, which reports damage to this store. */
    void tryOpening(Path directory) {
      setup.opener().open(directory, new Callbacks()).close();
    }

    /** Goes back to the flushed steps. */
    void reopen() throws IOException {
      closeEngine();
      openOrStartEmpty();
    }

    /** Closes the engine, whose files the caller deletes. */
    void forget() {
      closeEngine();
      store.forgetApplied();
    }

    /** Deletes all data, and opens an empty engine. */
    void empty() throws IOException {
      forget();
      swap.discard();
      openEngine();
    }

    /** Puts a complete and durable checkpoint in the engine's place. */
    void swapIn(Path checkpoint) throws IOException {
      if (open != null || !swap.placeFirst(checkpoint)) {
        swap.commit(checkpoint);
        closeEngine();
        swap.finish();
      }
      store.health().markRepaired();
      openOrStartEmpty();
    }

    /** As {@link #swapIn}, for data that others have too: a failure leaves the store empty. */
    void swapInOrEmpty(Path checkpoint) throws IOException {
      try {
        swapIn(checkpoint);
      } catch (IOException | RuntimeException failure) {
        forget();
        var _ = swap.delete();
        throw failure;
      }
    }

    /** As {@link #swapIn}, but a failure ends the node: the store may have lost its only files. */
    void swapInOrEnd(Path checkpoint) throws IOException {
      try {
        swapIn(checkpoint);
      } catch (IOException | RuntimeException | Error failure) {
        store.health().setHalted(true);
        setup.fatal().accept("shard " + store.shardId() + " cannot use a checkpoint", failure);
        throw failure;
      }
    }

    @Override
    public void close() {
      swapped.complete(null);
      store.mutex.unlock();
      store.flushes().rotateIfWanted();
    }
  }

  private final class Callbacks implements EngineListener {
    @Override
    public void flushWanted() {
      store.flushes().flushSoon();
    }

    @Override
    public void flushing(LogPosition position) {
      store.flushes().beforeFlush(position);
    }

    @Override
    public void flushed(LogPosition position) {
      // Snapshots polls the flushed position of each store.
    }

    @Override
    public void damaged(CorruptionException cause) {
      store.health().damaged(cause);
    }

    @Override
    public void failed(EngineException cause) {
      if (cause instanceof CorruptionException corruption) {
        store.health().damaged(corruption);
        // The engine refuses this flush, which halts the store without a wait for the mutex.
        store.flushes().flushSoon();
      } else {
        setup.fatal().accept("the engine of shard " + store.shardId() + " failed", cause);
      }
    }
  }
}

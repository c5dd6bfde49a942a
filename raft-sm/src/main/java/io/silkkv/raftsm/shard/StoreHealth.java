package io.silkkv.raftsm.shard;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.tools.CheckedDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Tracks the known damage in a store's files, and whether the store is halted. Thread-safe. */
public final class StoreHealth {
  private final ReplicaStore store;
  private final FileSystem files;

  /** What cannot be read; null when nothing is known. */
  private final AtomicReference<@Nullable CorruptionException> damage = new AtomicReference<>();

  // Below: written under the store's mutex, read without it.

  /** The damage that the last repair removed. */
  private volatile @Nullable CorruptionException repaired;

  /**
   * Applying failed half-way: the session table may describe commands that the engine does not
   * hold, and must never be stored.
   */
  private volatile boolean halted;

  StoreHealth(ReplicaStore store, FileSystem files) {
    this.store = store;
    this.files = files;
  }

  /** Reads one of its SST or blob files, if it still has it, and takes note of damage. */
  public void check(String name) throws IOException {
    Path directory = store.directories().engine();
    if (files.list(directory).contains(name)) {
      try {
        String _ =
            CheckedDigest.of(
                files, directory.resolve(name), () -> store.engines().current() == null);
      } catch (CorruptionException cause) {
        damaged(cause);
      }
    }
  }

  /** A file cannot be read. Steps that do not need it are still taken. */
  public void damaged(CorruptionException cause) {
    damage.compareAndSet(null, cause);
  }

  /** The next step needs a file that cannot be read. No step is taken until a repair. */
  void halt(CorruptionException cause) {
    store.mutex.lock();
    try {
      halted = true;
      damaged(cause);
    } finally {
      store.mutex.unlock();
    }
  }

  public boolean isHalted() {
    return halted;
  }

  /** What cannot be read; null when nothing is known. */
  public @Nullable String damage() {
    return corruption().map(CorruptionException::getMessage).orElse(null);
  }

  Optional<CorruptionException> corruption() {
    return Optional.ofNullable(damage.get());
  }

  @Nullable CorruptionException repaired() {
    return repaired;
  }

  /** The caller holds the store's mutex. */
  void setHalted(boolean now) {
    halted = now;
  }

  /** An intact checkpoint takes the place of the files. The caller holds the store's mutex. */
  void markRepaired() {
    corruption().ifPresent(cause -> repaired = cause);
    damage.set(null);
  }
}

package io.silkkv.engine.api;

import org.jspecify.annotations.Nullable;

/**
 * A consistent snapshot of an engine at one sequence, pinned until it is closed. Methods may be
 * called from any thread; each cursor belongs to one thread at a time. The versions that only a
 * view still needs stay on disk, so close it soon.
 */
public interface ReadView extends AutoCloseable {
  /** Sequence of the last mutation that this view shows. */
  long sequence();

  /** The engine's clock when the view was opened. No key expires within a view. */
  default long clock() {
    return 0;
  }

  /**
   * The value of a key, or null when it is absent.
   *
   * @throws CorruptionException when a block that is needed is damaged
   */
  @Nullable VersionedValue get(Slice key);

  /** {@link StorageEngine#stored} as of this view. */
  default @Nullable VersionedValue stored(Slice key) {
    return get(key);
  }

  /** Like {@link #cursor}, but also returns expired keys that no delete has removed yet. */
  default Cursor stored(Slice lower, Slice upper) {
    return cursor(lower, upper);
  }

  /** {@link StorageEngine#metadata} as of this view. */
  default @Nullable KeyMetadata metadata(Slice key) {
    return KeyMetadata.of(stored(key));
  }

  /**
   * A cursor over {@code [lower, upper)}; null means open on that side. It starts without position.
   */
  Cursor cursor(@Nullable Slice lower, @Nullable Slice upper);

  /**
   * Like {@link #cursor}, but a move also halts now and then in a long run of keys that are
   * deleted, expired or newer than the view, so that its caller can keep a time limit. See {@link
   * Cursor#live}.
   */
  default Cursor haltingCursor(@Nullable Slice lower, @Nullable Slice upper) {
    return cursor(lower, upper);
  }

  /**
   * A {@link #haltingCursor} that returns every key from {@code lower} on that has a TTL, ended or
   * not, in its newest version. It skips the SST files without such keys, so entries without a TTL
   * may be missing or outdated. In a background view it keeps its data out of the block cache.
   */
  default Cursor expiring(Slice lower) {
    return cursor(lower, null);
  }

  @Override
  void close();
}

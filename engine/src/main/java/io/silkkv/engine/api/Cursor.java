package io.silkkv.engine.api;

/**
 * An iterator over the live keys of a {@link ReadView}, within the bounds given when it was opened.
 * A move that leaves the bounds makes it invalid, until the next seek. Not thread-safe.
 */
public interface Cursor extends AutoCloseable {
  /** Whether the cursor stands on a key. */
  boolean valid();

  /**
   * False when a {@linkplain ReadView#haltingCursor halting cursor} stands on a key that its view
   * does not show. Then it has a {@link #key()} and can move on, but has no value. Requires {@link
   * #valid()}.
   */
  default boolean live() {
    return true;
  }

  /** Moves to the first key within the bounds. */
  void first();

  /** Moves to the last key within the bounds. */
  void last();

  /** Moves to the first key that is at or after {@code key}. */
  void seek(Slice key);

  /** Moves to the last key that is at or before {@code key}. */
  void seekForPrev(Slice key);

  /** Moves to the next key; requires {@link #valid()}. */
  void next();

  /** Moves to the previous key; requires {@link #valid()}. */
  void prev();

  /** The key; valid until the next move, copy it to keep it. Requires {@link #valid()}. */
  Slice key();

  /** The value; valid until the next move, copy it to keep it. Requires {@link #valid()}. */
  Slice value();

  /** Sequence of the mutation that wrote the value. Requires {@link #valid()}. */
  long version();

  /** See {@link WriteBatch.Put}; 0 without a TTL. Requires {@link #valid()}. */
  default long expiresAt() {
    return 0;
  }

  @Override
  void close();

  /**
   * An estimate of the heap that large entries make it hold once it has a position: one entry for
   * each sorted run of tables. Known before the first seek.
   */
  default long blockBytes() {
    return 0;
  }
}

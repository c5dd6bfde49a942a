package io.silkkv.engine.range;

import org.jspecify.annotations.Nullable;

/**
 * Sequences, newest first. A list that shares its end with others, so that a deletion of a range
 * that was deleted often costs no more than the first one. Immutable.
 */
final class Sequences {
  /** Of one link. */
  static final int HEAP_BYTES = 32;

  final long newest;
  final @Nullable Sequences older;
  final int count;

  Sequences(long newest, @Nullable Sequences older) {
    this.newest = newest;
    this.older = older;
    this.count = count(older) + 1;
  }

  static int count(@Nullable Sequences any) {
    return any == null ? 0 : any.count;
  }
}

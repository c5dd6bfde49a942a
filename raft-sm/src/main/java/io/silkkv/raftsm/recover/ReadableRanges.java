package io.silkkv.raftsm.recover;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.raftsm.recover.KnownRanges.Range;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the keys that an engine can answer for. It claims too few rather than too many. */
final class ReadableRanges {
  private ReadableRanges() {}

  /**
   * One range, or with damage those before the first bad block and behind the last.
   *
   * @param known what maps and logs say of the shard; its keys prove the rest
   * @param splitAt its exact end, if it was ever split
   */
  static List<Range> of(
      StorageEngine engine, @Nullable Range known, @Nullable Slice splitAt, boolean damaged) {
    Slice start = known == null ? null : known.start();
    Walk up;
    Walk down;
    try (ReadView view = engine.view()) {
      up = walk(() -> view.cursor(start, splitAt), Cursor::first, damaged ? Cursor::next : null);
      down =
          walk(() -> view.cursor(start, splitAt), Cursor::last, up.stuck() ? Cursor::prev : null);
    }
    Slice from = start == null ? up.first() : start;
    Slice to = splitAt == null ? end(known, down.first()) : splitAt;
    return (up.stuck()
            ? Stream.concat(range(from, up.last()), range(down.last(), to))
            : range(from, to))
        .toList();
  }

  private static @Nullable Slice end(@Nullable Range known, @Nullable Slice lastKey) {
    if (known != null && (lastKey == null || lastKey.compareTo(known.end()) < 0)) {
      return known.end();
    }
    return lastKey == null
        ? null
        : Slice.wrap(Arrays.copyOf(lastKey.toByteArray(), lastKey.length() + 1));
  }

  private static Stream<Range> range(@Nullable Slice start, @Nullable Slice end) {
    return start == null || end == null || start.compareTo(end) >= 0
        ? Stream.empty()
        : Stream.of(new Range(start, end));
  }

  /** The first and last key that a cursor stood on, and whether damage stopped it. */
  private record Walk(@Nullable Slice first, @Nullable Slice last, boolean stuck) {}

  private static Walk walk(
      Supplier<Cursor> cursors, Consumer<Cursor> begin, @Nullable Consumer<Cursor> step) {
    Slice first = null;
    Slice last = null;
    try (Cursor cursor = cursors.get()) {
      begin.accept(cursor);
      first = cursor.valid() ? cursor.key().copy() : null;
      while (step != null && cursor.valid()) {
        last = cursor.key().copy();
        step.accept(cursor);
      }
      return new Walk(first, last, false);
    } catch (CorruptionException damage) {
      return new Walk(first, last, true);
    }
  }
}

package io.silkkv.engine.sstable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeDeletion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Where scans have found the entries of one table hidden by a range tombstone. A table that was
 * written while a view was open can hold entries from before and after the tombstone, and its index
 * does not tell them apart. So one scan steps over the hidden ones, and later scans seek past them.
 *
 * <p>Thread-safe; the lock is a leaf.
 */
final class HiddenSpans {
  /** Beyond this, the shortest span is forgotten. */
  private static final int MAX_SPANS = 16;

  /** The most steps of one skip, so that a halting cursor still returns soon. */
  private static final int MAX_STEPS = 16;

  /** No two have an entry in common. */
  @GuardedBy("this")
  private final List<Span> spans = new ArrayList<>();

  private record Position(Slice key, long sequence) {
    static Position of(InternalIterator entries) {
      return new Position(entries.key().copy(), entries.sequence());
    }

    boolean isBefore(Position other) {
      int order = key.compareTo(other.key);
      return order < 0 || (order == 0 && sequence > other.sequence);
    }
  }

  /**
   * Consecutive entries, both ends included.
   *
   * @param newest their largest sequence
   * @param steps what it took to find them
   */
  private record Span(Position first, Position last, long newest, long steps) {
    boolean overlaps(Position from, Position to) {
      return !last.isBefore(from) && !to.isBefore(first);
    }

    Span join(Span other) {
      return new Span(
          first.isBefore(other.first) ? first : other.first,
          last.isBefore(other.last) ? other.last : last,
          Math.max(newest, other.newest),
          steps + other.steps);
    }
  }

  /** {@link InternalIterator#skip} for an iterator of the table. */
  void skip(InternalIterator entries, RangeDeletion tombstone, boolean ascending) {
    Position from = Position.of(entries);
    Position edge = edge(from, tombstone.sequence(), ascending);
    if (edge.equals(from)) {
      explore(entries, from, tombstone, ascending);
    } else if (tombstone.hides(edge.key, edge.sequence)) {
      entries.seek(edge.key, edge.sequence);
    } else {
      entries.seekPast(tombstone, ascending);
    }
  }

  /** How far from a position all entries are known to be older than a sequence. */
  private synchronized Position edge(Position from, long sequence, boolean ascending) {
    for (Span span : spans) {
      if (span.newest < sequence && span.overlaps(from, from)) {
        return ascending ? span.last : span.first;
      }
    }
    return from;
  }

  /** While hidden entries go on, it stops on one, which joins this span to the next. */
  private void explore(
      InternalIterator entries, Position from, RangeDeletion tombstone, boolean ascending) {
    long newest = from.sequence;
    for (int steps = 0; steps < MAX_STEPS; steps++) {
      entries.step(ascending);
      if (!entries.valid() || !tombstone.hides(entries.key(), entries.sequence())) {
        return;
      }
      newest = Math.max(newest, entries.sequence());
    }
    Position to = Position.of(entries);
    add(new Span(ascending ? from : to, ascending ? to : from, newest, MAX_STEPS));
  }

  private synchronized void add(Span found) {
    Span joined = found;
    for (int i = spans.size() - 1; i >= 0; i--) {
      if (spans.get(i).overlaps(found.first, found.last)) {
        joined = joined.join(spans.remove(i));
      }
    }
    if (spans.size() == MAX_SPANS) {
      spans.remove(Collections.min(spans, Comparator.comparingLong(Span::steps)));
    }
    spans.add(joined);
  }
}

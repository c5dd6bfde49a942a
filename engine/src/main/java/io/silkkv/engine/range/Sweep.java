package io.silkkv.engine.range;

import io.silkkv.engine.api.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges sorted runs of fragments in one pass. A fragment that overlaps no other is handed on as it
 * is, so a merged list shares it with its source. Not thread-safe.
 */
final class Sweep {
  /** Of the runs that have fragments left. */
  private final List<Head> heads = new ArrayList<>();

  /** The heads with the smallest key; reused by each step. */
  private final List<Head> first = new ArrayList<>();

  /**
   * @param from the key at which the result is cut off; null for the beginning
   */
  Sweep(List<FragmentRun> runs, @Nullable Slice from) {
    for (FragmentRun run : runs) {
      Head head = new Head(run, from);
      if (head.settle()) {
        heads.add(head);
        if (from != null && head.start.compareTo(from) < 0) {
          head.start = from;
        }
      }
    }
  }

  /** The next fragment, with the sequences of all runs that cover it; null at the end. */
  @Nullable Fragment next() {
    if (heads.isEmpty()) {
      return null;
    }
    Slice next = findFirst();
    Head only = first.get(0);
    Fragment whole = only.fragment();
    if (first.size() == 1
        && whole.compareStartTo(only.start) == 0
        && (next == null || whole.compareEndTo(next) <= 0)) {
      advance(only);
      return whole;
    }
    Slice end = next == null ? whole.end() : next;
    for (Head head : first) {
      end = head.fragment().compareEndTo(end) < 0 ? head.fragment().end() : end;
    }
    Fragment cut = whole.over(only.start, end);
    Fragment merged = first.size() == 1 ? cut : cut.deletedAt(sequencesOfFirst());
    for (Head head : first) {
      if (head.fragment().compareEndTo(end) == 0) {
        advance(head);
      } else {
        head.start = end;
      }
    }
    return merged;
  }

  /** Returns the second smallest key of the heads; null when all have the same. */
  private @Nullable Slice findFirst() {
    first.clear();
    Slice second = null;
    for (Head head : heads) {
      int order = first.isEmpty() ? 0 : head.start.compareTo(first.get(0).start);
      if (order < 0) {
        second = first.get(0).start;
        first.clear();
      }
      if (order <= 0) {
        first.add(head);
      } else if (second == null || head.start.compareTo(second) < 0) {
        second = head.start;
      }
    }
    return second;
  }

  private long[] sequencesOfFirst() {
    return first.stream()
        .flatMapToLong(head -> Arrays.stream(head.fragment().sequences()))
        .map(sequence -> -sequence)
        .sorted()
        .distinct()
        .map(negated -> -negated)
        .toArray();
  }

  private void advance(Head head) {
    head.index++;
    if (!head.settle()) {
      heads.remove(head);
    }
  }

  /** A position in a run. */
  private static final class Head {
    private final List<RangeDeletions> parts;
    private int part;
    private int index;

    /** From where on its fragment has not been handed on. */
    private Slice start = Slice.EMPTY;

    Head(FragmentRun run, @Nullable Slice from) {
      this.parts = run.parts();
      if (from != null) {
        this.part = run.indexFor(from);
        this.index = parts.get(part).firstEndingBehind(from);
      }
    }

    Fragment fragment() {
      return parts.get(part).fragment(index);
    }

    /** Moves on to the next part if need be; false after the last one. */
    boolean settle() {
      if (index == parts.get(part).size()) {
        index = 0;
        if (++part == parts.size()) {
          return false;
        }
      }
      start = fragment().start();
      return true;
    }
  }
}

package io.silkkv.engine.range;

import io.silkkv.engine.api.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The range deletions of several tables and memtables, asked as one. Nothing is merged in advance,
 * so it costs a reference for each list, however long that is. A question takes one binary search
 * for each list that overlaps the others. Immutable.
 */
public final class RangeUnion {
  /** Decides which sequences of a fragment are still needed. */
  @FunctionalInterface
  public interface Needed {
    /**
     * @param newer the next newer sequence of the same fragment that is kept; 0 when there is none
     */
    boolean test(Slice start, Slice end, long newer, long sequence);
  }

  private final List<FragmentRun> runs;

  private RangeUnion(List<FragmentRun> runs) {
    this.runs = runs;
  }

  public static RangeUnion of(RangeDeletions only) {
    return new RangeUnion(List.of()).plus(only);
  }

  public static RangeUnion of(Collection<RangeDeletions> lists) {
    List<RangeDeletions> byStart = new ArrayList<>(lists);
    byStart.removeIf(RangeDeletions::isEmpty);
    byStart.sort(Comparator.comparing(RangeDeletions::start));
    List<List<RangeDeletions>> runs = new ArrayList<>();
    for (RangeDeletions list : byStart) {
      int at = 0;
      while (at < runs.size() && !endsBefore(runs.get(at), list.start())) {
        at++;
      }
      if (at == runs.size()) {
        runs.add(new ArrayList<>());
      }
      runs.get(at).add(list);
    }
    return new RangeUnion(runs.stream().map(FragmentRun::new).toList());
  }

  private static boolean endsBefore(List<RangeDeletions> run, Slice key) {
    RangeDeletions last = run.getLast();
    return last.fragment(last.size() - 1).compareEndTo(key) <= 0;
  }

  /** These and one more list. */
  public RangeUnion plus(RangeDeletions list) {
    if (list.isEmpty()) {
      return this;
    }
    List<FragmentRun> more = new ArrayList<>(runs);
    more.add(new FragmentRun(List.of(list)));
    return new RangeUnion(more);
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  /** The newest deletion of a key that is not newer than a limit; 0 when there is none. */
  public long newestOf(Slice key, long limit) {
    long newest = 0;
    for (int i = 0; i < runs.size(); i++) {
      newest = Math.max(newest, runs.get(i).partFor(key).newestOf(key, limit));
    }
    return newest;
  }

  /** The fragment around a key of the deletion that {@link #newestOf} has returned for it. */
  public RangeDeletion around(Slice key, long sequence) {
    for (FragmentRun run : runs) {
      Fragment covering = run.partFor(key).covering(key);
      if (covering != null && covering.newestUpTo(sequence) == sequence) {
        return new RangeDeletion(covering.start(), covering.end(), sequence);
      }
    }
    throw new IllegalArgumentException(key + " was not deleted at " + sequence);
  }

  /** The oldest deletion of a key that is newer than a sequence; 0 when there is none. */
  public long oldestAfter(Slice key, long sequence) {
    long oldest = 0;
    for (int i = 0; i < runs.size(); i++) {
      long found = runs.get(i).partFor(key).oldestAfter(key, sequence);
      if (found > 0 && (oldest == 0 || found < oldest)) {
        oldest = found;
      }
    }
    return oldest;
  }

  /**
   * When the last of the keys of {@code [from, to]} was deleted, of each key the first time after a
   * sequence; 0 when one of them was not.
   */
  public long allDeletedAt(Slice from, Slice to, long sequence) {
    long last = 0;
    Slice covered = from;
    Sweep sweep = new Sweep(runs, from);
    for (Fragment each = sweep.next(); each != null; each = sweep.next()) {
      long deleted = each.oldestAfter(sequence);
      if (each.compareStartTo(covered) > 0 || deleted == 0) {
        return 0;
      }
      last = Math.max(last, deleted);
      if (each.compareEndTo(to) > 0) {
        return last;
      }
      covered = each.end();
    }
    return 0;
  }

  /**
   * What lies in {@code [from, to)} and is still needed, as one list. Takes no memory for the rest.
   *
   * @param from null for the beginning
   * @param to null for the end
   */
  public RangeDeletions merged(@Nullable Slice from, @Nullable Slice to, Needed needed) {
    List<Fragment> left = new ArrayList<>();
    Sweep sweep = new Sweep(runs, from);
    for (Fragment each = sweep.next(); each != null; each = sweep.next()) {
      if (to != null && each.compareStartTo(to) >= 0) {
        break;
      }
      Fragment inside =
          to != null && each.compareEndTo(to) > 0 ? each.over(each.start(), to) : each;
      Fragment kept = filter(inside, needed);
      if (kept != null) {
        append(left, kept);
      }
    }
    return RangeDeletions.of(left);
  }

  private static @Nullable Fragment filter(Fragment fragment, Needed needed) {
    Slice start = fragment.start();
    Slice end = fragment.end();
    long[] sequences = fragment.sequences();
    int kept = 0;
    for (int i = 0; i < sequences.length; i++) {
      if (needed.test(start, end, kept == 0 ? 0 : sequences[kept - 1], sequences[i])) {
        sequences[kept++] = sequences[i];
      }
    }
    if (kept == sequences.length) {
      return fragment;
    }
    return kept == 0 ? null : fragment.deletedAt(Arrays.copyOf(sequences, kept));
  }

  /** Neighbours that were deleted at the same time become one again. */
  private static void append(List<Fragment> fragments, Fragment next) {
    Fragment last = fragments.isEmpty() ? null : fragments.getLast();
    if (last != null && last.hasSequencesOf(next) && last.compareEndTo(next.start()) == 0) {
      fragments.set(fragments.size() - 1, last.over(last.start(), next.end()));
    } else {
      fragments.add(next);
    }
  }
}

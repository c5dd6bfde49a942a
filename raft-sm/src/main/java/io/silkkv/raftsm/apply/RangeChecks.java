package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Condition.NoneNewer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Judges range conditions by the keys of an engine, and remembers what it has proven. However the
 * conditions of a command overlap, it searches no key twice for them. Not thread-safe.
 */
final class RangeChecks {

  /** Finds the first live key of a range that is newer than a sequence. It finds ever fewer. */
  interface Search {
    @Nullable Slice firstNewer(Slice start, Slice end, long sequence);
  }

  private final Search search;

  /** Conditions that hold, by their starts. They do not overlap. */
  private final NavigableMap<Slice, NoneNewer> proven = new TreeMap<>();

  RangeChecks(Search search) {
    this.search = search;
  }

  /**
   * The index of the first range condition that fails; the number of conditions if none does.
   *
   * @param knownToFail those that fail without a search
   */
  int firstFailed(List<Condition> conditions, Predicate<NoneNewer> knownToFail) {
    List<Map.Entry<Integer, NoneNewer>> ranges = new ArrayList<>();
    for (int i = 0; i < conditions.size(); i++) {
      if (conditions.get(i) instanceof NoneNewer range) {
        ranges.add(Map.entry(i, range));
      }
    }
    // What holds for one sequence holds for all later ones.
    ranges.sort(Comparator.comparingLong(each -> each.getValue().sequence()));
    int first = conditions.size();
    for (Map.Entry<Integer, NoneNewer> each : ranges) {
      if (each.getKey() < first && (knownToFail.test(each.getValue()) || !holds(each.getValue()))) {
        first = each.getKey();
      }
    }
    return first;
  }

  private boolean holds(NoneNewer condition) {
    Slice at = condition.key();
    Slice newer = null;
    while (newer == null && at.compareTo(condition.end()) < 0) {
      NoneNewer known = provenAt(at);
      Slice next = known != null ? known.end() : proven.higherKey(at);
      Slice end = next != null && next.compareTo(condition.end()) < 0 ? next : condition.end();
      if (known == null || known.sequence() > condition.sequence()) {
        newer = search.firstNewer(at, end, condition.sequence());
      }
      at = newer == null ? end : newer;
    }
    if (condition.key().compareTo(at) < 0) {
      remember(new NoneNewer(condition.key(), at, condition.sequence()));
    }
    return newer == null;
  }

  private @Nullable NoneNewer provenAt(Slice key) {
    Map.Entry<Slice, NoneNewer> floor = proven.floorEntry(key);
    return floor != null && key.compareTo(floor.getValue().end()) < 0 ? floor.getValue() : null;
  }

  /** It takes the place of the pieces that it was proven from, so no later one walks them again. */
  private void remember(NoneNewer held) {
    NoneNewer first = provenAt(held.key());
    if (first != null
        && first.sequence() <= held.sequence()
        && first.end().compareTo(held.end()) >= 0) {
      return;
    }
    NoneNewer last = provenAt(held.end());
    if (first != null && first.key().compareTo(held.key()) < 0) {
      proven.put(first.key(), new NoneNewer(first.key(), held.key(), first.sequence()));
    }
    if (last != null) {
      proven.put(held.end(), new NoneNewer(held.end(), last.end(), last.sequence()));
    }
    proven.subMap(held.key(), held.end()).clear();
    proven.put(held.key(), held);
  }
}

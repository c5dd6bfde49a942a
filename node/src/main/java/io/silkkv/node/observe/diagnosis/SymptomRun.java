package io.silkkv.node.observe.diagnosis;

import com.google.common.collect.Range;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Intervals with symptoms that follow each other closely, at any nodes.
 *
 * @param symptoms in the order of their beginnings
 */
record SymptomRun(long fromMillis, long toMillis, List<Symptoms> symptoms) {
  /** A shorter calm does not end a stretch: one calm interval may lie within a failover. */
  static final long GAP_MILLIS = 3_000;

  /** In the order of time. */
  static List<SymptomRun> find(RecordedPast past, Predicate<Symptoms> counts) {
    List<Symptoms> found = new ArrayList<>(past.symptoms().filter(counts).toList());
    found.sort(Comparator.comparingLong(each -> Intervals.start(each.interval())));
    List<SymptomRun> stretches = new ArrayList<>();
    int first = 0;
    long end = Long.MIN_VALUE;
    for (int at = 0; at < found.size(); at++) {
      end = Math.max(end, found.get(at).interval().getEndMillis());
      if (at + 1 == found.size()
          || Intervals.start(found.get(at + 1).interval()) - end > GAP_MILLIS) {
        long from = Intervals.start(found.get(first).interval());
        stretches.add(new SymptomRun(from, end, List.copyOf(found.subList(first, at + 1))));
        first = at + 1;
      }
    }
    return stretches;
  }

  Range<Long> span() {
    return Range.closedOpen(fromMillis, toMillis);
  }

  /** The seconds that it has cost clients, roughly. */
  double cost() {
    return symptoms.stream()
        .mapToDouble(each ->
            each.delayCost() + each.stallCost() + each.hotKey().map(Symptoms::cost).orElse(0.0))
        .sum();
  }
}

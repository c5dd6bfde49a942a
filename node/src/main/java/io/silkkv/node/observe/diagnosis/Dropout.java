package io.silkkv.node.observe.diagnosis;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.silkkv.v1.Absence;
import io.silkkv.v1.Interval;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A time in which a node could not vote. One that is paused or cut off goes on recording, so it has
 * no {@link Absence}.
 *
 * @param observer the node that had no link to it; null if it was gone for all
 */
record Dropout(String node, Range<Long> span, State state, @Nullable String observer) {
  /** What the node was, in words that follow "it was". An earlier one stands for a mix. */
  enum State {
    UNREACHABLE("down or cut off"),
    DOWN("down"),
    STOPPED("shut down"),
    PAUSED("paused"),
    COLLECTING("paused by its garbage collector"),
    CUT_OFF("cut off");

    final String words;

    State(String words) {
      this.words = words;
    }
  }

  static List<Dropout> find(Absences absences, RecordedPast past) {
    List<Dropout> gone = new ArrayList<>();
    for (Absence each : absences.downtimes()) {
      State state =
          each.getKind() == Absence.Kind.STOPPED
              ? State.STOPPED
              : Absences.isRestart(each) ? State.DOWN : State.UNREACHABLE;
      gone.add(new Dropout(each.getNodeId(), Absences.span(each), state, null));
    }
    past.symptoms()
        .filter(each -> endsInPause(each.interval()))
        .forEach(each -> gone.add(pause(each)));
    List<Dropout> all = new ArrayList<>(gone);
    for (String observer : past.nodes()) {
      cuts(observer, past).stream()
          .filter(cut -> gone.stream().noneMatch(each -> each.explains(cut)))
          .forEach(all::add);
    }
    return all;
  }

  /**
   * A pause that is longer than a period stretches its interval, which ends with it. The next one
   * may tell of the same pause, and a merged one does not tell where it lay.
   */
  private static boolean endsInPause(Interval interval) {
    long millis = pauseMillis(interval);
    long period = Intervals.PERIOD.toMillis();
    return millis > period
        && millis <= interval.getMillis() + period / 4
        && interval.getMillis() <= millis + Gaps.SLACK_MILLIS;
  }

  private static long pauseMillis(Interval interval) {
    return Math.round(1e3 * Intervals.standstill(interval));
  }

  private static Dropout pause(Symptoms symptoms) {
    Interval interval = symptoms.interval();
    long end = interval.getEndMillis();
    return new Dropout(
        symptoms.node(),
        Range.closedOpen(end - pauseMillis(interval), end),
        interval.getLongestGc() > interval.getLongestCpuWait() ? State.COLLECTING : State.PAUSED,
        null);
  }

  /** Probes also time out at a busy node, so silence counts only where calls found no leader. */
  private static List<Dropout> cuts(String observer, RecordedPast past) {
    Map<String, RangeSet<Long>> silent = new TreeMap<>();
    for (Interval each : past.during(observer, Long.MIN_VALUE, Long.MAX_VALUE)) {
      // Intervals follow each other only to within their rounding.
      long from = Intervals.start(each) - Intervals.PERIOD.toMillis() / 20;
      for (String node : each.getUnansweredList()) {
        silent
            .computeIfAbsent(node, first -> TreeRangeSet.create())
            .add(Range.closedOpen(from, each.getEndMillis()));
      }
    }
    List<Dropout> cuts = new ArrayList<>();
    silent.forEach((node, spans) ->
        spans.asRanges().stream()
            .filter(span ->
                past.during(observer, span.lowerEndpoint(), span.upperEndpoint()).stream()
                    .anyMatch(each -> each.getLeaderless() > 0))
            .forEach(span -> cuts.add(new Dropout(node, span, State.CUT_OFF, observer))));
    return cuts;
  }

  /** Whether an end of the link was gone then or just before: probes fail late. */
  private boolean explains(Dropout cut) {
    return (node.equals(cut.node) || node.equals(cut.observer))
        && overlaps(
            Range.closedOpen(
                cut.span.lowerEndpoint() - Gaps.SLACK_MILLIS, cut.span.upperEndpoint()));
  }

  boolean overlaps(Range<Long> other) {
    return span.lowerEndpoint() < other.upperEndpoint()
        && span.upperEndpoint() > other.lowerEndpoint();
  }

  boolean isPause() {
    return state == State.PAUSED || state == State.COLLECTING;
  }

  /** Whether it keeps one node from voting for another, or for itself. */
  boolean parts(String one, String other) {
    return observer == null
        ? node.equals(one) || node.equals(other)
        : (node.equals(one) && observer.equals(other))
            || (node.equals(other) && observer.equals(one));
  }
}

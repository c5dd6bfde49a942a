package io.silkkv.node.observe.console;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.observe.diagnosis.Intervals;
import io.silkkv.v1.Absence;
import io.silkkv.v1.ConsoleEvent;
import io.silkkv.v1.ConsoleHistory;
import io.silkkv.v1.ConsoleSlowCall;
import io.silkkv.v1.Event;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowCallLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the console shows of a period of time, the last minutes or any other: the nodes' recordings,
 * and what they lack. Immutable.
 */
final class ConsoleSeries {
  private static final int POINTS = 300;
  private static final int EVENTS = 200;
  private static final long PERIOD_MILLIS = Intervals.PERIOD.toMillis();

  /** Records may be this far apart by chance. */
  private static final long SLACK_MILLIS = 3 * PERIOD_MILLIS / 2;

  /** Kinds of events that each replica of a group reports. */
  private static final Set<String> SEEN_BY_ALL =
      Set.of("leader_changed", "members_changed", "roster_changed", "split");

  private final List<String> nodes;
  private final Map<String, Recording> recordings;
  private final long fromMillis;
  private final long toMillis;

  /** Reads the recordings of those nodes that answer. */
  ConsoleSeries(Inquiry inquiry, List<String> nodes, long fromMillis, long toMillis) {
    this.nodes = nodes;
    this.recordings = inquiry.read(fromMillis, toMillis, wanted());
    this.fromMillis = fromMillis;
    this.toMillis = toMillis;
  }

  /** What is asked of a node, without the times. */
  static GetRecordingRequest.Builder wanted() {
    return GetRecordingRequest.newBuilder()
        .setMostIntervals(POINTS)
        .setMostSlowCalls(Overview.SLOW_CALLS);
  }

  /**
   * Adds the curves and the gaps.
   *
   * @param chosen the node whose curves are wanted; empty for those of all
   * @param nowMillis the intervals that are under way then would be missing from a sum
   */
  void addCurves(ConsoleHistory.Builder history, String chosen, long nowMillis) {
    long end = Math.max(fromMillis, Math.min(toMillis, nowMillis - PERIOD_MILLIS));
    long step = Math.max(PERIOD_MILLIS, (toMillis - fromMillis) / POINTS);
    List<List<Interval>> drawn =
        nodes.stream()
            .filter(node -> chosen.isEmpty() || chosen.equals(node))
            .map(node -> recording(node).getIntervalsList())
            .toList();
    long began = nodes.stream().mapToLong(this::start).min().orElse(fromMillis);
    history
        .setFromMillis(Math.min(began, end))
        .setToMillis(end)
        .setPeriodMillis((int) step)
        .putAllCurves(Intervals.curves(drawn, end, step, (int) ((end - fromMillis) / step) + 1));
    nodes.forEach(node -> history.addAllGaps(gaps(node, end)));
  }

  private Recording recording(String node) {
    return recordings.getOrDefault(node, Recording.getDefaultInstance());
  }

  /** Before a new node's first record, nothing is missing. */
  private long start(String node) {
    Recording recording = recording(node);
    boolean isNew =
        recording.getIntervalsCount() > 0 && Inquiry.beganMillis(recording) != Long.MIN_VALUE;
    return isNew
        ? Math.max(fromMillis, span(recording.getIntervals(0)).lowerEndpoint())
        : fromMillis;
  }

  private List<Absence> gaps(String node, long endMillis) {
    RangeSet<Long> missing = TreeRangeSet.create();
    missing.add(Range.closedOpen(Math.min(start(node), endMillis), endMillis));
    recording(node).getIntervalsList().forEach(interval -> missing.remove(span(interval)));
    return missing.asRanges().stream()
        .filter(gap -> gap.upperEndpoint() - gap.lowerEndpoint() > SLACK_MILLIS)
        .map(gap ->
            Absence.newBuilder()
                .setNodeId(node)
                .setFromMillis(gap.lowerEndpoint())
                .setToMillis(gap.upperEndpoint())
                .build())
        .toList();
  }

  private static Range<Long> span(Interval interval) {
    long end = interval.getEndMillis();
    return Range.closedOpen(end - interval.getMillis(), end);
  }

  /** Adds the events and the slowest calls. */
  void addLogs(ConsoleHistory.Builder history) {
    List<ConsoleEvent> events = new ArrayList<>();
    recordings.forEach((node, recording) ->
        recording.getEventsList().stream()
            .filter(event -> event.getUnixMillis() >= fromMillis)
            .filter(event -> event.getUnixMillis() <= toMillis)
            .map(event -> ConsoleEvent.newBuilder().setNodeId(node).setEvent(event).build())
            .forEach(events::add));
    once(events).stream()
        .sorted(Comparator.comparingLong(each -> -each.getEvent().getUnixMillis()))
        .limit(EVENTS)
        .forEach(history::addEvents);
    for (SlowCallLine call : Inquiry.slowest(recordings, Overview.SLOW_CALLS)) {
      history.addSlowCalls(
          0,
          ConsoleSlowCall.newBuilder()
              .setNodeId(call.getNodeId())
              .setLine(call.getLine())
              .setUnixMillis(call.getUnixMillis()));
    }
  }

  /**
   * Keeps the first report of what several nodes saw. When a node repeats itself, it happened
   * again.
   */
  private static List<ConsoleEvent> once(List<ConsoleEvent> reports) {
    reports.sort(Comparator.comparingLong(each -> each.getEvent().getUnixMillis()));
    Map<Event, Set<String>> reporters = new HashMap<>();
    List<ConsoleEvent> first = new ArrayList<>();
    for (ConsoleEvent report : reports) {
      Event what = report.getEvent().toBuilder().clearUnixMillis().build();
      Set<String> nodes = reporters.get(what);
      if (nodes == null
          || !SEEN_BY_ALL.contains(what.getKind())
          || !nodes.add(report.getNodeId())) {
        reporters.put(what, new HashSet<>(Set.of(report.getNodeId())));
        first.add(report);
      }
    }
    return first;
  }
}

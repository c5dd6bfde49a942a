package io.silkkv.node.observe.diagnosis;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.common.primitives.Longs;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Absence;
import io.silkkv.v1.Interval;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The {@link Gaps} of all nodes, with what the other nodes saw of them meanwhile. Immutable. */
final class Absences {
  private final List<Absence> all = new ArrayList<>();

  /**
   * @param gaps a node that cannot be asked has one for the whole time
   * @param read the time of which {@code past} tells
   */
  Absences(List<Absence> gaps, RecordedPast past, Range<Long> read) {
    for (Absence gap : gaps) {
      RangeSet<Long> missing = TreeRangeSet.create();
      Absence.Kind kind = gap.getKind();
      if (kind == Absence.Kind.UNRECORDED) {
        kind = Absence.Kind.UNREACHABLE;
        missing.addAll(
            lasting(silence(gap.getNodeId(), past, read.upperEndpoint()).subRangeSet(span(gap))));
      } else {
        missing.add(Range.closedOpen(lastHeard(gap, past), gap.getToMillis()));
      }
      for (Range<Long> span : missing.asRanges()) {
        all.add(of(gap.getNodeId(), kind, span));
      }
      lasting(missing.complement().subRangeSet(span(gap)))
          .forEach(span -> all.add(of(gap.getNodeId(), Absence.Kind.UNRECORDED, span)));
    }
  }

  static Absence of(String node, Absence.Kind kind, Range<Long> span) {
    return Absence.newBuilder()
        .setNodeId(node)
        .setKind(kind)
        .setFromMillis(span.lowerEndpoint())
        .setToMillis(span.upperEndpoint())
        .build();
  }

  static Range<Long> span(Absence absence) {
    return Range.closedOpen(absence.getFromMillis(), absence.getToMillis());
  }

  private static List<Range<Long>> lasting(RangeSet<Long> spans) {
    return spans.asRanges().stream()
        .filter(span -> Intervals.length(span) > Gaps.SLACK_MILLIS)
        .toList();
  }

  /**
   * A node outlives its recording if its disk is full, or if a power cut takes the last records.
   */
  private static long lastHeard(Absence gap, RecordedPast past) {
    long last = gap.getFromMillis();
    for (String observer : past.nodes()) {
      for (Interval each : past.during(observer, gap.getFromMillis(), gap.getToMillis())) {
        // After a silence or near the end, an answer may be that of the new process.
        if (!Intervals.heard(each, gap.getNodeId())
            || each.getEndMillis() > gap.getToMillis() - Gaps.SLACK_MILLIS
            || Intervals.start(each) > last + each.getMillis() + Gaps.SLACK_MILLIS) {
          break;
        }
        last = Math.max(last, Intervals.start(each));
      }
    }
    return last;
  }

  /**
   * From each sign that the node is gone until the next sign of life: idle nodes send no probes.
   */
  private static RangeSet<Long> silence(String node, RecordedPast past, long endMillis) {
    NavigableMap<Long, Boolean> alive = new TreeMap<>();
    for (Interval each : past.during(Long.MIN_VALUE, endMillis)) {
      // The probes of a node that stands still time out by themselves.
      if (each.hasWork() && each.containsRoundTrips(node) && Intervals.standstill(each) == 0) {
        alive.merge(Intervals.start(each), Intervals.heard(each, node), Boolean::logicalOr);
      }
    }
    for (RecordedPast.Reported each : past.events(Long.MIN_VALUE, endMillis)) {
      if ((each.is("node_down") || each.is("node_up")) && each.detail("node").equals(node)) {
        Long silent = Longs.tryParse(each.detail("silent_millis"));
        long since = each.is("node_down") && silent != null ? silent : 0;
        alive.put(each.event().getUnixMillis() - since, each.is("node_up"));
      } else if (namesUnreadCoordinator(each, past)) {
        alive.putIfAbsent(each.event().getUnixMillis(), true);
      }
    }
    RangeSet<Long> silence = TreeRangeSet.create();
    alive.forEach((time, answers) -> {
      if (!answers) {
        silence.add(
            Range.closedOpen(time, Objects.requireNonNullElse(alive.higherKey(time), endMillis)));
      }
    });
    return silence;
  }

  /** Only the coordinator records a node's return, so what it cannot tell is unknown. */
  private static boolean namesUnreadCoordinator(RecordedPast.Reported reported, RecordedPast past) {
    String leader = reported.detail("leader");
    return reported.is(RecordedEvents.LEADER_CHANGED)
        && reported.event().getShardId() == ShardMap.META_SHARD_ID
        && !leader.isEmpty()
        && !past.nodes().contains(leader);
  }

  /** Those in which a node is known not to have served. */
  List<Absence> downtimes() {
    return all.stream().filter(each -> each.getKind() != Absence.Kind.UNRECORDED).toList();
  }

  /** Those that overlap a span. One whose ends are not known is cut to it. */
  List<Absence> during(Range<Long> span) {
    return all.stream()
        .filter(each ->
            each.getToMillis() > span.lowerEndpoint()
                && each.getFromMillis() < span.upperEndpoint())
        .map(each ->
            isRestart(each)
                ? each
                : of(each.getNodeId(), each.getKind(), span(each).intersection(span)))
        .toList();
  }

  static boolean isRestart(Absence absence) {
    return absence.getKind() == Absence.Kind.DOWN || absence.getKind() == Absence.Kind.STOPPED;
  }

  /** The parts of a span in which all these nodes were absent. */
  RangeSet<Long> ofAll(List<String> nodes, Range<Long> span) {
    RangeSet<Long> common = TreeRangeSet.create(List.of(span));
    for (String node : nodes) {
      common.removeAll(
          TreeRangeSet.create(
                  all.stream()
                      .filter(each -> each.getNodeId().equals(node))
                      .map(Absences::span)
                      .toList())
              .complement());
    }
    return common;
  }
}

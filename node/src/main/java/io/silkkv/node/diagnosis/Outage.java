package io.silkkv.node.diagnosis;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.silkkv.node.latency.Stage;
import io.silkkv.v1.Absence;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Finding;
import io.silkkv.v1.Interval;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A time in which a group that serves clients had no majority. It needs no symptoms, because the
 * nodes that would have recorded them were down.
 */
record Outage(Range<Long> span, Finding cause) {
  /** An election with a majority is over sooner. */
  private static final long ELECTION_MILLIS = 8_000;

  /** In the order of time. */
  static List<Outage> find(Members members, Absences absences, Past past) {
    List<Absence> downtimes = absences.downtimes();
    List<Long> times =
        downtimes.stream()
            .flatMap(each -> Stream.of(each.getFromMillis(), each.getToMillis()))
            .distinct()
            .sorted()
            .toList();
    RangeSet<Long> lost = TreeRangeSet.create();
    for (int at = 1; at < times.size(); at++) {
      Range<Long> span = Range.closedOpen(times.get(at - 1), times.get(at));
      int groups = members.lostWithout(nodes(during(downtimes, span))).size();
      // Writes prove that the groups had other members then.
      if (groups > 0 && (groups < members.groups().size() || !hasWrites(past, span))) {
        lost.add(span);
      }
    }
    List<Outage> outages = new ArrayList<>();
    for (Range<Long> span : lost.asRanges()) {
      boolean total =
          2
                  * absences.ofAll(members.nodes(), span).asRanges().stream()
                      .mapToLong(Intervals::length)
                      .sum()
              > Intervals.length(span);
      // A killed node has run for up to a period after its last record.
      if (Intervals.length(span) > Intervals.PERIOD.toMillis()) {
        outages.add(of(span, during(downtimes, span), members, total));
      }
    }
    outages.addAll(ofLeaderless(members, past, lost));
    outages.sort(Comparator.comparingLong(each -> each.span.lowerEndpoint()));
    return outages;
  }

  private static List<Absence> during(List<Absence> downtimes, Range<Long> span) {
    return downtimes.stream()
        .filter(
            each ->
                each.getFromMillis() < span.upperEndpoint()
                    && each.getToMillis() > span.lowerEndpoint())
        .toList();
  }

  private static List<String> nodes(List<Absence> absences) {
    return absences.stream().map(Absence::getNodeId).distinct().sorted().toList();
  }

  /** Whether writes succeeded for most of a span. One that timed out counts as a failure too. */
  private static boolean hasWrites(Past past, Range<Long> span) {
    return 2
            * past.during(span.lowerEndpoint(), span.upperEndpoint()).stream()
                .filter(
                    each ->
                        span.encloses(Intervals.span(each))
                            && each.getWrites() > each.getFailures())
                .mapToLong(Interval::getMillis)
                .sum()
        > Intervals.length(span);
  }

  private static Outage of(
      Range<Long> span, List<Absence> absences, Members members, boolean noneRecorded) {
    List<String> nodes = nodes(absences);
    String state = "down";
    if (absences.stream().allMatch(each -> each.getKind() == Absence.Kind.STOPPED)) {
      state = "shut down";
    } else if (!absences.stream().allMatch(Absences::isRestart)) {
      state = "down or cut off";
    }
    if (noneRecorded && nodes.size() == members.nodes().size()) {
      return new Outage(
          span,
          finding(
              Cause.OUTAGE,
              nodes,
              "every node was " + state + "; calls that reached no node are not counted"));
    }
    List<List<String>> lost = members.lostWithout(nodes);
    List<String> voters =
        nodes.stream()
            .filter(node -> lost.stream().anyMatch(group -> group.contains(node)))
            .toList();
    String shards =
        lost.size() == members.groups().size() ? "no shard had a" : "some shards had no";
    return new Outage(
        span,
        finding(
            Cause.NO_QUORUM,
            voters,
            (voters.size() == 1 ? "it was " : "they were ")
                + state
                + ", so "
                + shards
                + " majority"));
  }

  /** A node before 0.4.0 does not record whom it misses, but that it finds no leader. */
  private static List<Outage> ofLeaderless(Members members, Past past, RangeSet<Long> known) {
    List<String> unasked =
        members.nodes().stream().filter(node -> !past.nodes().contains(node)).sorted().toList();
    if (members.lostWithout(unasked).isEmpty()) {
      return List.of();
    }
    Finding cause =
        finding(
            Cause.NO_QUORUM,
            unasked,
            "calls found no leader for longer than an election takes, and these nodes do not answer now");
    return Stretch.find(
            past, each -> !each.interval().hasWork() && each.interval().getLeaderless() > 0)
        .stream()
        .map(Stretch::span)
        .filter(span -> Intervals.length(span) >= ELECTION_MILLIS && !known.intersects(span))
        .map(span -> new Outage(span, cause))
        .toList();
  }

  private static Finding finding(Cause cause, List<String> nodes, String evidence) {
    return Finding.newBuilder()
        .setCause(cause)
        .setNodeId(nodes.get(0))
        .addAllNodeIds(nodes)
        .setShare(1)
        .setEvidence(evidence)
        .build();
  }

  /** Also the calls that were under way at its start, and the election at its end. */
  boolean explains(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    boolean leaderless = slow.getLeaderless() > 0 || symptoms.share(Stage.LEADER) > 0.5;
    return slow.getEndMillis() > span.lowerEndpoint() - (leaderless ? Gaps.SLACK_MILLIS : 0)
        && Intervals.start(slow) < span.upperEndpoint() + (leaderless ? ELECTION_MILLIS : 0);
  }
}

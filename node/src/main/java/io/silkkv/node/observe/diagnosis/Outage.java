package io.silkkv.node.observe.diagnosis;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Finding;
import io.silkkv.v1.Interval;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A time in which a group that serves clients had no majority. It needs no symptoms, because the
 * nodes that would have recorded them may have been down.
 */
record Outage(Range<Long> span, Finding cause) {
  /** An election with a majority is over sooner. */
  private static final long ELECTION_MILLIS = 8_000;

  /** In the order of time. */
  static List<Outage> find(ClusterMembers members, Absences absences, RecordedPast past) {
    List<Dropout> dropouts = Dropout.find(absences, past);
    List<Long> times =
        dropouts.stream()
            .flatMap(each -> Stream.of(each.span().lowerEndpoint(), each.span().upperEndpoint()))
            .distinct()
            .sorted()
            .toList();
    RangeSet<Long> lost = TreeRangeSet.create();
    for (int at = 1; at < times.size(); at++) {
      Range<Long> span = Range.closedOpen(times.get(at - 1), times.get(at));
      List<Dropout> then = during(dropouts, span);
      // Where all nodes stand still, what paused them says more than their quorum.
      if (nodes(then.stream().filter(Dropout::isPause).toList()).containsAll(members.nodes())) {
        continue;
      }
      int groups = lost(members, then).size();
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
        outages.add(of(span, during(dropouts, span), members, total));
      }
    }

    return outages;
  }

  private static List<Dropout> during(List<Dropout> dropouts, Range<Long> span) {
    return dropouts.stream().filter(each -> each.overlaps(span)).toList();
  }

  private static List<String> nodes(List<Dropout> dropouts) {
    return dropouts.stream().map(Dropout::node).distinct().sorted().toList();
  }

  /** The groups in which no voter could reach a majority. */
  private static List<List<String>> lost(ClusterMembers members, List<Dropout> dropouts) {
    return members.groups().stream()
        .filter(voters ->
            voters.stream().allMatch(one -> 2 * votes(one, voters, dropouts) <= voters.size()))
        .toList();
  }

  private static long votes(String candidate, List<String> voters, List<Dropout> dropouts) {
    return voters.stream()
        .filter(voter -> dropouts.stream().noneMatch(each -> each.parts(candidate, voter)))
        .count();
  }

  /** Whether writes succeeded for most of a span. One that timed out counts as a failure too. */
  private static boolean hasWrites(RecordedPast past, Range<Long> span) {
    return 2
            * past.during(span.lowerEndpoint(), span.upperEndpoint()).stream()
                .filter(each ->
                    span.encloses(Intervals.span(each))
                        && Intervals.standstill(each) == 0
                        && each.getWrites() > each.getFailures())
                .mapToLong(Interval::getMillis)
                .sum()
        > Intervals.length(span);
  }

  private static Outage of(
      Range<Long> span, List<Dropout> dropouts, ClusterMembers members, boolean noneRecorded) {
    List<String> nodes = nodes(dropouts);
    if (noneRecorded && nodes.size() == members.nodes().size()) {
      return new Outage(
          span,
          finding(
              Cause.OUTAGE,
              nodes,
              "every node was "
                  + state(dropouts)
                  + "; calls that reached no node are not counted"));
    }
    List<List<String>> lost = lost(members, dropouts);
    List<String> voters =
        nodes.stream()
            .filter(node -> lost.stream().anyMatch(group -> group.contains(node)))
            .toList();
    String shards =
        lost.size() == members.groups().size() ? "no shard had a" : "some shards had no";
    return new Outage(
        span,
        finding(
            Cause.NO_QUORUM, voters, states(voters, dropouts) + ", so " + shards + " majority"));
  }

  /** For example "they were down", or "n1 was down and n2 was paused". */
  private static String states(List<String> voters, List<Dropout> dropouts) {
    Map<String, List<String>> byState = new LinkedHashMap<>();
    for (String voter : voters) {
      String state = state(dropouts.stream().filter(each -> each.node().equals(voter)).toList());
      byState.computeIfAbsent(state, first -> new ArrayList<>()).add(voter);
    }
    List<String> parts = new ArrayList<>();
    byState.forEach((state, nodes) -> {
      boolean one = nodes.size() == 1;
      String who = byState.size() > 1 ? String.join(", ", nodes) : one ? "it" : "they";
      parts.add(who + (one ? " was " : " were ") + state);
    });
    return String.join(" and ", parts);
  }

  /** The first of those that apply. */
  private static String state(List<Dropout> dropouts) {
    return dropouts.stream().map(Dropout::state).min(Comparator.naturalOrder()).orElseThrow().words;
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

  /** Also the calls that were under way at its start or end, and the election after it. */
  boolean explains(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    boolean leaderless = slow.getLeaderless() > 0 || symptoms.share(Stage.LEADER) > 0.5;
    long after = leaderless ? ELECTION_MILLIS : Intervals.PERIOD.toMillis() / 2;
    return slow.getEndMillis() > span.lowerEndpoint() - (leaderless ? Gaps.SLACK_MILLIS : 0)
        && Intervals.start(slow) < span.upperEndpoint() + after;
  }
}

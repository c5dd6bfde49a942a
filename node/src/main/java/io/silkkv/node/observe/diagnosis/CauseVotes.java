package io.silkkv.node.observe.diagnosis;

import io.silkkv.v1.Cause;
import io.silkkv.v1.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * The votes of intervals that follow each other.
 *
 * @param symptoms also those without a vote
 */
record CauseVotes(List<Symptoms> symptoms, List<Vote> votes) {
  private static final int MAX_CAUSES = 3;

  /** A cause with a smaller share of the votes is not listed. */
  private static final double NOTABLE = 0.1;

  /** A cause that leads for so many steps in a row is an incident of its own. */
  private static final int LASTING_STEPS = 3;

  /** Up to so many steps are one incident with its consequences. */
  private static final int UNDIVIDED_STEPS = 8;

  /** For a suspect, with the time that clients have lost. */
  record Vote(Suspect suspect, double seconds) {}

  static CauseVotes sum(List<CauseVotes> parts) {
    return new CauseVotes(
        parts.stream().flatMap(each -> each.symptoms.stream()).toList(),
        parts.stream().flatMap(each -> each.votes.stream()).toList());
  }

  /**
   * Divides a long stretch where its cause changes. A cluster that is always a little slow would
   * otherwise have one period, in which the worst incident hides all others.
   *
   * @param steps one for each two seconds, in order
   */
  static List<CauseVotes> incidents(List<CauseVotes> steps) {
    if (steps.size() <= UNDIVIDED_STEPS) {
      return List.of(sum(steps));
    }
    BiPredicate<List<CauseVotes>, List<CauseVotes>> sameCause =
        (one, next) -> sum(one).cause() == sum(next).cause();
    List<List<CauseVotes>> runs = joined(steps.stream().map(List::of).toList(), sameCause);
    runs = joined(runs, (one, next) -> !lasts(one) && !lasts(next));
    runs = joined(runs, (one, next) -> isFringe(next, one));
    runs = joined(runs, CauseVotes::isFringe);
    return joined(runs, sameCause).stream().map(CauseVotes::sum).toList();
  }

  private static boolean lasts(List<CauseVotes> run) {
    return run.size() >= LASTING_STEPS;
  }

  private static boolean isFringe(List<CauseVotes> run, List<CauseVotes> neighbour) {
    return !lasts(run) && seconds(sum(run).votes) < seconds(sum(neighbour).votes) / 2;
  }

  /** Joins each run to the one before it if the two, as they were given, belong together. */
  private static List<List<CauseVotes>> joined(
      List<List<CauseVotes>> runs, BiPredicate<List<CauseVotes>, List<CauseVotes>> together) {
    List<List<CauseVotes>> joined = new ArrayList<>();
    for (int at = 0; at < runs.size(); at++) {
      if (at == 0 || !together.test(runs.get(at - 1), runs.get(at))) {
        joined.add(new ArrayList<>());
      }
      joined.getLast().addAll(runs.get(at));
    }
    return joined;
  }

  private Cause cause() {
    return votes.isEmpty()
        ? Cause.UNDECIDED
        : grouped(votes, Suspect::cause).get(0).get(0).suspect().cause();
  }

  SymptomRun stretch() {
    return new SymptomRun(
        symptoms.stream().mapToLong(each -> Intervals.start(each.interval())).min().orElseThrow(),
        symptoms.stream().mapToLong(each -> each.interval().getEndMillis()).max().orElseThrow(),
        symptoms);
  }

  /** The likeliest first. */
  List<Finding> findings() {
    List<Finding> ranked =
        grouped(votes, Suspect::cause).stream().limit(MAX_CAUSES).map(this::finding).toList();
    return ranked.stream()
        .filter(each -> each.getShare() >= Math.min(NOTABLE, ranked.get(0).getShare()))
        .toList();
  }

  private static double seconds(List<Vote> votes) {
    return votes.stream().mapToDouble(Vote::seconds).sum();
  }

  /** The heaviest group first. */
  private static List<List<Vote>> grouped(List<Vote> votes, Function<Suspect, Object> by) {
    Map<Object, List<Vote>> groups = new LinkedHashMap<>();
    votes.forEach(vote ->
        groups.computeIfAbsent(by.apply(vote.suspect()), first -> new ArrayList<>()).add(vote));
    return groups.values().stream()
        .sorted(Comparator.comparingDouble(CauseVotes::seconds).reversed())
        .toList();
  }

  /** From all votes for one cause, with the evidence of its first node's heaviest. */
  private Finding finding(List<Vote> forCause) {
    List<List<Vote>> nodes = grouped(forCause, Suspect::node);
    Suspect first =
        nodes.get(0).stream()
            .max(Comparator.comparingDouble(Vote::seconds))
            .orElseThrow()
            .suspect();
    return Finding.newBuilder()
        .setCause(first.cause())
        .setNodeId(first.node())
        .addAllNodeIds(
            nodes.stream()
                .filter(each -> seconds(each) >= seconds(nodes.get(0)) / 4)
                .map(each -> each.get(0).suspect().node())
                .toList())
        .setShare((float) (seconds(forCause) / seconds(votes)))
        .setEvidence(first.evidence())
        .build();
  }
}

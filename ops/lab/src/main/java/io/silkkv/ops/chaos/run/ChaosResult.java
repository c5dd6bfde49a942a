package io.silkkv.ops.chaos.run;

import io.silkkv.client.ErrorReason;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.feed.FeedCheck;
import io.silkkv.ops.chaos.load.Judged;
import io.silkkv.ops.chaos.load.SuccessTimes;
import io.silkkv.ops.chaos.nemesis.Strike;
import io.silkkv.router.Plural;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a run found.
 *
 * @param plan what it did
 * @param cluster what it did it to
 * @param origin start of the load by the clock, in nanoseconds
 * @param strikes all strikes in the order of their begin
 * @param judged all generations
 * @param incidents findings that belong to no generation: nodes, replicas, leaks
 * @param feed what was checked of counters, expiring keys and watches
 * @param replicasCompared replicas whose digests were compared
 * @param done calls that succeeded
 * @param gaps times without a success
 * @param failures failed calls by reason
 */
public record ChaosResult(
    ChaosPlan plan,
    String cluster,
    long origin,
    List<Strike> strikes,
    List<Judged> judged,
    List<Incident> incidents,
    FeedCheck.Statistics feed,
    int replicasCompared,
    long done,
    List<SuccessTimes.Gap> gaps,
    Map<ErrorReason, Integer> failures) {

  public ChaosResult {
    strikes = List.copyOf(strikes);
    judged = List.copyOf(judged);
    incidents = List.copyOf(incidents);
    gaps = List.copyOf(gaps);
    failures = Map.copyOf(failures);
  }

  /**
   * What one nemesis did and what was checked meanwhile.
   *
   * @param nemesis its name
   * @param strikes how often it struck
   * @param checked operations in generations during which it struck
   * @param undecided keys in them without a verdict
   * @param findings in them, and those about nodes from a strike to 5 s after it
   * @param longestGap longest time in seconds without a success from a strike to 5 s after it
   */
  public record Row(
      String nemesis, int strikes, long checked, int undecided, int findings, double longestGap) {
    /** The verdict in one word. */
    public String verdict() {
      if (strikes == 0) {
        return "untried";
      }
      return findings > 0 ? "VIOLATED" : checked == 0 ? "unchecked" : "ok";
    }
  }

  /** How long after a strike what happens is still its own. */
  private static final long AFTERMATH_NANOS = 5_000_000_000L;

  /** One row per nemesis of the plan. */
  public List<Row> rows() {
    return plan.kinds().stream().map(kind -> row(kind.name())).toList();
  }

  private Row row(String nemesis) {
    List<Strike> own = strikes.stream().filter(s -> s.nemesis().equals(nemesis)).toList();
    List<Judged> during =
        judged.stream()
            .filter(j -> own.stream().anyMatch(s -> s.from() < j.to() && s.to() > j.from()))
            .toList();
    double gap =
        gaps.stream()
            .filter(g -> follows(own, origin + g.from(), origin + g.to()))
            .mapToDouble(SuccessTimes.Gap::seconds)
            .max()
            .orElse(0);
    long aboutNodes = incidents.stream().filter(i -> follows(own, i.at(), i.at())).count();
    return new Row(
        nemesis,
        own.size(),
        during.stream().mapToLong(Judged::checked).sum(),
        during.stream().mapToInt(j -> j.undecided().size()).sum(),
        during.stream().mapToInt(j -> j.findings().size()).sum() + (int) aboutNodes,
        gap);
  }

  /** Whether something that lasted from one time to another overlaps a strike or its aftermath. */
  private static boolean follows(List<Strike> strikes, long from, long to) {
    return strikes.stream().anyMatch(s -> s.from() < to && s.to() + AFTERMATH_NANOS > from);
  }

  /** How many of the plan's faults were tried and checked, as a clause for the verdict. */
  public String coverage() {
    List<Row> rows = rows();
    if (done == 0) {
      return "no call succeeded";
    }
    if (rows.isEmpty()) {
      return "no fault was planned";
    }
    long untried = rows.stream().filter(row -> row.strikes() == 0).count();
    long unchecked = rows.stream().filter(row -> row.strikes() > 0 && row.checked() == 0).count();
    String ofAll = " of " + Plural.of(rows.size(), "fault");
    StringJoiner gaps = new StringJoiner(", and ").setEmptyValue(rows.size() + ofAll + " struck");
    if (untried > 0) {
      gaps.add(untried + ofAll + " never struck");
    }
    if (unchecked > 0) {
      gaps.add(unchecked + ofAll + " struck while nothing was checked");
    }
    return gaps.toString();
  }

  /**
   * Whether every fault of the plan has struck, and calls were checked meanwhile, of which some
   * succeeded.
   */
  public boolean isComplete() {
    return done > 0 && rows().stream().allMatch(row -> row.checked() > 0);
  }

  /** All findings. */
  public List<Finding> findings() {
    return Stream.concat(
            judged.stream().flatMap(j -> j.findings().stream()),
            incidents.stream().map(Incident::finding))
        .toList();
  }

  /** The completed operations on shards as a sentence; empty when there were none. */
  public String completed() {
    Map<String, List<Strike.Completed>> kinds =
        strikes.stream()
            .flatMap(strike -> strike.completed().stream())
            .collect(
                Collectors.groupingBy(Strike.Completed::kind, TreeMap::new, Collectors.toList()));
    StringJoiner text = new StringJoiner(", ", "Completed: ", ".").setEmptyValue("");
    kinds.forEach((kind, all) ->
        text.add(
            String.format(
                Locale.ROOT,
                "%ss %d (%d with kill -9)",
                kind,
                all.size(),
                all.stream().filter(Strike.Completed::killed).count())));
    return text.toString();
  }
}

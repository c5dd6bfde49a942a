package io.silkkv.node.diagnosis;

import static io.silkkv.node.diagnosis.Suspect.percent;
import static io.silkkv.node.diagnosis.Suspect.time;

import io.silkkv.node.latency.Stage;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Finding;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowPeriod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds slow periods and their causes: a pure function of the nodes' recordings. Each bad interval
 * of each node votes for its best {@link Suspect}, with the time that it has cost clients. So a
 * lasting fault outweighs the events that it sets off.
 */
public final class Diagnosis {
  private static final int MOST_CAUSES = 3;

  /** A cause with a smaller share of the votes is not listed. */
  private static final double NOTABLE = 0.1;

  private final Past past;
  private final Stretch stretch;
  private final LoadRules load;
  private final List<Vote> votes = new ArrayList<>();

  private record Vote(Suspect suspect, double seconds) {}

  private Diagnosis(Past past, Stretch stretch) {
    this.past = past;
    this.stretch = stretch;
    this.load = new LoadRules(past, stretch.fromMillis(), stretch.toMillis());
  }

  /**
   * @param recordings by node, with their times on one clock
   * @return in the order of time
   */
  public static List<SlowPeriod> slowPeriods(Map<String, Recording> recordings) {
    Past past = new Past(recordings);
    List<SlowPeriod> periods = new ArrayList<>();
    for (Stretch stretch : Stretch.find(recordings, Symptoms::areBad)) {
      periods.add(new Diagnosis(past, stretch).period());
    }
    if (recordings.values().stream().allMatch(each -> each.getIntervalsCount() == 0)) {
      periods.addAll(leaderChanges(past));
    }
    return periods;
  }

  /** Where nodes have nothing but events, these are all that is known to have held calls up. */
  private static List<SlowPeriod> leaderChanges(Past past) {
    List<SlowPeriod> periods = new ArrayList<>();
    long until = Long.MIN_VALUE;
    for (Past.Reported each : past.events(Long.MIN_VALUE, Long.MAX_VALUE)) {
      long time = each.event().getUnixMillis();
      if (EventRules.changesLeader(each) && time > until) {
        until = time + Stretch.GAP_MILLIS;
        Finding.Builder cause =
            Finding.newBuilder()
                .setCause(Cause.LEADER_CHANGE)
                .setNodeId(each.detail(RecordedEvents.PREVIOUS))
                .setShare(1)
                .setEvidence("the lead went to " + each.detail("leader") + "; no latency is known");
        periods.add(
            SlowPeriod.newBuilder().setFromMillis(time).setToMillis(time).addCauses(cause).build());
      }
    }
    return periods;
  }

  private SlowPeriod period() {
    stretch.symptoms().forEach(this::vote);
    List<Interval> all =
        past.nodes().stream()
            .flatMap(node -> past.during(node, stretch.fromMillis(), stretch.toMillis()).stream())
            .toList();
    List<Interval> bad = stretch.symptoms().stream().map(Symptoms::interval).toList();
    Interval sum = Intervals.merge(bad);
    double slow = stretch.symptoms().stream().mapToDouble(Symptoms::slowCalls).sum();
    // A call that is forwarded or refused may be slow, but is no read or write of its node.
    double calls = Math.max(slow, all.stream().mapToDouble(Intervals::calls).sum());
    return SlowPeriod.newBuilder()
        .setFromMillis(stretch.fromMillis())
        .setToMillis(stretch.toMillis())
        .setCalls(Math.round(calls))
        .setSlowCalls(Math.round(slow))
        .setRefusedCalls(Math.round(bad.stream().mapToDouble(Intervals::refusals).sum()))
        .setSlowestMillis(Math.round(1e3 * sum.getSlowest()))
        .addAllCauses(findings())
        .putAllStages(shares(sum.getSlowSecondsMap()))
        .addAllBusiest(sum.getBusiestList())
        .addAllContended(sum.getContendedList())
        .build();
  }

  private static Map<String, Float> shares(Map<String, Float> seconds) {
    double all = seconds.values().stream().mapToDouble(Float::doubleValue).sum();
    Map<String, Float> shares = new TreeMap<>();
    seconds.forEach((stage, time) -> shares.put(stage, (float) (time / all)));
    shares.values().removeIf(share -> !(share >= 0.005));
    return shares;
  }

  private void vote(Symptoms symptoms) {
    symptoms.hotKey().ifPresent(key -> cast(hotKey(symptoms, key), Symptoms.cost(key)));
    stall(symptoms).ifPresent(stall -> cast(stall, symptoms.stallCost()));
    if (!isEcho(symptoms)) {
      cast(likeliest(symptoms), symptoms.delayCost());
    }
  }

  private void cast(Suspect suspect, double seconds) {
    if (seconds > 0) {
      votes.add(new Vote(suspect, seconds));
    }
  }

  /** Whether the node has only waited for another one, whose own symptoms say more. */
  private boolean isEcho(Symptoms symptoms) {
    return symptoms.share(Stage.FORWARD) > 0.5
        && stretch.symptoms().stream()
            .anyMatch(
                other ->
                    other.share(Stage.FORWARD) <= 0.5
                        && Intervals.start(other.interval()) < symptoms.interval().getEndMillis()
                        && Intervals.start(symptoms.interval()) < other.interval().getEndMillis());
  }

  private Suspect likeliest(Symptoms symptoms) {
    List<Suspect> own =
        Stream.of(load.overload(symptoms), load.coldStart(symptoms))
            .flatMap(Optional::stream)
            .toList();
    List<Suspect> measured = ResourceRules.suspects(past, symptoms);
    // The first of equals wins.
    List<Suspect> suspects = new ArrayList<>(stall(symptoms).stream().toList());
    suspects.addAll(own);
    suspects.addAll(measured);
    // CPUs that the node's own work uses up point to that work.
    suspects.removeIf(each -> !own.isEmpty() && each.cause() == Cause.LACK_OF_CPU);
    suspects.addAll(EventRules.suspects(past, symptoms));
    suspects.addAll(ownStages(symptoms));
    Suspect best = suspects.stream().max(Comparator.comparingDouble(Suspect::score)).orElseThrow();
    return best.score() >= Suspect.CONVINCING ? best : undecided(symptoms);
  }

  /** Stages that name their cause themselves. */
  private static List<Suspect> ownStages(Symptoms symptoms) {
    double lock = symptoms.share(Stage.LOCK);
    double move = symptoms.share(Stage.MOVE);
    double leader = symptoms.share(Stage.LEADER);
    String spent = "slow calls spent ";
    String node = symptoms.node();
    return List.of(
        new Suspect(Cause.HOT_KEY, node, lock, spent + percent(lock) + " of their time at locks"),
        new Suspect(
            Cause.SPLIT_OR_MOVE,
            node,
            move,
            spent + percent(move) + " of their time on a shard that was changing"),
        // Any event or measurement says more: it knows which node was at fault.
        new Suspect(
            Cause.LEADER_CHANGE,
            node,
            leader / 2,
            spent + percent(leader) + " of their time waiting for a leader"));
  }

  private static Optional<Suspect> stall(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    String evidence =
        "a write stall refused "
            + Math.round(slow.getStalled())
            + " writes/s; "
            + ResourceRules.background(slow);
    return slow.getStalled() > 0
        ? Optional.of(new Suspect(Cause.COMPACTION, symptoms.node(), Suspect.CERTAIN, evidence))
        : Optional.empty();
  }

  private static Suspect hotKey(Symptoms symptoms, HotKey key) {
    double seconds = (double) symptoms.interval().getMillis() / 1e3;
    return new Suspect(
        Cause.HOT_KEY,
        symptoms.node(),
        Suspect.CERTAIN,
        Math.round((double) key.getCount() / seconds)
            + " writes/s failed a condition or met a lock at "
            + (key.getKey().isEmpty() ? "one key" : "\"" + key.getKey() + "\"")
            + ", and "
            + Math.round((double) key.getChanges() / seconds)
            + " succeeded");
  }

  private static Suspect undecided(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    String evidence = "no measurement explains calls of " + time(slow.getSlowest());
    if (slow.hasCpuWait()) {
      double roundTrip = slow.getRoundTripsMap().values().stream().reduce(0f, Math::max);
      evidence +=
          ": fsyncs took "
              + time(slow.getFsync())
              + ", round trips "
              + time(roundTrip)
              + ", waits for a CPU up to "
              + time(slow.getLongestCpuWait())
              + ", and GC pauses up to "
              + time(slow.getLongestGc());
    }
    return new Suspect(Cause.UNDECIDED, symptoms.node(), 0, evidence);
  }

  /** Each has the evidence of its heaviest vote. */
  private List<Finding> findings() {
    double all = votes.stream().mapToDouble(Vote::seconds).sum();
    Map<String, Finding.Builder> findings = new LinkedHashMap<>();
    votes.sort(Comparator.comparingDouble(Vote::seconds).reversed());
    for (Vote vote : votes) {
      Suspect suspect = vote.suspect();
      Finding.Builder finding =
          findings.computeIfAbsent(
              suspect.cause() + " " + suspect.node(),
              first ->
                  Finding.newBuilder()
                      .setCause(suspect.cause())
                      .setNodeId(suspect.node())
                      .setEvidence(suspect.evidence()));
      finding.setShare(finding.getShare() + (float) (vote.seconds() / all));
    }
    List<Finding> ranked =
        findings.values().stream()
            .map(Finding.Builder::build)
            .sorted(Comparator.comparing(Finding::getShare).reversed())
            .limit(MOST_CAUSES)
            .toList();
    return ranked.stream()
        .filter(each -> each.getShare() >= Math.min(NOTABLE, ranked.get(0).getShare()))
        .toList();
  }
}

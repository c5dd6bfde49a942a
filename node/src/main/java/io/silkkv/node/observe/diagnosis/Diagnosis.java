package io.silkkv.node.observe.diagnosis;

import static io.silkkv.node.observe.diagnosis.Suspect.percent;
import static io.silkkv.node.observe.diagnosis.Suspect.time;

import io.silkkv.node.observe.diagnosis.CauseVotes.Vote;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.v1.Cause;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.Interval;
import io.silkkv.v1.SlowPeriod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds slow periods and their causes: a pure function of the nodes' recordings. Each bad interval
 * of each node votes for its best {@link Suspect}, with the time that it has cost clients. So a
 * lasting fault outweighs the events that it sets off.
 */
final class Diagnosis {

  /** With this part of the best score, another node has the same fault. */
  private static final double ALIKE = 0.8;

  private final RecordedPast past;
  private final SymptomRun stretch;
  private final LoadRules load;

  private Diagnosis(RecordedPast past, SymptomRun stretch) {
    this.past = past;
    this.stretch = stretch;
    this.load = new LoadRules(past, stretch.fromMillis(), stretch.toMillis());
  }

  /** In the order of time. Each outage is a period of its own, so that nothing can outvote it. */
  static List<SlowPeriod> slowPeriods(RecordedPast past, List<Outage> outages) {
    List<SlowPeriod> periods = new ArrayList<>();
    for (Outage outage : outages) {
      List<Symptoms> bad =
          past.symptoms().filter(outage::explains).filter(Symptoms::areBad).toList();
      long end =
          bad.stream()
              .mapToLong(each -> each.interval().getEndMillis())
              .reduce(outage.span().upperEndpoint(), Math::max);
      periods.add(
          statistics(past, new SymptomRun(outage.span().lowerEndpoint(), end, bad))
              .addCauses(outage.cause())
              .build());
    }
    for (SymptomRun stretch :
        SymptomRun.find(
            past,
            each -> each.areBad() && outages.stream().noneMatch(outage -> outage.explains(each)))) {
      for (CauseVotes incident : CauseVotes.incidents(new Diagnosis(past, stretch).steps())) {
        periods.add(statistics(past, incident.stretch()).addAllCauses(incident.findings()).build());
      }
    }
    periods.sort(Comparator.comparingLong(SlowPeriod::getFromMillis));
    return periods;
  }

  private static SlowPeriod.Builder statistics(RecordedPast past, SymptomRun stretch) {
    List<Interval> all = past.during(stretch.fromMillis(), stretch.toMillis());
    List<Interval> bad = stretch.symptoms().stream().map(Symptoms::interval).toList();
    Interval sum = bad.isEmpty() ? Interval.getDefaultInstance() : Intervals.merge(bad);
    // The node that took a call has counted it too, but its recording may be missing.
    double forOthers = Intervals.count(all, Interval::getSlowForOthers);
    double slow = Math.max(forOthers, Intervals.count(all, Interval::getSlowCalls) - forOthers);
    double refused = bad.stream().mapToDouble(Intervals::refusals).sum();
    double calls = Math.max(Math.max(slow, refused), Intervals.calls(all));
    double slowest = all.stream().mapToDouble(Interval::getSlowest).max().orElse(0);
    double leastWork = Rise.MIN_WORK * (double) Intervals.length(stretch.span()) / 1e3;
    return SlowPeriod.newBuilder()
        .setFromMillis(stretch.fromMillis())
        .setToMillis(stretch.toMillis())
        .setCalls(Math.round(calls))
        .setSlowCalls(Math.round(slow))
        .setRefusedCalls(Math.round(refused))
        .setSlowestMillis(Math.round(1e3 * slowest))
        .setPauseMillis(Math.round(1e3 * Intervals.standstill(sum)))
        .addAllClients(
            Clients.heaviest(all).stream()
                .filter(each -> (double) each.getWork() >= leastWork)
                .toList())
        .putAllStages(shares(sum.getSlowSecondsMap()))
        .addAllBusiest(sum.getBusiestList())
        .addAllContended(sum.getContendedList());
  }

  private static Map<String, Float> shares(Map<String, Float> seconds) {
    double all = seconds.values().stream().mapToDouble(Float::doubleValue).sum();
    Map<String, Float> shares = new TreeMap<>();
    seconds.forEach((stage, time) -> shares.put(stage, (float) (time / all)));
    shares.values().removeIf(share -> !(share >= 0.005));
    return shares;
  }

  /** The votes of each two seconds. */
  private List<CauseVotes> steps() {
    long period = Intervals.PERIOD.toMillis();
    Map<Long, List<CauseVotes>> steps = new TreeMap<>();
    for (Symptoms each : stretch.symptoms()) {
      long step = (each.interval().getEndMillis() - stretch.fromMillis() + period / 2) / period;
      steps.computeIfAbsent(step, first -> new ArrayList<>()).add(vote(each));
    }
    return steps.values().stream().map(CauseVotes::sum).toList();
  }

  private CauseVotes vote(Symptoms symptoms) {
    List<Vote> votes = new ArrayList<>();
    symptoms
        .hotKey()
        .ifPresent(key -> votes.add(new Vote(hotKey(symptoms, key), Symptoms.cost(key))));
    stall(symptoms).ifPresent(stall -> votes.add(new Vote(stall, symptoms.stallCost())));
    if (!isEcho(symptoms)) {
      List<Suspect> likeliest = likeliest(symptoms);
      likeliest.forEach(each -> votes.add(new Vote(each, symptoms.delayCost() / likeliest.size())));
    }
    votes.removeIf(vote -> vote.seconds() <= 0);
    return new CauseVotes(List.of(symptoms), votes);
  }

  /** Whether the node has only waited for another one, whose own symptoms say more. */
  private boolean isEcho(Symptoms symptoms) {
    return symptoms.share(Stage.FORWARD) > 0.5
        && stretch.symptoms().stream()
            .anyMatch(other ->
                other.share(Stage.FORWARD) <= 0.5
                    && Intervals.start(other.interval()) < symptoms.interval().getEndMillis()
                    && Intervals.start(symptoms.interval()) < other.interval().getEndMillis());
  }

  /** The best suspect, and other followers with the same fault: one alone holds no write up. */
  private List<Suspect> likeliest(Symptoms symptoms) {
    List<Suspect> own =
        Stream.of(load.heavyClient(symptoms), overload(symptoms), load.coldStart(symptoms))
            .flatMap(Optional::stream)
            .toList();
    List<Suspect> measured = ResourceRules.suspects(past, stretch, symptoms);
    // The first of equals wins.
    List<Suspect> suspects = new ArrayList<>(stall(symptoms).stream().toList());
    suspects.addAll(own);
    suspects.addAll(measured);
    // CPUs that the node's own work uses up point to that work.
    suspects.removeIf(each -> !own.isEmpty() && each.cause() == Cause.LACK_OF_CPU);
    suspects.addAll(EventRules.suspects(past, symptoms));
    suspects.addAll(ownStages(symptoms));
    Suspect best = suspects.stream().max(Comparator.comparingDouble(Suspect::score)).orElseThrow();
    if (best.score() < Suspect.CONVINCING) {
      return List.of(undecided(symptoms));
    }
    Stream<Suspect> alike =
        measured.stream()
            .filter(each -> each.cause() == best.cause() && each.cause() != Cause.NETWORK)
            .filter(
                each -> !each.node().equals(best.node()) && each.score() >= ALIKE * best.score());
    return Stream.concat(
            Stream.of(best), best.node().equals(symptoms.node()) ? Stream.<Suspect>empty() : alike)
        .toList();
  }

  /** Where a good part of all writes are conflicts, their retries are the load. */
  private Optional<Suspect> overload(Symptoms symptoms) {
    Interval served = Intervals.asServed(symptoms.interval());
    double writes = Intervals.count(served, served.getWrites());
    Optional<Suspect> fight =
        symptoms
            .hotKey()
            .filter(key -> (double) key.getCount() >= writes / 5)
            .map(key -> hotKey(symptoms, key));
    return load.overload(symptoms).map(fight::orElse);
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
        "the write rate that compaction allows, or a write stall, refused "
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
    String evidence =
        String.format(
            Locale.ROOT,
            "no measurement explains calls of %s: fsyncs took %s, round trips %s,"
                + " waits for a CPU up to %s, and GC pauses up to %s",
            time(slow.getSlowest()),
            time(slow.getFsync()),
            time(slow.getRoundTripsMap().values().stream().reduce(0f, Math::max)),
            time(slow.getLongestCpuWait()),
            time(slow.getLongestGc()));
    return new Suspect(Cause.UNDECIDED, symptoms.node(), 0, evidence);
  }
}

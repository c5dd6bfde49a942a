package io.silkkv.node.observe.diagnosis;

import static io.silkkv.node.observe.diagnosis.Suspect.CERTAIN;
import static io.silkkv.node.observe.diagnosis.Suspect.cpus;
import static io.silkkv.node.observe.diagnosis.Suspect.percent;
import static io.silkkv.node.observe.diagnosis.Suspect.rate;
import static io.silkkv.node.observe.diagnosis.Suspect.time;

import io.silkkv.node.platform.latency.Stage;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Interval;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Suspects CPUs, collectors, disks, links and lagging replicas. A suspect's score is the product of
 * two things: whether its own delay is long enough, and how much of the slow calls' time went into
 * the stages that it can hold up. So a slow follower is not blamed for calls that never waited for
 * it.
 */
final class ResourceRules {
  /** A call may wait twice for a slow thing: for the entry before its own, and then for that. */
  private static final int WAITS_PER_CALL = 2;

  /** Where the stages do not decide between two nodes, the one with the slow calls is likelier. */
  private static final double OTHER_NODE = 0.9;

  /** In a larger cluster, only the nodes to which round trips were recorded are looked at. */
  private static final int SMALL_CLUSTER = 16;

  /**
   * Background I/O matters from this part of the disk's bandwidth, or if that is unknown from this
   * rate.
   */
  private static final double HEAVY_SHARE = 0.25;

  private static final double HEAVY_RATE = 4e6;

  /** The share of the time in which the threads of a starved node wait for a CPU. */
  private static final double STARVED = 0.25;

  private final RecordedPast past;
  private final SymptomRun stretch;
  private final Symptoms symptoms;

  /** By node: the worst of what it measured while the calls waited. */
  private final Map<String, Interval> measured = new TreeMap<>();

  private final List<Suspect> suspects = new ArrayList<>();

  private ResourceRules(RecordedPast past, SymptomRun stretch, Symptoms symptoms) {
    this.stretch = stretch;
    this.past = past;
    this.symptoms = symptoms;
    Interval slow = symptoms.interval();
    // A delay is recorded when it ends, and the nodes' intervals are not in step.
    long from = Intervals.start(slow) - Math.round(1e3 * symptoms.delay());
    long to = slow.getEndMillis() + Intervals.PERIOD.toMillis() / 2;
    for (String node : past.nodes()) {
      if (past.nodes().size() <= SMALL_CLUSTER
          || node.equals(symptoms.node())
          || slow.containsRoundTrips(node)) {
        Interval found = past.around(node, from, to);
        if (found != null) {
          measured.put(node, found);
        }
      }
    }
  }

  static List<Suspect> suspects(RecordedPast past, SymptomRun stretch, Symptoms symptoms) {
    ResourceRules rules = new ResourceRules(past, stretch, symptoms);
    rules.measured.forEach((node, statistics) -> {
      if (node.equals(symptoms.node())) {
        rules.suspectOwn(node, statistics);
      } else {
        rules.suspectOther(node, statistics);
      }
      rules.suspectLinks(node, statistics);
    });
    rules.suspectLag();
    return rules.suspects;
  }

  /** Calls wait for a new leader that lags, and writes wait for their entry if its followers do. */
  private void suspectLag() {
    long followers =
        measured.entrySet().stream()
            .filter(
                each -> !each.getKey().equals(symptoms.node()) && each.getValue().getApplyLag() > 0)
            .count();
    double paced = followers > 1 ? symptoms.share(Stage.BATCH) : 0;
    measured.forEach((node, statistics) ->
        add(
            Cause.REPLICA_LAG,
            node,
            explains(statistics.getApplyLag())
                * (node.equals(symptoms.node()) ? symptoms.share(Stage.LEADER) : paced),
            "committed entries waited up to " + time(statistics.getApplyLag()) + " to be applied"));
  }

  private void suspectOwn(String node, Interval statistics) {
    // A call meets the longest pause once.
    double gc = Math.max(seen(Stage.GC), explains(statistics.getLongestGc() / WAITS_PER_CALL));
    add(Cause.GARBAGE_COLLECTION, node, gc * symptoms.reach(Stage.GC), collector(statistics));

    double cpu = Math.max(seen(Stage.CPU), explains(statistics.getLongestCpuWait()));
    boolean ownWork = statistics.getCpuUsed() >= statistics.getCpuLimit() / 2;
    addUnlessBackground(
        new Suspect(
            Cause.LACK_OF_CPU, node, cpu * symptoms.reach(Stage.CPU), processors(statistics)),
        ownWork ? statistics : Interval.getDefaultInstance());

    double disk = explains(diskDelay(statistics));
    double reach = symptoms.reach(Stage.LOG_SYNC, Stage.FILE_READ, Stage.APPLY);
    addUnlessBackground(
        new Suspect(
            Cause.SLOW_DISK, node, Math.max(disk, seen(Stage.FILE_READ)) * reach, disk(statistics)),
        statistics);

    if (statistics.getBackgroundRate() > 0) {
      add(
          Cause.COMPACTION,
          node,
          OTHER_NODE * seen(Stage.APPLY) * symptoms.reach(Stage.APPLY),
          "writes waited for the engine; " + background(statistics));
    }
  }

  private void suspectOther(String node, Interval statistics) {
    double reach = OTHER_NODE * symptoms.reach(Stage.REPLICATION, Stage.FORWARD);
    double cpu = Math.max(explains(statistics.getLongestCpuWait()), statistics.getCpuWait());
    add(
        Cause.GARBAGE_COLLECTION,
        node,
        explains(statistics.getLongestGc()) * reach,
        collector(statistics));
    if (LoadRules.hasJustStarted(statistics)) {
      add(
          Cause.COLD_START,
          node,
          reach * Math.max(cpu, symptoms.share(Stage.REPLICATION, Stage.FORWARD)),
          LoadRules.started(statistics));
    } else {
      add(Cause.LACK_OF_CPU, node, cpu * reach, processors(statistics));
    }
    addUnlessBackground(
        new Suspect(
            Cause.SLOW_DISK, node, explains(diskDelay(statistics)) * reach, disk(statistics)),
        statistics);
  }

  /** The node whose links are slow on average is the one behind a bad link or switch. */
  private void suspectLinks(String node, Interval statistics) {
    double sum = 0;
    double worst = 0;
    String farthest = "";
    for (var link : new TreeMap<>(statistics.getRoundTripsMap()).entrySet()) {
      Interval other = measured.get(link.getKey());
      // Without the other node's statistics, its own pause or end would look like a slow link.
      if (other == null || !past.outlived(link.getKey(), Intervals.start(symptoms.interval()))) {
        continue;
      }
      if (isSlowToAnswer(node, statistics, link.getValue())
          || isSlowToAnswer(link.getKey(), other, link.getValue())) {
        continue;
      }
      double delay = withoutPauses(withoutPauses(link.getValue(), statistics), other);
      sum += delay;
      if (delay > worst) {
        worst = delay;
        farthest = link.getKey();
      }
    }
    if (worst > 0) {
      double ofAll = sum / statistics.getRoundTripsCount() / worst;
      double reach = OTHER_NODE * symptoms.reachOfOthers();
      add(
          Cause.NETWORK,
          node,
          explains(worst) * reach * (1 + ofAll) / 2 * (node.equals(symptoms.node()) ? 1 : 0.99),
          "round trips to "
              + farthest
              + " took "
              + time(statistics.getRoundTripsOrThrow(farthest))
              + ", which no pause of either node explains");
    }
  }

  /** Such a node delays probes by itself, also those that were sent before its statistics begin. */
  private boolean isSlowToAnswer(String node, Interval statistics, double roundTrip) {
    long sent =
        Intervals.start(statistics) - Intervals.PERIOD.toMillis() - Math.round(1e3 * roundTrip);
    return LoadRules.hasJustStarted(statistics)
        || statistics.getCpuWait() >= STARVED
        || past.during(node, sent, statistics.getEndMillis()).stream()
            .anyMatch(each -> Intervals.standstill(each) > 0);
  }

  /** A node that stands still measures a slow disk and slow links too. */
  private static double withoutPauses(double seconds, Interval statistics) {
    double pause = statistics.getLongestGc() + statistics.getLongestCpuWait();
    return Math.max(0, seconds - pause) * (1 - Math.min(1, statistics.getCpuWait()));
  }

  private static double diskDelay(Interval statistics) {
    return withoutPauses(Math.max(statistics.getFsync(), statistics.getDiskProbe()), statistics);
  }

  /** How much of a slow call a delay can explain. */
  private double explains(double seconds) {
    return Math.min(CERTAIN, WAITS_PER_CALL * seconds / symptoms.delay());
  }

  /** How much of a slow call a cause with a stage of its own can explain. */
  private double seen(Stage stage) {
    return Math.min(CERTAIN, WAITS_PER_CALL * symptoms.share(stage));
  }

  /** A resource that the node's own background work uses up is not at fault itself. */
  private void addUnlessBackground(Suspect suspect, Interval statistics) {
    if (!hasHeavyBackground(statistics)
        || (suspect.cause() == Cause.SLOW_DISK && isSlowByItself(suspect.node(), statistics))) {
      suspects.add(suspect);
    } else if (statistics.getCopyRate() > statistics.getBackgroundRate() / 2) {
      String copies = "copies of replicas moved " + rate(statistics.getCopyRate());
      add(Cause.SPLIT_OR_MOVE, suspect.node(), suspect.score(), copies + "; " + suspect.evidence());
    } else {
      String evidence = background(statistics) + "; " + suspect.evidence();
      add(Cause.COMPACTION, suspect.node(), suspect.score(), evidence);
    }
  }

  private static boolean hasHeavyBackground(Interval statistics) {
    double heavy =
        statistics.hasDeviceRate() ? HEAVY_SHARE * statistics.getDeviceRate() : HEAVY_RATE;
    return statistics.getBackgroundRate() >= Math.max(heavy, statistics.getClientRate());
  }

  /**
   * Whether the disk was about as slow in two of the period's intervals with next to no such work.
   */
  private boolean isSlowByItself(String node, Interval statistics) {
    return past.during(node, stretch.fromMillis(), stretch.toMillis()).stream()
            .filter(each ->
                each.getBackgroundRate() < statistics.getBackgroundRate() / 10
                    && diskDelay(each) > diskDelay(statistics) / 2)
            .count()
        >= 2;
  }

  private void add(Cause cause, String node, double score, String evidence) {
    suspects.add(new Suspect(cause, node, score, evidence));
  }

  static String background(Interval statistics) {
    return "flushes and compactions moved "
        + rate(statistics.getBackgroundRate())
        + (statistics.getDebt() > 0
            ? ", with " + Math.round(statistics.getDebt() / (1 << 20)) + " MiB still to do"
            : "");
  }

  private static String collector(Interval statistics) {
    return String.format(
        Locale.ROOT,
        "the collector paused the node for up to %s, and for %s of the time",
        time(statistics.getLongestGc()),
        percent(statistics.getGc()));
  }

  private static String processors(Interval statistics) {
    return "threads waited for a CPU "
        + percent(statistics.getCpuWait())
        + " of the time, up to "
        + time(statistics.getLongestCpuWait())
        + " at once; the node used "
        + cpus(statistics.getCpuUsed(), statistics.getCpuLimit());
  }

  private String disk(Interval statistics) {
    if (symptoms.share(Stage.FILE_READ) > symptoms.share(Stage.LOG_SYNC)) {
      return String.format(
          Locale.ROOT,
          "slow calls spent %s of their time in the stage file_read",
          percent(symptoms.share(Stage.FILE_READ)));
    }
    return statistics.getFsync() >= statistics.getDiskProbe() / WAITS_PER_CALL
        ? "fsyncs of the log took " + time(statistics.getFsync())
        : "a probe of the disk took " + time(statistics.getDiskProbe());
  }
}

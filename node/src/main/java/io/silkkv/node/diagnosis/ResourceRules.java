package io.silkkv.node.diagnosis;

import static io.silkkv.node.diagnosis.Suspect.CERTAIN;
import static io.silkkv.node.diagnosis.Suspect.cpus;
import static io.silkkv.node.diagnosis.Suspect.percent;
import static io.silkkv.node.diagnosis.Suspect.rate;
import static io.silkkv.node.diagnosis.Suspect.time;

import io.silkkv.node.latency.Stage;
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

  private final Past past;
  private final Stretch stretch;
  private final Symptoms symptoms;

  /** By node: the worst of what it measured while the calls waited. */
  private final Map<String, Interval> measured = new TreeMap<>();

  private final List<Suspect> suspects = new ArrayList<>();

  private ResourceRules(Past past, Stretch stretch, Symptoms symptoms) {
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

  static List<Suspect> suspects(Past past, Stretch stretch, Symptoms symptoms) {
    ResourceRules rules = new ResourceRules(past, stretch, symptoms);
    rules.measured.forEach(
        (node, figures) -> {
          if (node.equals(symptoms.node())) {
            rules.suspectOwn(node, figures);
          } else {
            rules.suspectOther(node, figures);
          }
          rules.suspectLinks(node, figures);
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
    measured.forEach(
        (node, figures) ->
            add(
                Cause.REPLICA_LAG,
                node,
                explains(figures.getApplyLag())
                    * (node.equals(symptoms.node()) ? symptoms.share(Stage.LEADER) : paced),
                "committed entries waited up to "
                    + time(figures.getApplyLag())
                    + " to be applied"));
  }

  private void suspectOwn(String node, Interval figures) {
    // A call meets the longest pause once.
    double gc = Math.max(seen(Stage.GC), explains(figures.getLongestGc() / WAITS_PER_CALL));
    add(Cause.GARBAGE_COLLECTION, node, gc * symptoms.reach(Stage.GC), collector(figures));

    double cpu = Math.max(seen(Stage.CPU), explains(figures.getLongestCpuWait()));
    boolean ownWork = figures.getCpuUsed() >= figures.getCpuLimit() / 2;
    addUnlessBackground(
        new Suspect(Cause.LACK_OF_CPU, node, cpu * symptoms.reach(Stage.CPU), processors(figures)),
        ownWork ? figures : Interval.getDefaultInstance());

    double disk = explains(diskDelay(figures));
    double reach = symptoms.reach(Stage.LOG_SYNC, Stage.FILE_READ, Stage.APPLY);
    addUnlessBackground(
        new Suspect(
            Cause.SLOW_DISK, node, Math.max(disk, seen(Stage.FILE_READ)) * reach, disk(figures)),
        figures);

    if (figures.getBackgroundRate() > 0) {
      add(
          Cause.COMPACTION,
          node,
          OTHER_NODE * seen(Stage.APPLY) * symptoms.reach(Stage.APPLY),
          "writes waited for the engine; " + background(figures));
    }
  }

  private void suspectOther(String node, Interval figures) {
    double reach = OTHER_NODE * symptoms.reach(Stage.REPLICATION, Stage.FORWARD);
    double cpu = Math.max(explains(figures.getLongestCpuWait()), figures.getCpuWait());
    add(
        Cause.GARBAGE_COLLECTION,
        node,
        explains(figures.getLongestGc()) * reach,
        collector(figures));
    if (LoadRules.hasJustStarted(figures)) {
      add(
          Cause.COLD_START,
          node,
          reach * Math.max(cpu, symptoms.share(Stage.REPLICATION, Stage.FORWARD)),
          LoadRules.started(figures));
    } else {
      add(Cause.LACK_OF_CPU, node, cpu * reach, processors(figures));
    }
    addUnlessBackground(
        new Suspect(Cause.SLOW_DISK, node, explains(diskDelay(figures)) * reach, disk(figures)),
        figures);
  }

  /** The node whose links are slow on average is the one behind a bad link or switch. */
  private void suspectLinks(String node, Interval figures) {
    double sum = 0;
    double worst = 0;
    String farthest = "";
    for (var link : new TreeMap<>(figures.getRoundTripsMap()).entrySet()) {
      Interval other = measured.get(link.getKey());
      // Without the other node's statistics, its own pause or end would look like a slow link.
      if (other == null || !past.outlived(link.getKey(), Intervals.start(symptoms.interval()))) {
        continue;
      }
      if (isSlowToAnswer(node, figures, link.getValue())
          || isSlowToAnswer(link.getKey(), other, link.getValue())) {
        continue;
      }
      double delay = withoutPauses(withoutPauses(link.getValue(), figures), other);
      sum += delay;
      if (delay > worst) {
        worst = delay;
        farthest = link.getKey();
      }
    }
    if (worst > 0) {
      double ofAll = sum / figures.getRoundTripsCount() / worst;
      double reach = OTHER_NODE * symptoms.reachOfOthers();
      add(
          Cause.NETWORK,
          node,
          explains(worst) * reach * (1 + ofAll) / 2 * (node.equals(symptoms.node()) ? 1 : 0.99),
          "round trips to "
              + farthest
              + " took "
              + time(figures.getRoundTripsOrThrow(farthest))
              + ", which no pause of either node explains");
    }
  }

  /**
   * Such a node delays probes by itself, also those that were sent before its statistics begin.
   */
  private boolean isSlowToAnswer(String node, Interval figures, double roundTrip) {
    long sent =
        Intervals.start(figures) - Intervals.PERIOD.toMillis() - Math.round(1e3 * roundTrip);
    return LoadRules.hasJustStarted(figures)
        || figures.getCpuWait() >= STARVED
        || past.during(node, sent, figures.getEndMillis()).stream()
            .anyMatch(each -> Intervals.standstill(each) > 0);
  }

  /** A node that stands still measures a slow disk and slow links too. */
  private static double withoutPauses(double seconds, Interval figures) {
    double pause = figures.getLongestGc() + figures.getLongestCpuWait();
    return Math.max(0, seconds - pause) * (1 - Math.min(1, figures.getCpuWait()));
  }

  private static double diskDelay(Interval figures) {
    return withoutPauses(Math.max(figures.getFsync(), figures.getDiskProbe()), figures);
  }

  /** How much of a slow call a delay can explain. */
  private double explains(double seconds) {
    return Math.min(CERTAIN, WAITS_PER_CALL * seconds / symptoms.delay());
  }

  /**
   * How much of a slow call a cause with a stage of its own can explain.
   */
  private double seen(Stage stage) {
    return Math.min(CERTAIN, WAITS_PER_CALL * symptoms.share(stage));
  }

  /** A resource that the node's own background work uses up is not at fault itself. */
  private void addUnlessBackground(Suspect suspect, Interval figures) {
    if (!hasHeavyBackground(figures)
        || (suspect.cause() == Cause.SLOW_DISK && isSlowByItself(suspect.node(), figures))) {
      suspects.add(suspect);
    } else if (figures.getCopyRate() > figures.getBackgroundRate() / 2) {
      String copies = "copies of replicas moved " + rate(figures.getCopyRate());
      add(Cause.SPLIT_OR_MOVE, suspect.node(), suspect.score(), copies + "; " + suspect.evidence());
    } else {
      String evidence = background(figures) + "; " + suspect.evidence();
      add(Cause.COMPACTION, suspect.node(), suspect.score(), evidence);
    }
  }

  private static boolean hasHeavyBackground(Interval figures) {
    double heavy = figures.hasDeviceRate() ? HEAVY_SHARE * figures.getDeviceRate() : HEAVY_RATE;
    return figures.getBackgroundRate() >= Math.max(heavy, figures.getClientRate());
  }

  /**
   * Whether the disk was about as slow in two of the period's intervals with next to no such work.
   */
  private boolean isSlowByItself(String node, Interval figures) {
    return past.during(node, stretch.fromMillis(), stretch.toMillis()).stream()
            .filter(
                each ->
                    each.getBackgroundRate() < figures.getBackgroundRate() / 10
                        && diskDelay(each) > diskDelay(figures) / 2)
            .count()
        >= 2;
  }

  private void add(Cause cause, String node, double score, String evidence) {
    suspects.add(new Suspect(cause, node, score, evidence));
  }

  static String background(Interval figures) {
    return "flushes and compactions moved "
        + rate(figures.getBackgroundRate())
        + (figures.getDebt() > 0
            ? ", with " + Math.round(figures.getDebt() / (1 << 20)) + " MiB still to do"
            : "");
  }

  private static String collector(Interval figures) {
    return String.format(
        Locale.ROOT,
        "the collector paused the node for up to %s, and for %s of the time",
        time(figures.getLongestGc()),
        percent(figures.getGc()));
  }

  private static String processors(Interval figures) {
    return "threads waited for a CPU "
        + percent(figures.getCpuWait())
        + " of the time, up to "
        + time(figures.getLongestCpuWait())
        + " at once; the node used "
        + cpus(figures.getCpuUsed(), figures.getCpuLimit());
  }

  private String disk(Interval figures) {
    if (symptoms.share(Stage.FILE_READ) > symptoms.share(Stage.LOG_SYNC)) {
      return String.format(
          Locale.ROOT,
          "slow calls spent %s of their time in the stage file_read",
          percent(symptoms.share(Stage.FILE_READ)));
    }
    return figures.getFsync() >= figures.getDiskProbe() / WAITS_PER_CALL
        ? "fsyncs of the log took " + time(figures.getFsync())
        : "a probe of the disk took " + time(figures.getDiskProbe());
  }
}

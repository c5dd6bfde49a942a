package io.silkkv.node.observe.health;

import io.silkkv.node.cluster.leader.Verdicts;
import io.silkkv.node.observe.health.DelayWindow.Pattern;
import io.silkkv.node.observe.sample.NodeSampler;
import io.silkkv.node.platform.fault.FaultProbation;
import io.silkkv.v1.DelayReport;
import io.silkkv.v1.HealthStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether this node is slow, by comparing its delays with those of its neighbours.
 *
 * <ul>
 *   <li>The node is an <em>outlier</em> while a delay exceeds the floor, and is over {@value
 *       #TIMES} times that of enough neighbours to form a majority without it. What its {@link
 *       OwnLoad} explains does not count.
 *   <li>So is a node that is to blame for its {@link WriteRefusals} of writes.
 *   <li>An outlier is <em>marked</em> slow until its {@link FaultProbation} ends, unless a majority
 *       would then be marked. A node that has recovered leaves its mark to a new outlier.
 *   <li>A delay that arrives just after a neighbour was marked for it, and has left that neighbour,
 *       follows the leadership. Another move would not help, so the delay is tolerated.
 *   <li>A link is <em>cut</em> when a neighbour is silent here, but answers another one. Neither
 *       end is marked, because neither is to blame. Silence at an overloaded end is no cut.
 * </ul>
 *
 * <p>Pure: time comes with each call, in nanoseconds. Not thread-safe.
 */
final class SlowNodeDetector {
  /** The time between two calls of {@link #judge}. */
  static final Duration PERIOD = NodeSampler.PERIOD;

  static final int TIMES = 4;

  /** A node that may use this many times the CPUs of another is clearly larger. */
  private static final int LARGER = 2;

  /** An overload may show in a node's delays this many samples before the node knows of it. */
  private static final int ONSET_SAMPLES = 3;

  /** Quicker probes differ by chance. */
  private static final int PROBE_NOISE_MILLIS = 5;

  /** From a verdict until the load has arrived at the new leader. */
  private static final long MOVE_MILLIS = 5_000;

  /** Then the leadership moves once more, in case two faults have merely coincided. */
  private static final long TOLERANCE_NANOS = TimeUnit.HOURS.toNanos(1);

  private record Mark(String reason, String detail) {}

  private record Finding(Signal signal, Pattern pattern, int millis, int othersMillis) {
    Mark mark() {
      String fits = pattern.isBursty() ? " in fits" : "";
      String own = signal.phrase + " " + millis + " ms" + fits;
      String others = ", against " + othersMillis + " ms on other nodes";
      return new Mark(signal.reason, othersMillis == HealthSample.NONE ? own : own + others);
    }
  }

  private record Tolerance(int millis, long since) {}

  private final String nodeId;
  private final int floorMillis;
  private final DelayWindow timer = new DelayWindow();
  private final DelayWindow logSync = new DelayWindow();
  private final DelayWindow diskProbe = new DelayWindow();
  private final DelayWindow tableRead = new DelayWindow();
  private final Map<String, Neighbour> neighbours = new TreeMap<>();
  private final Map<String, Tolerance> toleratedByReason = new HashMap<>();
  private final OwnLoad load = new OwnLoad();
  private final WriteRefusals refusals = new WriteRefusals();
  private final FaultProbation slowness = new FaultProbation();
  private final FaultProbation stalls = new FaultProbation();

  private int findingsInARow;
  private boolean suspect;
  private String problem = "";
  private @Nullable Mark mark;
  private long markedAt;

  /**
   * @param floorMillis the least delay that counts; 0: only a volume over its limit does
   */
  SlowNodeDetector(String nodeId, int floorMillis) {
    this.nodeId = nodeId;
    this.floorMillis = floorMillis;
  }

  /** Sets the nodes to compare with. */
  void compareWith(List<String> nodeIds) {
    neighbours.keySet().retainAll(nodeIds);
    nodeIds.forEach(id -> neighbours.computeIfAbsent(id, Neighbour::new));
  }

  void heard(String from, DelayReport report, int roundTripMillis) {
    Neighbour neighbour = neighbours.get(from);
    if (neighbour != null) {
      neighbour.heard(report, roundTripMillis);
    }
  }

  /** Takes the verdict of the view of the cluster, in place of a report. */
  void silent(String other) {
    Neighbour neighbour = neighbours.get(other);
    if (neighbour != null) {
      neighbour.foundSilent();
    }
  }

  /** A leader here stepped down because its log stalled. Once is too little for a mark. */
  void abdicated(long now) {
    stalls.fault(now);
  }

  /** Whether something may be wrong, so that the next sample should be a detailed one. */
  boolean isSuspect() {
    return suspect;
  }

  /**
   * What keeps the node from serving, as of the last verdict: a disk call that hangs, or engines
   * that take no writes. Empty without any, and if the other nodes fare no better.
   */
  String problem() {
    return problem;
  }

  /** Takes the next sample, and returns the verdict with what the neighbours need for theirs. */
  DelayReport judge(long now, HealthSample sample) {
    add(sample);
    addReads(now, sample);
    refusals.add(sample.groups(), neighbours.values().stream().map(Neighbour::report).toList());
    suspect = sample.overLimit() || refusals.any();
    Mark finding = findFault(now, sample);
    boolean hangs = !sample.hang().isEmpty() && (finding != null || neighbours.isEmpty());
    problem = hangs ? sample.hang() : refusals.stall();
    updateMark(now, finding);
    if (mark != null && hangs) {
      // Its file tells more than the delay that it has caused.
      mark = new Mark(Verdicts.DISK, problem);
    }

    DelayReport.Builder report = DelayReport.newBuilder();
    HealthStatus.Builder health = HealthStatus.newBuilder().setOutlier(finding != null);
    if (mark != null) {
      health.setSlow(mark.reason()).setDetail(mark.detail());
      report.setSlowMillis(TimeUnit.NANOSECONDS.toMillis(now - markedAt));
    }
    if (load.isOverloadedByCalls()) {
      report.addOverloaded(nodeId);
    }
    // A flapping node is never away for long enough to be silent, but each time costs an election.
    if (neighbours.size() > 1 && neighbours.values().stream().allMatch(Neighbour::isLost)) {
      stalls.fault(now);
    }
    boolean probation = slowness.holds(now) || stalls.holds(now) || refusals.last();
    for (Neighbour neighbour : neighbours.values()) {
      if (neighbour.answers()) {
        report.putRoundTrips(neighbour.nodeId, neighbour.roundTrips.peak());
        if (neighbour.knowsOverloaded(neighbour.nodeId)) {
          report.addOverloaded(neighbour.nodeId);
        }
      } else if (answersOnlyOthers(neighbour)
          && (neighbour.isCut(now) || !hasOverloadedEnd(neighbour))) {
        neighbour.foundCut(now);
      }
      probation |= neighbour.wasCutLately(now);
      if (neighbour.isCut(now)) {
        health.addCutOffFrom(neighbour.nodeId);
      }
    }
    suspect |= probation;
    refusals.addTo(report);
    return report
        .setHealth(health.setProbation(probation))
        .setAllowedCpus(sample.load().allowedCpus())
        .setTimer(timer.peak())
        .setLogSync(logSync.peak())
        .setDiskProbe(diskProbe.peak())
        .setTableRead(tableRead.peak())
        .build();
  }

  private @Nullable Mark findFault(long now, HealthSample sample) {
    Finding delay = floorMillis == 0 ? null : confirmed(find(now));
    if (delay == null && sample.overLimit()) {
      delay = overLimit(sample.diskProbe());
    }
    if (delay != null) {
      return delay.mark();
    }
    return refusals.fault().isEmpty() ? null : new Mark(Verdicts.WRITES, refusals.fault());
  }

  private void add(HealthSample sample) {
    double larger = LARGER * sample.load().allowedCpus();
    long largerNodes = neighbours.values().stream().filter(n -> n.allowedCpus() >= larger).count();
    load.add(sample, isMajority((int) largerNodes));

    timer.add(sample.timer(), load.ofTimer());
    diskProbe.add(sample.diskProbe(), load.ofDisk());
    if (sample.logSync() == HealthSample.NONE) {
      // A log that finishes no sync must not look quick to others.
      logSync.add(sample.diskProbe(), sample.diskProbe());
    } else {
      logSync.add(sample.logSync(), load.ofDisk());
    }
    boolean distant = mark != null && mark.reason().equals(Verdicts.NETWORK);
    for (Neighbour neighbour : neighbours.values()) {
      neighbour.sample(load.ofRoundTrips(distant));
    }
    if (load.isOverloadedByCalls() && mark == null) {
      // The delays began before the overload was known.
      neighbours.values().forEach(neighbour -> neighbour.roundTrips.explainAll());
      if (load.isShortOfCpu()) {
        timer.explainAll();
      }
    }
  }

  private void addReads(long now, HealthSample sample) {
    if (sample.reads().longestNanos() < 0) {
      // A node without SST files must not look quicker than its disk.
      tableRead.add(sample.diskProbe(), sample.diskProbe());
      return;
    }
    int longest = HealthSampler.millis(sample.reads().longestNanos());
    // One probe shows in several samples. So it keeps a mark, but does not begin one.
    int counted = slowness.holds(now) ? longest : HealthSampler.millis(sample.reads().nanos());
    tableRead.add(longest, longest - Math.max(0, counted - load.ofReads()));
    if (load.holdsUpReads() && mark == null) {
      // The queue began before a disk probe had met it.
      tableRead.explainAll();
    }
  }

  /** Holds a new finding back for as long as it may be the beginning of an overload. */
  private @Nullable Finding confirmed(@Nullable Finding finding) {
    findingsInARow = finding == null ? 0 : Math.min(findingsInARow, ONSET_SAMPLES) + 1;
    boolean early =
        mark == null && findingsInARow <= ONSET_SAMPLES && load.couldBeOverloadedByCalls();
    return early ? null : finding;
  }

  private @Nullable Finding find(long now) {
    for (Signal signal : Signal.ALL) {
      for (Pattern pattern : signal.patterns) {
        Finding finding = compare(signal, pattern);
        if (finding != null && !tolerates(now, finding)) {
          return finding;
        }
      }
    }
    return null;
  }

  private @Nullable Finding compare(Signal signal, Pattern pattern) {
    int quicker = 0;
    int least = Integer.MAX_VALUE;
    int others = 0;
    for (Neighbour neighbour : neighbours.values()) {
      int own = delays(signal, neighbour).level(pattern);
      if (own >= pattern.floors * floorMillis) {
        // Distant nodes would be suspect for ever.
        suspect |= signal != Signal.ROUND_TRIP;
        int theirs = neighbour.delay(signal, pattern, nodeId);
        if (theirs != HealthSample.NONE && own > (long) TIMES * theirs) {
          quicker++;
          least = Math.min(least, own);
          others = Math.max(others, theirs);
        }
      }
    }
    return isMajority(quicker) ? new Finding(signal, pattern, least, others) : null;
  }

  private DelayWindow delays(Signal signal, Neighbour neighbour) {
    return switch (signal) {
      case TIMER -> timer;
      case LOG_SYNC -> logSync;
      case DISK_PROBE -> diskProbe;
      case TABLE_READ -> tableRead;
      case ROUND_TRIP -> neighbour.roundTrips;
    };
  }

  /** No load excuses a volume over the operator's limit, and one quicker neighbour is enough. */
  private @Nullable Finding overLimit(int millis) {
    for (Neighbour neighbour : neighbours.values()) {
      int theirs = neighbour.delay(Signal.DISK_PROBE, Pattern.STEADY, nodeId);
      if (theirs != HealthSample.NONE && millis / TIMES > Math.max(theirs, PROBE_NOISE_MILLIS)) {
        return new Finding(Signal.DISK_PROBE, Pattern.STEADY, millis, theirs);
      }
    }
    // With no neighbour to compare, the limit alone decides.
    boolean alone =
        !neighbours.isEmpty() && neighbours.values().stream().allMatch(Neighbour::isSilent);
    return alone ? new Finding(Signal.DISK_PROBE, Pattern.STEADY, millis, HealthSample.NONE) : null;
  }

  private boolean tolerates(long now, Finding finding) {
    String reason = finding.signal().reason;
    Tolerance known = toleratedByReason.get(reason);
    int millis = known != null && now - known.since() < TOLERANCE_NANOS ? known.millis() : 0;
    if (!slowness.holds(now) && followsLeadership(finding)) {
      millis = Math.max(millis, finding.millis());
      toleratedByReason.put(reason, new Tolerance(millis, now));
    }
    return finding.millis() <= (long) TIMES * millis;
  }

  private boolean followsLeadership(Finding finding) {
    long justNow = MOVE_MILLIS + finding.pattern().window * PERIOD.toMillis();
    return neighbours.values().stream()
        .filter(other -> other.report().getHealth().getSlow().equals(finding.signal().reason))
        .filter(other -> other.report().getSlowMillis() <= justNow)
        .mapToInt(other -> other.delay(finding.signal(), finding.pattern(), nodeId))
        .anyMatch(theirs -> theirs != HealthSample.NONE && theirs <= finding.othersMillis());
  }

  private void updateMark(long now, @Nullable Mark finding) {
    if (finding != null) {
      slowness.fault(now);
    }
    if (!slowness.holds(now) || isMajority(1 + marksBeforeOurs(finding != null))) {
      mark = null;
    } else if (mark == null && finding != null) {
      mark = finding;
      markedAt = now;
    }
  }

  /** How many neighbours have a better claim to a mark. The id decides between equal claims. */
  private int marksBeforeOurs(boolean outlier) {
    int count = 0;
    for (Neighbour other : neighbours.values()) {
      boolean marked = other.isMarked() && (mark == null || other.nodeId.compareTo(nodeId) < 0);
      if (marked || (!outlier && other.report().getHealth().getOutlier())) {
        count++;
      }
    }
    return count;
  }

  private boolean answersOnlyOthers(Neighbour from) {
    return floorMillis > 0
        && !load.isStarting()
        && from.isSilent()
        && neighbours.values().stream()
            .anyMatch(other -> other.answers() && other.report().containsRoundTrips(from.nodeId));
  }

  private boolean hasOverloadedEnd(Neighbour link) {
    return load.isOverloadedByCalls()
        || neighbours.values().stream().anyMatch(other -> other.knowsOverloaded(link.nodeId));
  }

  private boolean isMajority(int nodes) {
    return 2 * nodes > neighbours.size() + 1;
  }
}

package io.silkkv.node.health;

import io.silkkv.node.health.Delays.Pattern;
import io.silkkv.node.runtime.Probation;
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
 * Judges one node's health by comparing its delays with those of its neighbours.
 *
 * <ul>
 *   <li>The node is an <em>outlier</em> while a delay exceeds the floor, and is over {@value
 *       #TIMES} times that of enough neighbours to form a majority without it.
 *   <li>An outlier is <em>marked</em> slow until its {@link Probation} ends, unless a majority
 *       would then be marked. A node that has recovered leaves its mark to a new outlier.
 *   <li>A delay that arrives just after a neighbour was marked for it, and has left that neighbour,
 *       follows the lead. Another move would not help, so the delay is tolerated.
 *   <li>A link is <em>cut</em> when a neighbour is silent here, but answers another one. Neither
 *       end is marked, because neither is to blame.
 * </ul>
 *
 * <p>Pure: time comes with each call, in nanoseconds. Not thread-safe.
 */
final class Judge {
  /** Between two calls of {@link #judge}. */
  static final Duration PERIOD = Duration.ofMillis(500);

  private static final int TIMES = 4;

  /** The first samples of a process, which loads classes and replays its logs, do not count. */
  private static final int COLD_SAMPLES = 20;

  /** A disk's queue outlasts the writes that filled it by up to this many samples. */
  private static final int DRAIN_SAMPLES = 4;

  // What waiting for a processor, and in busy event loops and sockets, may add to a delay.
  private static final int RUN_QUEUE_MILLIS = 80;
  private static final int EVENT_LOOP_MILLIS = 200;
  private static final int ALL = Integer.MAX_VALUE;

  /** Quicker probes differ by chance. */
  private static final int PROBE_NOISE_MILLIS = 5;

  /** From a verdict until the load has arrived at the new leader. */
  private static final long MOVE_MILLIS = 5_000;

  /** Then the lead moves once more, in case two faults have merely coincided. */
  private static final long TOLERANCE_NANOS = TimeUnit.HOURS.toNanos(1);

  private record Finding(Signal signal, Pattern pattern, int millis, int othersMillis) {
    String detail() {
      String fits = pattern.isFits() ? " in fits" : "";
      String own = signal.phrase + " " + millis + " ms" + fits;
      return othersMillis == Sample.NONE
          ? own
          : own + ", against " + othersMillis + " ms on other nodes";
    }
  }

  private record Tolerance(int millis, long since) {}

  private final String nodeId;
  private final int floorMillis;
  private final Delays timer = new Delays();
  private final Delays logSync = new Delays();
  private final Delays diskProbe = new Delays();
  private final Map<String, Neighbour> neighbours = new TreeMap<>();
  private final Map<String, Tolerance> toleratedByReason = new HashMap<>();
  private final Probation slowness = new Probation();
  private final Probation stalls = new Probation();

  private long samples;
  private long diskLoadedUntil;
  private int lastPause;
  private boolean suspect;
  private @Nullable Finding mark;
  private long markedAt;

  /**
   * @param floorMillis the least delay that counts; 0: only a volume over its limit does
   */
  Judge(String nodeId, int floorMillis) {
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

  /** A leader here gave up because its log stalled. Once is too little for a mark. */
  void abdicated(long now) {
    stalls.fault(now);
  }

  /** Whether the next verdict needs the neighbours' reports, even if the node is idle. */
  boolean isSuspect() {
    return suspect;
  }

  /**
   * Takes the next sample, and returns the verdict with what the neighbours need for theirs.
   *
   * @param asked whether the neighbours were asked since the last call
   */
  DelayReport judge(long now, Sample sample, boolean asked) {
    add(sample, asked);
    suspect = sample.overLimit();
    Finding finding = floorMillis == 0 ? null : find(now);
    if (finding == null && sample.overLimit()) {
      finding = overLimit(sample.diskProbe());
    }
    updateMark(now, finding);

    DelayReport.Builder report = DelayReport.newBuilder();
    HealthStatus.Builder health = HealthStatus.newBuilder().setOutlier(finding != null);
    if (mark != null) {
      health.setSlow(mark.signal().reason).setDetail(mark.detail());
      report.setSlowMillis(TimeUnit.NANOSECONDS.toMillis(now - markedAt));
    }
    boolean probation = slowness.holds(now) || stalls.holds(now);
    for (Neighbour neighbour : neighbours.values()) {
      if (neighbour.answers()) {
        report.putRoundTrips(neighbour.nodeId, neighbour.roundTrips.peak());
      } else if (answersOnlyOthers(neighbour)) {
        neighbour.foundCut(now);
      }
      probation |= neighbour.wasCutLately(now);
      if (neighbour.isCut(now)) {
        health.addCutOffFrom(neighbour.nodeId);
      }
    }
    suspect |= probation;
    return report
        .setHealth(health.setProbation(probation))
        .setTimer(timer.peak())
        .setLogSync(logSync.peak())
        .setDiskProbe(diskProbe.peak())
        .build();
  }

  private void add(Sample sample, boolean asked) {
    Sample.Load load = sample.load();
    boolean cold = ++samples <= COLD_SAMPLES;
    if (load.disk()) {
      diskLoadedUntil = samples + DRAIN_SAMPLES;
    }
    // What a pause has held up may end in the next sample.
    int pause = Math.max(lastPause, sample.pause());
    lastPause = sample.pause();

    timer.add(sample.timer(), cold ? ALL : load.process() ? RUN_QUEUE_MILLIS : 0);
    int ofDisk = cold || samples <= diskLoadedUntil ? ALL : pause;
    diskProbe.add(sample.diskProbe(), ofDisk);
    if (sample.logSync() == Sample.NONE) {
      // A log that finishes no sync must not look quick to others.
      logSync.add(sample.diskProbe(), ALL);
    } else {
      logSync.add(sample.logSync(), ofDisk);
    }
    int queued =
        load.process() || load.disk() ? EVENT_LOOP_MILLIS : load.machine() ? RUN_QUEUE_MILLIS : 0;
    if (mark != null && mark.signal() == Signal.ROUND_TRIP) {
      // A distant node must not seem to recover in every peak.
      queued = 0;
    }
    for (Neighbour neighbour : neighbours.values()) {
      neighbour.sample(asked, cold ? ALL : pause + queued);
    }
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
        // Between distant nodes, asking would otherwise be its own reason to go on.
        suspect |= signal != Signal.ROUND_TRIP;
        int theirs = neighbour.delay(signal, pattern, nodeId);
        if (theirs != Sample.NONE && own > (long) TIMES * theirs) {
          quicker++;
          least = Math.min(least, own);
          others = Math.max(others, theirs);
        }
      }
    }
    return isMajority(quicker) ? new Finding(signal, pattern, least, others) : null;
  }

  private Delays delays(Signal signal, Neighbour neighbour) {
    return switch (signal) {
      case TIMER -> timer;
      case LOG_SYNC -> logSync;
      case DISK_PROBE -> diskProbe;
      case ROUND_TRIP -> neighbour.roundTrips;
    };
  }

  /** No load excuses a volume over the operator's limit, and one quicker neighbour is enough. */
  private @Nullable Finding overLimit(int millis) {
    for (Neighbour neighbour : neighbours.values()) {
      int theirs = neighbour.delay(Signal.DISK_PROBE, Pattern.STEADY, nodeId);
      if (theirs != Sample.NONE && millis / TIMES > Math.max(theirs, PROBE_NOISE_MILLIS)) {
        return new Finding(Signal.DISK_PROBE, Pattern.STEADY, millis, theirs);
      }
    }
    // Nodes of an older release never report.
    boolean alone =
        !neighbours.isEmpty() && neighbours.values().stream().allMatch(Neighbour::isSilent);
    return alone ? new Finding(Signal.DISK_PROBE, Pattern.STEADY, millis, Sample.NONE) : null;
  }

  private boolean tolerates(long now, Finding finding) {
    String reason = finding.signal().reason;
    Tolerance known = toleratedByReason.get(reason);
    int millis = known != null && now - known.since() < TOLERANCE_NANOS ? known.millis() : 0;
    if (!slowness.holds(now) && followsLead(finding)) {
      millis = Math.max(millis, finding.millis());
      toleratedByReason.put(reason, new Tolerance(millis, now));
    }
    return finding.millis() <= (long) TIMES * millis;
  }

  private boolean followsLead(Finding finding) {
    long justNow = MOVE_MILLIS + finding.pattern().window * PERIOD.toMillis();
    return neighbours.values().stream()
        .filter(other -> other.report().getHealth().getSlow().equals(finding.signal().reason))
        .filter(other -> other.report().getSlowMillis() <= justNow)
        .mapToInt(other -> other.delay(finding.signal(), finding.pattern(), nodeId))
        .anyMatch(theirs -> theirs != Sample.NONE && theirs <= finding.othersMillis());
  }

  private void updateMark(long now, @Nullable Finding finding) {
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
        && samples > COLD_SAMPLES
        && from.isSilent()
        && neighbours.values().stream()
            .anyMatch(other -> other.answers() && other.report().containsRoundTrips(from.nodeId));
  }

  private boolean isMajority(int nodes) {
    return 2 * nodes > neighbours.size() + 1;
  }
}

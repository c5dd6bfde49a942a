package io.silkkv.node.observe.health;

import io.silkkv.node.observe.health.DelayWindow.Pattern;
import io.silkkv.node.platform.fault.FaultProbation;
import io.silkkv.v1.DelayReport;

/** What this node knows of another one, and of the link to it. Not thread-safe. */
final class Neighbour {
  /** Samples in a row after which a link counts as working. */
  private static final int STREAK = 6;

  /** Samples for which a report stays valid. */
  private static final int FRESH = 3;

  final String nodeId;
  final DelayWindow roundTrips = new DelayWindow();
  private final FaultProbation cut = new FaultProbation();

  private DelayReport report = DelayReport.getDefaultInstance();
  private int roundTrip = HealthSample.NONE;
  private double allowedCpus;
  private long answered;
  private int reportAge;
  private boolean restored;
  private boolean everAnswered;
  private boolean silent;

  Neighbour(String nodeId) {
    this.nodeId = nodeId;
  }

  void heard(DelayReport answer, int millis) {
    report = answer;
    silent = false;
    allowedCpus = answer.getAllowedCpus();
    roundTrip = Math.max(roundTrip, millis);
  }

  /** The view of the cluster says so. It holds until the node is heard. */
  void foundSilent() {
    silent = true;
  }

  /** Ends a sample. */
  void sample(int explainedMillis) {
    boolean heard = roundTrip != HealthSample.NONE;
    answered = heard ? answered + 1 : 0;
    reportAge = heard ? 0 : Math.min(reportAge + 1, FRESH);
    restored |= answers();
    everAnswered |= answers();
    roundTrips.add(Math.max(0, roundTrip), explainedMillis);
    roundTrip = HealthSample.NONE;
    if (reportAge == FRESH) {
      report = DelayReport.getDefaultInstance();
    }
  }

  /** Empty unless it is fresh. */
  DelayReport report() {
    return report;
  }

  /** As of its last report, however old; 0 when unknown. */
  double allowedCpus() {
    return allowedCpus;
  }

  /** Whether it reports an overload of a node, which may be itself. */
  boolean knowsOverloaded(String node) {
    return report.getOverloadedList().contains(node);
  }

  boolean isMarked() {
    return !report.getHealth().getSlow().isEmpty();
  }

  /** Whether it has answered for a while once, but not in the last sample. */
  boolean isLost() {
    return everAnswered && answered == 0;
  }

  boolean answers() {
    return answered >= STREAK;
  }

  void foundCut(long now) {
    cut.fault(now);
    restored = false;
  }

  boolean wasCutLately(long now) {
    return cut.holds(now);
  }

  boolean isCut(long now) {
    return !restored && cut.holds(now);
  }

  boolean isSilent() {
    return silent;
  }

  /**
   * Its delay to compare with that of node {@code self}; {@link HealthSample#NONE} when unknown.
   */
  int delay(Signal signal, Pattern pattern, String self) {
    if (!report.hasHealth()) {
      return HealthSample.NONE;
    }
    return switch (signal) {
      case TIMER -> pattern.of(report.getTimer());
      case LOG_SYNC -> pattern.of(report.getLogSync());
      case DISK_PROBE -> pattern.of(report.getDiskProbe());
      case TABLE_READ -> pattern.of(report.getTableRead());
      case ROUND_TRIP -> medianRoundTrip(pattern, self);
    };
  }

  /** Not the best one: a neighbour in its own zone says nothing about links between zones. */
  private int medianRoundTrip(Pattern pattern, String except) {
    int[] millis =
        report.getRoundTripsMap().entrySet().stream()
            .filter(link -> !link.getKey().equals(except))
            .mapToInt(link -> pattern.of(link.getValue()))
            .sorted()
            .toArray();
    return millis.length == 0 ? HealthSample.NONE : millis[millis.length / 2];
  }
}

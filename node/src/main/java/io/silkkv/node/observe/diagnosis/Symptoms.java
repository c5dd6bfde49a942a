package io.silkkv.node.observe.diagnosis;

import io.silkkv.node.platform.latency.Stage;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.Interval;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What clients have suffered at one node in one interval. */
record Symptoms(String node, Interval interval) {
  /** With this share of its calls slow or refused, a node's p99 is bad. */
  private static final double TAIL = 0.01;

  /** What a refusal or a conflict costs a client, roughly. */
  private static final double RETRY_SECONDS = 0.1;

  /** A longer wait says nothing more of its cause: probes and attempts end by then. */
  private static final double LONGEST_DELAY_SECONDS = 2;

  // Per second. Clients that only poll a lock cause conflicts too, but the key does not change.
  private static final double HOT_CONFLICTS = 10;
  private static final double HOT_CHANGES = 1;

  /** Conflicts for each success. Writers that back off wait long, and yet succeed most times. */
  private static final double HOT_RATIO = 0.1;

  /** Calls wait in these stages behind others, or for an election, whatever the cause is. */
  private static final List<Stage> UNSPECIFIC =
      List.of(Stage.SOCKET, Stage.QUEUE, Stage.BATCH, Stage.LEADER, Stage.OTHER);

  /** Whether clients had reason to complain. */
  boolean areBad() {
    double suffered = slowCalls() + Intervals.refusals(interval);
    return (suffered > 0 && suffered >= TAIL * Intervals.answered(interval))
        || hotKey().isPresent()
        || unseenSeconds() > 0;
  }

  /** Whether a part of this interval may have been bad, if it was merged from several. */
  boolean areSuspect() {
    return slowCalls() + Intervals.refusals(interval) + unseenSeconds() > 0
        || interval.getContendedList().stream()
            .anyMatch(key -> isHot(key, Intervals.PERIOD.toMillis() / 1e3));
  }

  /** A node that stands still cannot measure the calls that wait for it; their clients move on. */
  private double unseenSeconds() {
    return Intervals.answered(interval) > 0 ? Intervals.standstill(interval) : 0;
  }

  double slowCalls() {
    return Intervals.count(interval, interval.getSlowCalls());
  }

  /** A key for which writers fight. */
  Optional<HotKey> hotKey() {
    return interval.getContendedList().stream()
        .filter(key -> isHot(key, (double) interval.getMillis() / 1e3))
        .findFirst();
  }

  private static boolean isHot(HotKey key, double seconds) {
    return (double) key.getCount()
            >= Math.max(HOT_CONFLICTS * seconds, HOT_RATIO * (double) key.getChanges())
        && (double) key.getChanges() >= HOT_CHANGES * seconds;
  }

  /** The seconds that slow calls and refusals have cost, without those of write stalls. */
  double delayCost() {
    double refused = Intervals.count(interval, interval.getShed() + interval.getLeaderless());
    return Math.max(slowSeconds(), RETRY_SECONDS * slowCalls())
        + RETRY_SECONDS * refused
        + unseenSeconds();
  }

  double stallCost() {
    return RETRY_SECONDS * Intervals.count(interval, interval.getStalled());
  }

  static double cost(HotKey key) {
    return RETRY_SECONDS * (double) key.getCount();
  }

  /** How long a slow call took on average, in seconds. */
  double delay() {
    double mean = slowCalls() > 0 ? slowSeconds() / slowCalls() : 0;
    return Math.min(LONGEST_DELAY_SECONDS, mean > 0 ? mean : 5 * RETRY_SECONDS);
  }

  /** The share of the slow calls' time that went into these stages. */
  double share(Stage... stages) {
    return share(Stream.of(stages));
  }

  /** The share that a cause can explain if it makes calls wait in these stages. */
  double reach(Stage... stages) {
    return slowSeconds() == 0 ? 1 : share(Stream.concat(Stream.of(stages), UNSPECIFIC.stream()));
  }

  /**
   * Like {@link #reach}, for other nodes and the links to them, which do not fill this node's own
   * queues.
   */
  double reachOfOthers() {
    return reach(Stage.REPLICATION, Stage.FORWARD) - share(Stage.SOCKET, Stage.QUEUE);
  }

  private double share(Stream<Stage> stages) {
    double all = slowSeconds();
    return all == 0
        ? 0
        : stages.mapToDouble(stage -> interval.getSlowSecondsOrDefault(stage.label(), 0)).sum()
            / all;
  }

  private double slowSeconds() {
    return interval.getSlowSecondsMap().values().stream().mapToDouble(Float::doubleValue).sum();
  }
}

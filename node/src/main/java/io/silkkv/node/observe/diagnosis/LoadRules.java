package io.silkkv.node.observe.diagnosis;

import static io.silkkv.node.observe.diagnosis.Suspect.cpus;
import static io.silkkv.node.observe.diagnosis.Suspect.percent;
import static io.silkkv.node.observe.diagnosis.Suspect.time;

import com.google.common.collect.Range;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.router.placement.LeaderRank;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Interval;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Suspects what a node's own work explains: too many calls, heavy ones, or code that is not
 * compiled yet. All also show as a lack of CPU, which is then not the cause.
 */
final class LoadRules {
  /** The calm time that a period is compared with. */
  static final long BEFORE_MILLIS = 30_000;

  /** For how long a node still loads classes and replays its logs. */
  private static final long JUST_STARTED_MILLIS = 10_000;

  /** A node that is starved from outside does not reach this share of its CPUs. */
  private static final double BUSY = 0.2;

  /** With this many CPUs in use, one thread may be the limit of a large machine. */
  private static final double BUSY_CPUS = 0.5;

  private static final double SATURATED = 0.8;
  private static final double RISEN = 1.25;

  /** More than the calls that catch up after a pause. */
  private static final double BURST = 4;

  /** With fewer calls per second a cluster is idle, and any load would seem to have risen. */
  private static final double IDLE_RATE = Rise.MIN_WORK / 10;

  /** Calls per second that any warm node serves with one CPU. */
  private static final double EASY_RATE = 1_000;

  private final RecordedPast past;
  private final long beforeMillis;
  private final double rateBefore;
  private final double rateDuring;

  /** A write stall is named itself, whoever wrote: it has its own remedies. */
  private final boolean stalled;

  /** For the slow period between two times. */
  LoadRules(RecordedPast past, long fromMillis, long toMillis) {
    this.past = past;
    // The load may have risen in the interval before the first slow one.
    long before = fromMillis - Intervals.PERIOD.toMillis();
    // Without a usual time before it, the period's own beginning has to do.
    this.beforeMillis =
        isUsual(past.during(before - BEFORE_MILLIS, before)) ? before : fromMillis + BEFORE_MILLIS;
    this.rateBefore =
        Rise.usual(
            past.nodes().stream()
                .map(node -> past.during(node, beforeMillis - BEFORE_MILLIS, beforeMillis))
                .toList(),
            Intervals::served);
    this.stalled =
        past.during(fromMillis, toMillis).stream().anyMatch(each -> each.getStalled() > 0);
    this.rateDuring = rate(fromMillis, toMillis);
  }

  /** After an outage, the usual load would seem to be a burst. */
  private static boolean isUsual(List<Interval> intervals) {
    return 3
            * intervals.stream()
                .filter(each -> each.getLeaderless() > 0 || hasJustStarted(each))
                .count()
        < intervals.size();
  }

  /** Calls per second that all nodes have answered. */
  private double rate(long fromMillis, long toMillis) {
    double rate = 0;
    for (String node : past.nodes()) {
      Interval all = past.around(node, fromMillis, toMillis);
      rate += all == null ? 0 : Intervals.served(all);
    }
    return rate;
  }

  /** Whether the node uses its CPUs itself, and has as many as before. */
  private boolean isBusy(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    Interval before = past.around(symptoms.node(), beforeMillis - 1, beforeMillis);
    return slow.getCpuUsed() >= Math.min(BUSY_CPUS, BUSY * slow.getCpuLimit())
        && (before == null || slow.getCpuLimit() >= SATURATED * before.getCpuLimit());
  }

  private Optional<Rise> rise(Symptoms symptoms) {
    return Rise.find(past, symptoms, Range.closedOpen(beforeMillis - BEFORE_MILLIS, beforeMillis));
  }

  /** It ranks above the collections, queues and flushes that its bytes bring about. */
  Optional<Suspect> heavyClient(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    if (stalled || hasJustStarted(slow) || slow.getLongestCpuWait() >= 1) {
      return Optional.empty();
    }
    return rise(symptoms)
        .filter(Rise::isHeavy)
        .map(rise -> {
          double unrelated =
              symptoms.share(Stage.LEADER, Stage.MOVE, Stage.LOCK)
                  + (rise.writes() ? 0 : symptoms.share(Stage.LOG_SYNC, Stage.REPLICATION));
          return new Suspect(
              Cause.HEAVY_CLIENT,
              symptoms.node(),
              Math.min(Suspect.CERTAIN, 1.5 * (1 - unrelated)),
              rise.evidence());
        });
  }

  /** Whether they are enough for their rise to mean anything. The first ones meet cold code. */
  private boolean hasManyCalls(Interval slow) {
    double offered = Math.max(rateDuring, Intervals.served(slow)) + slow.getShed();
    double least = rateBefore < IDLE_RATE ? EASY_RATE : Rise.MIN_WORK;
    return offered >= least * (slow.getCpuLimit() > 0 ? Math.min(1, slow.getCpuLimit()) : 1);
  }

  Optional<Suspect> overload(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    boolean strained = slow.getShed() > 0 || slow.getOverloaded() > 0;
    boolean many = hasManyCalls(slow);
    boolean overloaded =
        (many && rateDuring > RISEN * rateBefore)
            ? strained || (rateBefore > 0 && rateDuring > 2 * rateBefore)
            : slow.getShed() > 0 && slow.getCpuUsed() >= SATURATED * slow.getCpuLimit();
    // On a shared machine, a node that serves many times its calls may get no more CPU for them.
    Optional<Rise> rise = rise(symptoms);
    boolean burst = many && rise.filter(each -> each.calls() >= BURST * rateBefore).isPresent();
    // Before its start a node served nothing, so any load would seem to have risen.
    // After a pause it sheds the calls that have expired meanwhile.
    if (hasJustStarted(slow)
        || past.stoodStill(symptoms)
        || !(burst || (overloaded && slow.hasCpuUsed() && isBusy(symptoms)))) {
      return Optional.empty();
    }
    // A slow disk or link makes queues too, but sheds calls only if they are very slow.
    boolean clear = slow.getShed() > 0 || symptoms.share(Stage.SOCKET, Stage.CPU) >= 0.1;
    return Optional.of(
        new Suspect(
            Cause.OVERLOAD,
            symptoms.node(),
            clear ? Suspect.CERTAIN : 0.7,
            rise.map(Rise::evidence)
                    .orElse("the cluster served " + Math.round(rateDuring) + " calls/s")
                + ", after "
                + Math.round(rateBefore)
                + " calls/s in all before; the node shed "
                + Math.round(slow.getShed())
                + " calls/s, and used "
                + cpus(slow.getCpuUsed(), slow.getCpuLimit())));
  }

  static boolean hasJustStarted(Interval interval) {
    return interval.hasUptimeMillis() && interval.getUptimeMillis() <= JUST_STARTED_MILLIS;
  }

  Optional<Suspect> coldStart(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    long uptime = slow.getUptimeMillis();
    if (!slow.hasUptimeMillis()
        || uptime >= LeaderRank.COLD_TIME.toMillis()
        || (!hasJustStarted(slow) && slow.hasCpuUsed() && !isBusy(symptoms))) {
      return Optional.empty();
    }
    return Optional.of(
        new Suspect(
            Cause.COLD_START, symptoms.node(), hasJustStarted(slow) ? 0.95 : 0.55, started(slow)));
  }

  static String started(Interval statistics) {
    return String.format(
        Locale.ROOT,
        "it had begun to serve %s before; threads waited for a CPU %s of the time",
        time((double) statistics.getUptimeMillis() / 1e3),
        percent(statistics.getCpuWait()));
  }
}

package io.silkkv.node.diagnosis;

import static io.silkkv.node.diagnosis.Suspect.cpus;
import static io.silkkv.node.diagnosis.Suspect.percent;
import static io.silkkv.node.diagnosis.Suspect.time;

import io.silkkv.node.latency.Stage;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Interval;
import java.util.Optional;

/**
 * Suspects what a node's own work explains: too many calls, or code that is not compiled yet. Both
 * also show as a lack of CPU, which is then not the cause.
 */
final class LoadRules {
  /** The calm time that a period is compared with. */
  static final long BEFORE_MILLIS = 30_000;

  private static final long COLD_MILLIS = 30_000;
  private static final long JUST_STARTED_MILLIS = 10_000;

  /** A node that is starved from outside does not reach this share of its CPUs. */
  private static final double BUSY = 0.2;

  /** With this many CPUs in use, one thread may be the limit of a large machine. */
  private static final double BUSY_CPUS = 0.5;

  private static final double SATURATED = 0.8;
  private static final double RISEN = 1.25;

  private final Past past;
  private final long beforeMillis;
  private final double rateBefore;
  private final double rateDuring;

  /** For the slow period between two times. */
  LoadRules(Past past, long fromMillis, long toMillis) {
    this.past = past;
    // The load may have risen in the interval before the first slow one.
    this.beforeMillis = fromMillis - Intervals.PERIOD.toMillis();
    this.rateBefore = rate(beforeMillis - BEFORE_MILLIS, beforeMillis);
    this.rateDuring = rate(fromMillis, toMillis);
  }

  /** Calls per second that all nodes have answered. */
  private double rate(long fromMillis, long toMillis) {
    double rate = 0;
    for (String node : past.nodes()) {
      Interval all = past.around(node, fromMillis, toMillis);
      rate += all == null ? 0 : all.getReads() + all.getWrites();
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

  Optional<Suspect> overload(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    boolean strained = slow.getShed() > 0 || slow.getOverloaded() > 0;
    boolean overloaded =
        rateDuring > RISEN * rateBefore
            ? strained || (rateBefore > 0 && rateDuring > 2 * rateBefore)
            : slow.getShed() > 0 && slow.getCpuUsed() >= SATURATED * slow.getCpuLimit();
    // Before its start a node served nothing, so any load would seem to have risen.
    if (!overloaded || hasJustStarted(slow) || !slow.hasCpuUsed() || !isBusy(symptoms)) {
      return Optional.empty();
    }
    // A slow disk or link makes queues too, but sheds calls only if they are very slow.
    boolean clear = slow.getShed() > 0 || symptoms.share(Stage.SOCKET, Stage.CPU) >= 0.1;
    return Optional.of(
        new Suspect(
            Cause.OVERLOAD,
            symptoms.node(),
            clear ? Suspect.CERTAIN : 0.7,
            "the cluster served "
                + Math.round(rateDuring)
                + " calls/s, after "
                + Math.round(rateBefore)
                + " before; the node shed "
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
        || uptime > COLD_MILLIS
        || (!hasJustStarted(slow) && slow.hasCpuUsed() && !isBusy(symptoms))) {
      return Optional.empty();
    }
    return Optional.of(
        new Suspect(
            Cause.COLD_START,
            symptoms.node(),
            hasJustStarted(slow) ? 0.95 : 0.55,
            "it had started "
                + time((double) uptime / 1e3)
                + " before"
                + (slow.hasCpuWait()
                    ? "; threads waited for a CPU " + percent(slow.getCpuWait()) + " of the time"
                    : "")));
  }
}

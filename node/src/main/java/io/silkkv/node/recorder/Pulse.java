package io.silkkv.node.recorder;

import io.silkkv.engine.io.IoClass;
import io.silkkv.node.diagnosis.Figure;
import io.silkkv.node.diagnosis.Intervals;
import io.silkkv.node.figures.ClientLoads;
import io.silkkv.node.figures.HotKeys;
import io.silkkv.node.health.RoundTrips;
import io.silkkv.node.health.Sensors;
import io.silkkv.node.health.SyncTimes;
import io.silkkv.node.latency.Pauses;
import io.silkkv.node.latency.SlowTotals;
import io.silkkv.node.rpc.count.CallCounters;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.Interval;
import io.silkkv.v1.NodeStatus;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a node's counters into the figures of one {@link Interval} after another. For one thread.
 */
public final class Pulse {
  /** Round trips are kept of so many neighbours, the slowest. */
  private static final int NEIGHBOURS = 16;

  /**
   * What is measured. None of it waits for a disk.
   *
   * @param status with the figures of the I/O scheduler
   */
  public record Meters(
      Supplier<NodeStatus> status,
      CallCounters calls,
      HotKeys keys,
      Sensors.Cpu cpu,
      SyncTimes syncs,
      RoundTrips roundTrips) {}

  /** Counts since the node's start. */
  private record Totals(
      long nanos,
      CallTotals calls,
      long backgroundBytes,
      long copyBytes,
      long cpuNanos,
      SyncTimes.Totals syncs) {}

  private final Meters meters;
  private @Nullable Totals last;

  public Pulse(Meters meters) {
    this.meters = meters;
  }

  /**
   * Ends an interval, and begins the next.
   *
   * @return without its end; null for the first call, and for one that comes too soon to measure
   */
  Interval.@Nullable Builder take(long nowNanos) {
    Totals before = last;
    if (before != null && nowNanos - before.nanos < Intervals.PERIOD.toNanos() / 20) {
      return null;
    }
    NodeStatus status = meters.status.get();
    Totals now =
        new Totals(
            nowNanos,
            CallTotals.of(meters.calls),
            bytes(status, IoClass::isThrottled),
            bytes(status, IoClass.TRANSFER::equals),
            meters.cpu.process().getAsLong(),
            meters.syncs.totals());
    last = now;
    if (before == null) {
      return null;
    }
    double seconds = (double) (now.nanos - before.nanos) / 1e9;
    Interval.Builder interval =
        Interval.newBuilder()
            .setMillis(Math.round(1e3 * seconds))
            .setUptimeMillis(status.getUptimeMillis())
            .setOverloaded(status.getOverloaded() ? 1 : 0);
    now.calls.describeSince(before.calls, seconds, interval);
    addSlowCalls(interval, seconds);
    long lagMillis =
        status.getGroupsList().stream().mapToLong(GroupStatus::getApplyLagMillis).max().orElse(0);
    Figure.APPLY_LAG.set(interval, known(lagMillis) / 1e3);
    addDisk(interval, status, before, now, seconds);
    addProcessors(interval, status, before, now, seconds);
    for (RoundTrips.Probes link : meters.roundTrips.take().stream().limit(NEIGHBOURS).toList()) {
      interval.putRoundTrips(link.neighbour(), link.seconds());
      if (!link.answered()) {
        interval.addUnanswered(link.neighbour());
      }
    }
    ClientLoads.Heaviest heaviest = meters.calls.clients().take(Intervals.CLIENTS);
    interval.setWork((float) (heaviest.work() / seconds)).addAllClients(heaviest.clients());
    HotKeys.Hottest keys = meters.keys.take(Intervals.HOT_KEYS);
    return interval.addAllBusiest(keys.busiest()).addAllContended(keys.contended());
  }

  private void addSlowCalls(Interval.Builder interval, double seconds) {
    SlowTotals.Sum slow = meters.calls.waits().slowTotals().take();
    interval.setSlowCalls((float) ((double) slow.calls() / seconds));
    if (slow.calls() > 0) {
      interval.setSlowest(seconds(slow.slowestNanos()));
    }
    slow.nanos().forEach((stage, nanos) -> interval.putSlowSeconds(stage.label(), seconds(nanos)));
  }

  private static void addDisk(
      Interval.Builder interval, NodeStatus status, Totals before, Totals now, double seconds) {
    Figure.DEVICE_RATE.set(interval, known(status.getIo().getDeviceRate()));
    Figure.INTERNAL_RATE.set(interval, known(status.getIo().getInternalRate()));
    Figure.FSYNC.set(interval, now.syncs.averageNanosSince(before.syncs) / 1e9);
    interval
        .setClientRate((float) status.getIo().getClientRate())
        .setBackgroundRate(
            (float) ((double) (now.backgroundBytes - before.backgroundBytes) / seconds))
        .setCopyRate((float) ((double) (now.copyBytes - before.copyBytes) / seconds))
        .setDebt((float) status.getTurn().getDueBytes())
        // A full disk is not probed.
        .setDiskProbe(
            status.getDisk().getFull() ? 0 : seconds(1000 * status.getDisk().getProbeMicros()));
  }

  private void addProcessors(
      Interval.Builder interval, NodeStatus status, Totals before, Totals now, double seconds) {
    if (now.cpuNanos >= 0) {
      double limit = meters.cpu.limit().getAsDouble();
      interval
          .setCpuUsed((float) (seconds(now.cpuNanos - before.cpuNanos) / seconds))
          .setCpuLimit((float) (limit > 0 ? limit : status.getProcessors()));
    }
    Pauses.Within pauses = meters.calls.waits().pauses().within(before.nanos, now.nanos, now.nanos);
    interval
        .setCpuWait((float) (seconds(pauses.cpuNanos()) / seconds))
        .setGc((float) (seconds(pauses.gcNanos()) / seconds))
        .setLongestCpuWait(seconds(pauses.longestCpuNanos()))
        .setLongestGc(seconds(pauses.longestGcNanos()));
  }

  private static long bytes(NodeStatus status, Predicate<IoClass> counted) {
    return status.getIo().getTrafficList().stream()
        .filter(
            traffic ->
                Stream.of(IoClass.values())
                    .anyMatch(each -> counted.test(each) && each.name().equals(traffic.getName())))
        .mapToLong(traffic -> traffic.getReadBytes() + traffic.getWrittenBytes())
        .sum();
  }

  /** A policy reports 0 for a rate that it does not know. */
  private static double known(long rate) {
    return rate == 0 ? Double.NaN : (double) rate;
  }

  private static float seconds(long nanos) {
    return (float) ((double) nanos / 1e9);
  }
}

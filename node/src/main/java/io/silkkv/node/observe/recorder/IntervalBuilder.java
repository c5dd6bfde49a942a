package io.silkkv.node.observe.recorder;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.cluster.load.ClientLoads;
import io.silkkv.node.cluster.load.HotKeys;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.observe.diagnosis.IntervalStatistic;
import io.silkkv.node.observe.diagnosis.Intervals;
import io.silkkv.node.observe.health.RoundTrips;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.node.observe.sample.NodeSample.Disk;
import io.silkkv.node.observe.sample.NodeSampler;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.control.Reconciler;
import io.silkkv.node.platform.latency.LatencyHistogram.Counts;
import io.silkkv.node.platform.latency.ProcessPauses;
import io.silkkv.node.platform.latency.SlowTotals;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.node.serve.rpc.count.CallCounters.Totals;
import io.silkkv.v1.Interval;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes an {@link Interval} of a node's samples every two seconds, for its {@link FlightRecorder}.
 * The files are written on a worker of the control loop, so a stalled disk holds up nothing else.
 * Thread-safe.
 */
public final class IntervalBuilder {
  /** Round trips are kept of so many neighbours, the slowest. */
  private static final int NEIGHBOURS = 16;

  /** A stopping node waits this long for its last record. */
  private static final Duration LAST_WRITE = Duration.ofMillis(500);

  private final FlightRecorder recorder;
  private final CallCounters calls;
  private final HotKeys keys;
  private final RoundTrips roundTrips;
  private final ControlLoop loop;
  private final long startNanos;
  private final Reconciler writer;

  /** That with which the interval under way began; null before the first. */
  @GuardedBy("this")
  private @Nullable NodeSample first;

  @GuardedBy("this")
  private boolean stopped;

  public IntervalBuilder(
      FlightRecorder recorder,
      CallCounters calls,
      HotKeys keys,
      RoundTrips roundTrips,
      ControlLoop loop) {
    this.recorder = recorder;
    this.calls = calls;
    this.keys = keys;
    this.roundTrips = roundTrips;
    this.loop = loop;
    this.startNanos = loop.nanoTime().getAsLong();
    this.writer = loop.blocking("pulse", Duration.ofDays(1), () -> false, recorder::write);
  }

  /** Ends an interval with this sample, if its time is over. So a long pause ends one at once. */
  public synchronized void read(NodeSample sample) {
    if (first == null) {
      first = sample;
    } else if (!stopped
        && sample.nanos() - first.nanos()
            > Intervals.PERIOD.toNanos() - NodeSampler.PERIOD.toNanos() / 2) {
      end(between(first, sample), sample);
    }
  }

  /** Records the interval that a stop cuts short, with the events of the stop. */
  public void finish(NodeSample sample) {
    synchronized (this) {
      stopped = true;
      boolean measurable =
          first != null && sample.nanos() - first.nanos() >= Intervals.PERIOD.toNanos() / 20;
      end(
          measurable ? between(Objects.requireNonNull(first), sample) : Interval.newBuilder(),
          sample);
    }
    writer.stop();
    loop.awaitOrGoOn("writing the recording", writer.ended(), LAST_WRITE);
  }

  @GuardedBy("this")
  private void end(Interval.Builder interval, NodeSample sample) {
    first = sample;
    interval.setEndMillis(loop.platform().wallClock().millis()).setStopped(stopped);
    if (recorder.end(interval, sample.disk().statistics().full())) {
      writer.wake();
    }
  }

  private Interval.Builder between(NodeSample before, NodeSample now) {
    double seconds = (double) (now.nanos() - before.nanos()) / 1e9;
    Interval.Builder interval =
        Interval.newBuilder()
            .setMillis(Math.round(1e3 * seconds))
            .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(now.nanos() - startNanos))
            .setOverloaded(now.overloaded() ? 1 : 0);
    IntervalStatistic.APPLY_LAG.set(interval, known(now.applyLagMillis()) / 1e3);
    addCalls(interval, before.calls(), now.calls(), seconds);
    addSlowCalls(interval, seconds);
    addDisk(interval, before.disk(), now.disk(), seconds);
    addProcessors(interval, before, now, seconds);
    for (RoundTrips.Probes link : roundTrips.take().stream().limit(NEIGHBOURS).toList()) {
      interval.putRoundTrips(link.neighbour(), link.seconds());
      if (!link.answered()) {
        interval.addUnanswered(link.neighbour());
      }
    }
    ClientLoads.Heaviest heaviest = calls.clients().take(Intervals.CLIENTS);
    interval.setWork((float) (heaviest.work() / seconds)).addAllClients(heaviest.clients());
    HotKeys.Hottest hottest = keys.take(Intervals.HOT_KEYS);
    return interval.addAllBusiest(hottest.busiest()).addAllContended(hottest.contended());
  }

  static void addCalls(Interval.Builder interval, Totals before, Totals now, double seconds) {
    // Counters that belong together are not read at the same instant.
    BiConsumer<IntervalStatistic, ToLongFunction<Totals>> rate =
        (statistic, total) ->
            statistic.set(
                interval,
                Math.max(0, total.applyAsLong(now) - total.applyAsLong(before)) / seconds);
    rate.accept(IntervalStatistic.SERVED_READS, Totals::servedReads);
    rate.accept(IntervalStatistic.SERVED_WRITES, Totals::servedWrites);
    rate.accept(IntervalStatistic.FAILURES, Totals::failures);
    rate.accept(IntervalStatistic.SHED, all -> all.shedFor(Shed.WAITING, Shed.EXPIRED, Shed.LIMIT));
    rate.accept(IntervalStatistic.STALLED, all -> all.shedFor(Shed.STALL));
    rate.accept(IntervalStatistic.LEADERLESS, Totals::leaderless);
    Counts reads = now.latency(false).plus(-1, before.latency(false));
    Counts writes = now.latency(true).plus(-1, before.latency(true));
    IntervalStatistic.READS.set(interval, reads.count() / seconds);
    IntervalStatistic.READ_P50.set(interval, reads.quantile(0.5));
    IntervalStatistic.READ_P99.set(interval, reads.quantile(0.99));
    IntervalStatistic.WRITES.set(interval, writes.count() / seconds);
    IntervalStatistic.WRITE_P50.set(interval, writes.quantile(0.5));
    IntervalStatistic.WRITE_P99.set(interval, writes.quantile(0.99));
  }

  private void addSlowCalls(Interval.Builder interval, double seconds) {
    SlowTotals.Sum slow = calls.waits().slowTotals().take();
    IntervalStatistic.SLOW_CALLS.set(interval, slow.calls() / seconds);
    IntervalStatistic.SLOW_FOR_OTHERS.set(interval, slow.forOthers() / seconds);
    IntervalStatistic.SLOWEST.set(interval, known(slow.slowestNanos()) / 1e9);
    slow.nanos().forEach((stage, nanos) -> interval.putSlowSeconds(stage.label(), nanos / 1e9f));
  }

  private static void addDisk(Interval.Builder interval, Disk before, Disk now, double seconds) {
    IntervalStatistic.DEVICE_RATE.set(interval, known(now.io().deviceRate()));
    IntervalStatistic.INTERNAL_RATE.set(interval, known(now.io().internalRate()));
    // A policy that knows no bandwidth counts neither of these.
    if (now.io().deviceRate() + now.io().clientRate() + now.dueBytes() > 0) {
      IntervalStatistic.CLIENT_RATE.set(interval, (double) now.io().clientRate());
      IntervalStatistic.DEBT.set(interval, (double) now.dueBytes());
    }
    IntervalStatistic.FSYNC.set(interval, now.syncs().averageNanosSince(before.syncs()) / 1e9);
    long background = now.bytes(IoClass::isThrottled) - before.bytes(IoClass::isThrottled);
    IntervalStatistic.BACKGROUND_RATE.set(interval, background / seconds);
    long copied = now.bytes(IoClass.TRANSFER::equals) - before.bytes(IoClass.TRANSFER::equals);
    IntervalStatistic.COPY_RATE.set(interval, copied / seconds);
    // A full disk is not probed.
    IntervalStatistic.DISK_PROBE.set(
        interval, known(now.statistics().full() ? 0 : now.statistics().probeNanos()) / 1e9);
  }

  private void addProcessors(
      Interval.Builder interval, NodeSample before, NodeSample now, double seconds) {
    if (now.cpu().usedNanos() >= 0) {
      long used = now.cpu().usedNanos() - before.cpu().usedNanos();
      IntervalStatistic.CPU_USED.set(interval, used / 1e9 / seconds);
      IntervalStatistic.CPU_LIMIT.set(interval, now.cpu().limit());
    }
    ProcessPauses.Within pauses =
        calls.waits().pauses().within(before.nanos(), now.nanos(), now.nanos());
    IntervalStatistic.CPU_WAIT.set(interval, pauses.cpuNanos() / 1e9 / seconds);
    IntervalStatistic.GC.set(interval, pauses.gcNanos() / 1e9 / seconds);
    IntervalStatistic.LONGEST_CPU_WAIT.set(interval, pauses.longestCpuNanos() / 1e9);
    IntervalStatistic.LONGEST_GC.set(interval, pauses.longestGcNanos() / 1e9);
  }

  /** Of a value that is 0 while it is not known. */
  private static double known(long statistic) {
    return statistic == 0 ? Double.NaN : (double) statistic;
  }
}

package io.silkkv.node.recorder;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.admission.Shed;
import io.silkkv.node.diagnosis.Figure;
import io.silkkv.node.diagnosis.Intervals;
import io.silkkv.node.figures.ClientLoads;
import io.silkkv.node.figures.HotKeys;
import io.silkkv.node.health.RoundTrips;
import io.silkkv.node.latency.LatencyHistogram.Counts;
import io.silkkv.node.latency.Pauses;
import io.silkkv.node.latency.SlowTotals;
import io.silkkv.node.rpc.count.CallCounters;
import io.silkkv.node.rpc.count.CallCounters.Totals;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.runtime.Reconciler;
import io.silkkv.node.sample.NodeSample;
import io.silkkv.node.sample.NodeSample.Disk;
import io.silkkv.node.sample.Sampler;
import io.silkkv.v1.Interval;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes an {@link Interval} of a node's samples every two seconds, for its {@link Recorder}. The
 * files are written on a worker of the control loop, so a stalled disk holds up nothing else.
 * Thread-safe.
 */
public final class Pulse {
  /** Round trips are kept of so many neighbours, the slowest. */
  private static final int NEIGHBOURS = 16;

  /** A stopping node waits this long for its last record. */
  private static final Duration LAST_WRITE = Duration.ofMillis(500);

  private final Recorder recorder;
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

  public Pulse(
      Recorder recorder,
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
            > Intervals.PERIOD.toNanos() - Sampler.PERIOD.toNanos() / 2) {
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
    if (recorder.end(interval, sample.disk().figures().full())) {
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
    Figure.APPLY_LAG.set(interval, known(now.applyLagMillis()) / 1e3);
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
    BiConsumer<Figure, ToLongFunction<Totals>> rate =
        (figure, total) ->
            figure.set(
                interval,
                Math.max(0, total.applyAsLong(now) - total.applyAsLong(before)) / seconds);
    rate.accept(Figure.SERVED_READS, Totals::servedReads);
    rate.accept(Figure.SERVED_WRITES, Totals::servedWrites);
    rate.accept(Figure.FAILURES, Totals::failures);
    rate.accept(Figure.SHED, all -> all.shedFor(Shed.WAITING, Shed.EXPIRED, Shed.LIMIT));
    rate.accept(Figure.STALLED, all -> all.shedFor(Shed.STALL));
    rate.accept(Figure.LEADERLESS, Totals::leaderless);
    Counts reads = now.latency(false).plus(-1, before.latency(false));
    Counts writes = now.latency(true).plus(-1, before.latency(true));
    Figure.READS.set(interval, reads.count() / seconds);
    Figure.READ_P50.set(interval, reads.quantile(0.5));
    Figure.READ_P99.set(interval, reads.quantile(0.99));
    Figure.WRITES.set(interval, writes.count() / seconds);
    Figure.WRITE_P50.set(interval, writes.quantile(0.5));
    Figure.WRITE_P99.set(interval, writes.quantile(0.99));
  }

  private void addSlowCalls(Interval.Builder interval, double seconds) {
    SlowTotals.Sum slow = calls.waits().slowTotals().take();
    Figure.SLOW_CALLS.set(interval, slow.calls() / seconds);
    Figure.SLOW_FOR_OTHERS.set(interval, slow.forOthers() / seconds);
    Figure.SLOWEST.set(interval, known(slow.slowestNanos()) / 1e9);
    slow.nanos().forEach((stage, nanos) -> interval.putSlowSeconds(stage.label(), nanos / 1e9f));
  }

  private static void addDisk(Interval.Builder interval, Disk before, Disk now, double seconds) {
    Figure.DEVICE_RATE.set(interval, known(now.io().deviceRate()));
    Figure.INTERNAL_RATE.set(interval, known(now.io().internalRate()));
    // A policy that knows no bandwidth counts neither of these.
    if (now.io().deviceRate() + now.io().clientRate() + now.dueBytes() > 0) {
      Figure.CLIENT_RATE.set(interval, (double) now.io().clientRate());
      Figure.DEBT.set(interval, (double) now.dueBytes());
    }
    Figure.FSYNC.set(interval, now.syncs().averageNanosSince(before.syncs()) / 1e9);
    long background = now.bytes(IoClass::isThrottled) - before.bytes(IoClass::isThrottled);
    Figure.BACKGROUND_RATE.set(interval, background / seconds);
    long copied = now.bytes(IoClass.TRANSFER::equals) - before.bytes(IoClass.TRANSFER::equals);
    Figure.COPY_RATE.set(interval, copied / seconds);
    // A full disk is not probed.
    Figure.DISK_PROBE.set(
        interval, known(now.figures().full() ? 0 : now.figures().probeNanos()) / 1e9);
  }

  private void addProcessors(
      Interval.Builder interval, NodeSample before, NodeSample now, double seconds) {
    if (now.cpu().usedNanos() >= 0) {
      long used = now.cpu().usedNanos() - before.cpu().usedNanos();
      Figure.CPU_USED.set(interval, used / 1e9 / seconds);
      Figure.CPU_LIMIT.set(interval, now.cpu().limit());
    }
    Pauses.Within pauses = calls.waits().pauses().within(before.nanos(), now.nanos(), now.nanos());
    Figure.CPU_WAIT.set(interval, pauses.cpuNanos() / 1e9 / seconds);
    Figure.GC.set(interval, pauses.gcNanos() / 1e9 / seconds);
    Figure.LONGEST_CPU_WAIT.set(interval, pauses.longestCpuNanos() / 1e9);
    Figure.LONGEST_GC.set(interval, pauses.longestGcNanos() / 1e9);
  }

  /**
   * Of a value that is 0 while it is not known.
   */
  private static double known(long figure) {
    return figure == 0 ? Double.NaN : (double) figure;
  }
}

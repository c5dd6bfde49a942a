package io.silkkv.node.health;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.IopsFigures;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.health.Refusals.Refused;
import io.silkkv.node.latency.Pauses;
import io.silkkv.node.runtime.ReadTimes;
import io.silkkv.node.sample.NodeSample;
import io.silkkv.node.storage.DiskFigures;
import io.silkkv.raftsm.WriteRate;
import io.silkkv.raftsm.replica.Replica;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes a {@link Sample} of each two {@link NodeSample}s. Not thread-safe. */
public final class Sensors {
  /** From this share of a disk or of the processors on, a node's own work causes delays. */
  private static final double LOADED = 0.25;

  /** From this share of a disk's IOPS on, a node's own bursts of requests meet the limit. */
  private static final double LOADED_IOPS = 0.5;

  /** A quota below one core shows as one processor. {@link OwnLoad} judges the use of that. */
  private static final double LEAST_CORES = 0.5;

  /** With a smaller idle share of the node's processors, threads queue for them. */
  private static final double SATURATED = 0.1;

  /** Bytes per second that any healthy disk carries. */
  private static final double LEAST_BANDWIDTH = 8e6;

  private static final long MOST_MILLIS = TimeUnit.HOURS.toMillis(1);

  /**
   * What a replica has applied.
   *
   * @param peak the most bytes a second since its engine's rate has been limited
   */
  private record Intake(long bytes, double peak) {
    static Intake of(Replica replica, @Nullable Intake before, long nanos) {
      long bytes = replica.loggedBytes();
      if (before == null) {
        return new Intake(bytes, 0);
      }
      double now = (bytes - before.bytes) * 1e9 / nanos;
      boolean limited = replica.engine().writeRate() < Long.MAX_VALUE;
      return new Intake(bytes, limited ? Math.max(before.peak, now) : now);
    }
  }

  private final Pauses pauses;
  private final LongFunction<ReadTimes.Figures> reads;
  private final LongSupplier loopLag;
  private final Supplier<Collection<Replica>> replicas;
  private final int processors;

  private Map<Long, Intake> intakes = Map.of();
  private double highestRate = LEAST_BANDWIDTH;

  /**
   * @param reads those of SST and blob files since it was last asked, so many nanoseconds ago
   * @param loopLag the longest lag of an event loop since it was last asked, in nanoseconds
   */
  public Sensors(
      Pauses pauses,
      LongFunction<ReadTimes.Figures> reads,
      LongSupplier loopLag,
      Supplier<Collection<Replica>> replicas,
      int processors) {
    this.pauses = pauses;
    this.reads = reads;
    this.loopLag = loopLag;
    this.replicas = replicas;
    this.processors = processors;
  }

  static int millis(long nanos) {
    return (int) Math.min(MOST_MILLIS, TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  Sample between(NodeSample before, NodeSample now) {
    long nanos = now.nanos() - before.nanos();
    DiskFigures figures = now.disk().figures();
    DiskFigures.Hang hang = figures.hang();
    // A full disk is not probed.
    long probeNanos = figures.full() ? 0 : figures.probeNanos();
    double syncNanos = now.disk().syncs().averageNanosSince(before.disk().syncs());
    Pauses.Lateness timer = pauses.latenessSince(before.nanos());
    return new Sample(
        millis(timer.meanNanos()),
        millis(timer.longestNanos()),
        millis(loopLag.getAsLong()),
        Double.isNaN(syncNanos) ? Sample.NONE : millis((long) syncNanos),
        millis(hang == null ? probeNanos : Math.max(probeNanos, hang.time().toNanos())),
        figures.slow(),
        reads.apply(nanos),
        load(before, now, nanos),
        hang == null ? "" : hang.toString(),
        groups(figures.full(), nanos));
  }

  /** A group fares as the worst of its shards. */
  private Map<Long, Refusals.State> groups(boolean full, long nanos) {
    Map<Long, Intake> before = intakes;
    intakes = new HashMap<>();
    Map<Long, Refusals.State> groups = new TreeMap<>();
    for (Replica replica : replicas.get()) {
      Intake intake = Intake.of(replica, before.get(replica.shardId()), nanos);
      intakes.put(replica.shardId(), intake);
      groups.merge(
          replica.group().number(),
          new Refusals.State(replica.leads(), refused(replica, full, intake)),
          (one, other) -> one.refused().compareTo(other.refused()) >= 0 ? one : other);
    }
    return groups;
  }

  private static Refused refused(Replica replica, boolean full, Intake intake) {
    try {
      if (!replica.engine().acceptsWrites()) {
        return Refused.ALL;
      }
      if (full) {
        return Refused.THOSE_THAT_NEED_ROOM;
      }
      // A rate is limited long before it holds anybody back, so it is compared with the load. A
      // follower sees only what its leader has let through.
      double rate = (double) replica.engine().writeRate();
      boolean limits =
          replica.leads()
              ? replica.group().writeRate(replica.shardId()).limit() == WriteRate.Limit.COMPACTION
                  || rate < intake.peak / Judge.TIMES
              : rate < intake.peak * Judge.TIMES;
      return limits ? Refused.SOME : Refused.NONE;
    } catch (EngineClosedException replaced) {
      // A repair gives up the leadership by itself.
      return Refused.NONE;
    }
  }

  private Sample.Load load(NodeSample before, NodeSample now, long nanos) {
    Predicate<IoClass> ofDisks = why -> why != IoClass.REPLICATION;
    double rate = (now.disk().bytes(ofDisks) - before.disk().bytes(ofDisks)) * 1e9 / nanos;
    highestRate = Math.max(highestRate, rate);
    double bandwidth = (double) now.disk().io().deviceRate();
    IopsFigures iops = now.disk().iops();
    long used = now.cpu().usedNanos() - before.cpu().usedNanos();
    long idle = now.cpu().idleNanos();
    long idleBefore = before.cpu().idleNanos();
    return new Sample.Load(
        rate >= LOADED * (bandwidth > 0 ? bandwidth : highestRate)
            || iops.clientIops() > LOADED_IOPS * iops.deviceIops(),
        used >= Math.max(LEAST_CORES, LOADED * processors) * nanos,
        idle >= 0 && idleBefore >= 0 && idle - idleBefore < SATURATED * processors * nanos,
        now.overloaded(),
        (double) used / nanos,
        now.cpu().limit());
  }
}

package io.silkkv.node.observe.health;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.observe.health.WriteRefusals.Refused;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.disk.ReadTimes;
import io.silkkv.node.platform.latency.ProcessPauses;
import io.silkkv.raftsm.propose.WriteRate;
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

/** Makes a {@link HealthSample} of each two {@link NodeSample}s. Not thread-safe. */
public final class HealthSampler {
  /** From this share of a disk or of the processors on, a node's own work causes delays. */
  private static final double LOADED = 0.25;

  /** From this share of a disk's IOPS on, a node's own bursts of requests meet the limit. */
  private static final double LOADED_IOPS = 0.5;

  /** A quota below one core shows as one processor. {@link OwnLoad} judges the use of that. */
  private static final double MIN_CORES = 0.5;

  /** With a smaller idle share of the node's processors, threads queue for them. */
  private static final double SATURATED = 0.1;

  /** Bytes per second that any healthy disk carries. */
  private static final double MIN_BANDWIDTH = 8e6;

  private static final long MAX_MILLIS = TimeUnit.HOURS.toMillis(1);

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

  private final ProcessPauses pauses;
  private final LongFunction<ReadTimes.Statistics> reads;
  private final LongSupplier loopLag;
  private final Supplier<Collection<Replica>> replicas;
  private final int processors;

  private Map<Long, Intake> intakes = Map.of();
  private double highestRate = MIN_BANDWIDTH;

  /**
   * @param reads those of SST and blob files since it was last asked, so many nanoseconds ago
   * @param loopLag the longest lag of an event loop since it was last asked, in nanoseconds
   */
  public HealthSampler(
      ProcessPauses pauses,
      LongFunction<ReadTimes.Statistics> reads,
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
    return (int) Math.min(MAX_MILLIS, TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  HealthSample between(NodeSample before, NodeSample now) {
    long nanos = now.nanos() - before.nanos();
    DiskStatistics statistics = now.disk().statistics();
    DiskStatistics.Hang hang = statistics.hang();
    // A full disk is not probed.
    long probeNanos = statistics.full() ? 0 : statistics.probeNanos();
    double syncNanos = now.disk().syncs().averageNanosSince(before.disk().syncs());
    ProcessPauses.Lateness timer = pauses.latenessSince(before.nanos());
    return new HealthSample(
        millis(timer.meanNanos()),
        millis(timer.longestNanos()),
        millis(loopLag.getAsLong()),
        Double.isNaN(syncNanos) ? HealthSample.NONE : millis((long) syncNanos),
        millis(hang == null ? probeNanos : Math.max(probeNanos, hang.time().toNanos())),
        statistics.slow(),
        reads.apply(nanos),
        load(before, now, nanos),
        hang == null ? "" : hang.toString(),
        groups(statistics.full(), nanos));
  }

  /** A group fares as the worst of its shards. */
  private Map<Long, WriteRefusals.State> groups(boolean full, long nanos) {
    Map<Long, Intake> before = intakes;
    intakes = new HashMap<>();
    Map<Long, WriteRefusals.State> groups = new TreeMap<>();
    for (Replica replica : replicas.get()) {
      Intake intake = Intake.of(replica, before.get(replica.shardId()), nanos);
      intakes.put(replica.shardId(), intake);
      groups.merge(
          replica.group().number(),
          new WriteRefusals.State(replica.leads(), refused(replica, full, intake)),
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
        return Refused.THOSE_THAT_NEED_SPACE;
      }
      // A rate is limited long before it holds anybody back, so it is compared with the load. A
      // follower sees only what its leader has let through.
      double rate = (double) replica.engine().writeRate();
      boolean limits =
          replica.leads()
              ? replica.group().writeRate(replica.shardId()).limit() == WriteRate.Limit.COMPACTION
                  || rate < intake.peak / SlowNodeDetector.TIMES
              : rate < intake.peak * SlowNodeDetector.TIMES;
      return limits ? Refused.SOME : Refused.NONE;
    } catch (EngineClosedException replaced) {
      // A repair gives up the leadership by itself.
      return Refused.NONE;
    }
  }

  private HealthSample.Load load(NodeSample before, NodeSample now, long nanos) {
    Predicate<IoClass> ofDisks = why -> why != IoClass.REPLICATION;
    double rate = (now.disk().bytes(ofDisks) - before.disk().bytes(ofDisks)) * 1e9 / nanos;
    highestRate = Math.max(highestRate, rate);
    double bandwidth = (double) now.disk().io().deviceRate();
    IopsStatistics iops = now.disk().iops();
    long used = now.cpu().usedNanos() - before.cpu().usedNanos();
    long idle = now.cpu().idleNanos();
    long idleBefore = before.cpu().idleNanos();
    return new HealthSample.Load(
        rate >= LOADED * (bandwidth > 0 ? bandwidth : highestRate)
            || iops.clientIops() > LOADED_IOPS * iops.deviceIops(),
        used >= Math.max(MIN_CORES, LOADED * processors) * nanos,
        idle >= 0 && idleBefore >= 0 && idle - idleBefore < SATURATED * processors * nanos,
        now.overloaded(),
        (double) used / nanos,
        now.cpu().limit());
  }
}

package io.silkkv.node.health;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.IopsFigures;
import io.silkkv.node.health.Refusals.Refused;
import io.silkkv.node.runtime.ReadTimes;
import io.silkkv.node.storage.DiskFigures;
import io.silkkv.raftsm.WriteRate;
import io.silkkv.raftsm.replica.Replica;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns a node's counters into {@link Sample}s. Never waits for a disk. Not thread-safe. */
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
   * The node's disks.
   *
   * @param reads those of SST and blob files since it was last asked, so many nanoseconds ago
   * @param bytes read and written since the start
   * @param bandwidth in bytes per second; 0 when unknown
   */
  public record Disk(
      SyncTimes syncs,
      Supplier<DiskFigures> figures,
      LongFunction<ReadTimes.Figures> reads,
      LongSupplier bytes,
      LongSupplier bandwidth,
      Supplier<IopsFigures> iops) {}

  /**
   * The node's CPUs.
   *
   * @param process nanoseconds that the process has used; below 0 when unknown
   * @param idle nanoseconds that the machine has left idle; below 0 when unknown
   * @param limit how many CPUs the process may use now; 0 when unknown
   */
  public record Cpu(LongSupplier process, LongSupplier idle, DoubleSupplier limit) {}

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

  private final Disk disk;
  private final Cpu cpu;
  private final int processors;
  private final BooleanSupplier overloaded;
  private final LongSupplier loopLag;

  private Supplier<Collection<Replica>> replicas = List::of;

  // Of the sample under way.
  private long lateNanos;
  private long latestNanos;
  private long ticks;

  // As of the last sample.
  private long bytes;
  private Map<Long, Intake> intakes = Map.of();
  private long usedNanos;
  private long idleNanos = -1;
  private double allowedCpus;
  private double highestRate = LEAST_BANDWIDTH;

  /**
   * @param loopLag the longest lag of an event loop since it was last asked, in nanoseconds
   */
  public Sensors(
      Disk disk, Cpu cpu, int processors, BooleanSupplier overloaded, LongSupplier loopLag) {
    this.disk = disk;
    this.cpu = cpu;
    this.processors = processors;
    this.overloaded = overloaded;
    this.loopLag = loopLag;
    this.bytes = disk.bytes().getAsLong();
  }

  static int millis(long nanos) {
    return (int) Math.min(MOST_MILLIS, TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  void watch(Supplier<Collection<Replica>> served) {
    replicas = served;
  }

  /** A tick of the timer was served this late. */
  void ticked(long late) {
    lateNanos += late;
    latestNanos = Math.max(latestNanos, late);
    ticks++;
  }

  /**
   * Ends a sample.
   *
   * @param nanos its length
   * @param withMachine whether to ask for the machine's idle time and the limit of CPUs, which
   *     reads files of the kernel
   */
  Sample sample(long nanos, boolean withMachine) {
    DiskFigures figures = disk.figures().get();
    DiskFigures.Hang hang = figures.hang();
    // A full disk is not probed.
    long probeNanos = figures.full() ? 0 : figures.probeNanos();
    Sample sample =
        new Sample(
            millis(lateNanos / Math.max(1, ticks)),
            millis(latestNanos),
            millis(loopLag.getAsLong()),
            disk.syncs().takeMillis(),
            millis(hang == null ? probeNanos : Math.max(probeNanos, hang.time().toNanos())),
            figures.slow(),
            disk.reads().apply(nanos),
            load(nanos, withMachine),
            hang == null ? "" : hang.toString(),
            groups(figures.full(), nanos));
    lateNanos = 0;
    latestNanos = 0;
    ticks = 0;
    return sample;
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
      // A repair gives up the lead by itself.
      return Refused.NONE;
    }
  }

  private Sample.Load load(long nanos, boolean withMachine) {
    long moved = disk.bytes().getAsLong();
    long used = cpu.process().getAsLong();
    long idle = withMachine ? cpu.idle().getAsLong() : -1;
    if (withMachine || allowedCpus == 0) {
      double limit = cpu.limit().getAsDouble();
      allowedCpus = limit > 0 ? limit : processors;
    }
    double rate = (moved - bytes) * 1e9 / nanos;
    highestRate = Math.max(highestRate, rate);
    double bandwidth = (double) disk.bandwidth().getAsLong();
    IopsFigures iops = disk.iops().get();
    Sample.Load load =
        new Sample.Load(
            rate >= LOADED * (bandwidth > 0 ? bandwidth : highestRate)
                || iops.clientIops() > LOADED_IOPS * iops.deviceIops(),
            used - usedNanos >= Math.max(LEAST_CORES, LOADED * processors) * nanos,
            idle >= 0 && idleNanos >= 0 && idle - idleNanos < SATURATED * processors * nanos,
            overloaded.getAsBoolean(),
            (double) (used - usedNanos) / nanos,
            allowedCpus);
    bytes = moved;
    usedNanos = used;
    idleNanos = idle;
    return load;
  }
}

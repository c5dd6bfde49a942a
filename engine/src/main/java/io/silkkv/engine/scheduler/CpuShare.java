package io.silkkv.engine.scheduler;

import io.silkkv.engine.io.IoClass;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * SILK's rule for the CPU: compactions, transfers and scrubs get what everything else leaves. While
 * clients call, they get only half of that, so that a request which wakes up mostly finds an idle
 * CPU, and a quota that is not used up. What other processes use counts then too: several nodes on
 * one machine settle on equal parts.
 *
 * <p>A node that was given fewer CPUs than it can reach, like a pod without a limit, has a share of
 * a larger machine. It counts on that share whatever its neighbours do. When its clients use the
 * share up, background work takes CPUs that are idle.
 *
 * <p>{@link #charge} is called by any thread, {@link #sample} by one.
 */
final class CpuShare {
  /**
   * The classes that it holds for. A flush frees memory that writers wait for, and expiry paces its
   * own threads.
   */
  static final Set<IoClass> CLASSES =
      Collections.unmodifiableSet(
          EnumSet.of(IoClass.L0, IoClass.DEEP, IoClass.TRANSFER, IoClass.SCRUB));

  /** For bytes without a job, whose checksums, copies and network are spread over threads. */
  static final int NANOS_PER_BYTE = 5;

  /**
   * Part of the CPUs that is left free without clients, and part that is given whatever they do.
   */
  private static final double RESERVE = 0.1;

  private static final double FLOOR = 0.05;

  /**
   * The clocks are read this seldom. Linux counts in steps of 10 ms, so shorter samples are noise,
   * and each change of the share wakes all waiting jobs.
   */
  private static final long SAMPLE_NANOS = 100_000_000;

  /** Time in which the averages of calls and of free CPUs follow a new value for the most part. */
  private static final double MACHINE_NANOS = 500e6;

  /** Calls per second above which clients count; the cluster makes fewer by itself. */
  private static final double SERVING = 20;

  /** Of what clients leave, the part that is given. */
  private static final double HARMLESS_PART = 0.5;

  /** Totals at one moment. */
  private record Totals(long time, long busy, long background, long calls) {}

  private final CpuClock clock;
  private final int processors;
  private final AtomicLong background = new AtomicLong();

  // Confined to the thread that samples.
  private @Nullable Totals last;
  private double share;
  private double callRate;
  private double freeCores;

  /** The idle time at the last sample; negative if it was not read. */
  private long idle = -1;

  CpuShare(CpuClock clock, int processors) {
    this.clock = clock;
    this.processors = processors;
    this.share = cores() * (1 - RESERVE);
    this.freeCores = cores();
  }

  /** The JVM rounds a quota up to whole processors. */
  private double cores() {
    double limit = clock.limit().getAsDouble();
    return limit > 0 ? Math.min(limit, processors) : processors;
  }

  /** Work of {@link #CLASSES} has used so much. */
  void charge(long nanos) {
    background.addAndGet(nanos);
  }

  /**
   * The CPUs that such work may keep busy from now on.
   *
   * @param calls any total that grows with each call of a client
   */
  double sample(long time, long calls) {
    Totals before = last;
    if (before != null && time - before.time() < SAMPLE_NANOS) {
      return share;
    }
    long process = clock.process().getAsLong();
    if (process < 0) {
      return processors;
    }
    long charged = background.get();
    Totals now = new Totals(time, process - charged, charged, calls);
    last = now;
    if (before != null) {
      share = Math.max(left(before, now), cores() * FLOOR);
    }
    return share;
  }

  private double left(Totals before, Totals now) {
    double elapsed = (double) (now.time() - before.time());
    double weight = elapsed / MACHINE_NANOS;
    double max = cores() * (1 - RESERVE);
    double left = max - Math.max(0, now.busy() - before.busy()) / elapsed;
    callRate = follow(callRate, 1e9 * (now.calls() - before.calls()) / elapsed, weight);
    boolean serving = callRate > SERVING;
    long idleNow = serving ? clock.idle().getAsLong() : -1;
    if (idleNow >= 0 && idle >= 0) {
      double free =
          (Math.max(0, idleNow - idle) + now.background() - before.background()) / elapsed;
      freeCores = follow(freeCores, Math.min(free, cores()), weight);
    }
    idle = idleNow;
    double available =
        clock.limit().getAsDouble() > processors
            ? Math.max(left, Math.min(freeCores, max))
            : Math.min(left, freeCores);
    return serving ? available * HARMLESS_PART : left;
  }

  private static double follow(double average, double value, double weight) {
    return average + (value - average) * Math.min(1, weight);
  }
}

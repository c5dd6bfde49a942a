package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.api.Strain;
import io.silkkv.engine.api.Turn;
import io.silkkv.engine.scheduler.VolumeShare.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * SILK's rule (Balmau et al., USENIX ATC '19, algorithm 1): internal work gets {@code I =
 * max(floor, T - C - epsilon)}, and deeper compactions pause while that leaves nothing for them.
 * The rule holds for all that moves, for reads alone and for writes alone, each with its own bound
 * ({@link VolumeShare}), and the tightest counts.
 *
 * <p>The floor is what flushes and L0 compactions need, measured ({@link EngineDemand}), and at
 * least what is configured; both share that evenly unless one needs more. A flush writes; an L0
 * compaction reads as much as it writes.
 *
 * <p>Compactions do not always take all of I: what is due may take some seconds. On a fast volume
 * they would otherwise take processors, memory and the volume's own queues from clients for a
 * moment, again and again. The paper has no such pace.
 *
 * <p>Two more things hold internal work back, but never below its floor: {@link LatencyBrake} when
 * it delays clients, and {@link Deferral} while another replica has the turn. The floor of level 0
 * follows the latter.
 *
 * <p>Where {@link CpuShare} leaves little, level 0 keeps only the part of its floor that it needs.
 * During a trim, or a purge of range tombstones, it has a floor that neither deferral nor the CPU
 * share lowers.
 *
 * <p>A function of its inputs and of what it saw before; never waits, knows no clock and no thread.
 * Inputs may be any: totals that go back count as no progress, absurd ones are cut, and within
 * {@value VolumeShare#WINDOW} looks nothing of them is left. Not thread-safe.
 */
final class BandwidthController {
  /** Part of T that floors may take together, however much flushes and L0 need. */
  private static final double MAX_FLOORS = 0.9;

  /** Bytes that a compaction moves in a second of CPU time, at least. */
  private static final double BYTES_PER_CORE = 50e6;

  /** Part of the volume, or of the CPUs if that is less, that is reserved during a trim. */
  private static final double TRIM_PART = 0.25;

  /**
   * Totals since any start, at one moment.
   *
   * @param time nanoseconds of a clock that never goes back
   * @param clients client reads that reached the volume, the log, and all else that never waits
   * @param internal what internal work moved
   * @param replicationBytes sent to followers
   * @param cores that {@link CpuShare} gives now; 0 when unknown
   * @param needs of the engines now
   * @param verdicts whether requests waited in the volume lately
   * @param turn of this node among its replicas
   */
  record Sample(
      long time,
      Moved clients,
      Moved internal,
      long replicationBytes,
      double cores,
      Needs needs,
      Verdicts verdicts,
      Turn turn) {}

  /** Bytes by direction. */
  record Moved(long read, long written) {
    static final Moved NOTHING = new Moved(0, 0);
  }

  /**
   * What has to move.
   *
   * @param flush bytes per second of flushes so that no writer waits
   * @param l0 the same of compactions of level 0
   * @param due bytes of compactions until nothing is due any more
   * @param writeRate bytes per second that the engines get
   * @param fill as in {@link Strain}
   * @param trimming whether a trim or a purge waits for compactions of the class L0
   */
  record Needs(
      double flush, double l0, double due, double writeRate, double fill, boolean trimming) {
    static final Needs NONE = new Needs(0, 0, 0, 0, 0, false);
  }

  /** What the windows that end now say about reads, writes, and the I/O that clients wait for. */
  record Verdicts(Verdict reads, Verdict writes, ClientWaits.@Nullable Window clients) {
    static final Verdicts UNKNOWN = new Verdicts(Verdict.UNKNOWN, Verdict.UNKNOWN, null);

    /** Both ways suffer, or none does. */
    Verdict both() {
      return reads == writes ? reads : Verdict.UNKNOWN;
    }
  }

  private final SilkOptions options;
  private final double processors;

  private final VolumeShare all;
  private final VolumeShare reads;
  private final VolumeShare writes;

  /** The share of replication in C; it has no bound of its own. */
  private final VolumeShare replication;

  private final LatencyBrake brake = new LatencyBrake();
  private final Deferral deferral = new Deferral();

  private Turn turn = Turn.PLAIN;

  private @Nullable Sample last;
  private Allotment current;

  /**
   * Gives internal work everything until the second look.
   *
   * @param processors of the machine or container
   */
  BandwidthController(SilkOptions options, int processors) {
    this.options = options;
    this.processors = processors;
    DeviceBudget budget = options.budget();
    this.all = share(budget.totalBytesPerSecond());
    this.reads = share(budget.readBytesPerSecond());
    this.writes = share(budget.writeBytesPerSecond());
    this.replication = share(budget.totalBytesPerSecond());
    this.current = allotment(Needs.NONE, processors, false);
  }

  /** With its part of epsilon. */
  private VolumeShare share(long bound) {
    double part = (double) bound / options.deviceBytesPerSecond();
    return new VolumeShare(
        (double) bound, options.epsilonBytesPerSecond() * part, options.learns());
  }

  /** How often requests were found to wait in the volume. */
  int collisions() {
    return reads.collisions() + writes.collisions();
  }

  /** How the volume is shared now. */
  Allotment current() {
    return current;
  }

  /** Takes a look; the result is {@link #current()}. */
  Allotment look(Sample now) {
    Sample before = last;
    if (before == null) {
      last = now;
      return current;
    }
    long elapsed = now.time() - before.time();
    if (elapsed < 0) {
      last = now;
      return current;
    }
    // Two looks shortly after each other, as after a pause of the process, say nothing.
    if (elapsed < options.periodMillis() * 1e6 / 2) {
      return current;
    }
    last = now;
    turn = now.turn();
    deferral.follow(sane(now.needs().writeRate(), all.most()), (double) elapsed);
    followClients(before, now, (double) elapsed);
    double cores = now.cores() > 0 ? Math.min(now.cores(), processors) : processors;
    current =
        switch (options.parts()) {
          case ALL -> allotment(now.needs(), cores, true);
          case BANDWIDTH_ONLY -> allotment(Needs.NONE, processors, false);
          case PRIORITIES_ONLY -> prioritiesOnly();
        };
    return current;
  }

  private void followClients(Sample before, Sample now, double elapsed) {
    double sent =
        progress(before.replicationBytes(), now.replicationBytes()) * options.replicationWeight();
    double read = progress(before.clients().read(), now.clients().read());
    double written = progress(before.clients().written(), now.clients().written());
    double ownRead = progress(before.internal().read(), now.internal().read());
    double ownWritten = progress(before.internal().written(), now.internal().written());
    all.follow(read + written + sent, ownRead + ownWritten, elapsed);
    reads.follow(read, ownRead, elapsed);
    writes.follow(written, ownWritten, elapsed);
    replication.follow(sent, 0, elapsed);
    all.judge(now.verdicts().both(), elapsed);
    reads.judge(now.verdicts().reads(), elapsed);
    writes.judge(now.verdicts().writes(), elapsed);
    brake.moved(ownRead + ownWritten, elapsed);
    ClientWaits.Window clients = now.verdicts().clients();
    if (clients != null && options.learns()) {
      brake.judge(clients, all.most(), turn != Turn.COMPACT);
    }
  }

  private static double progress(long before, long now) {
    long difference = now - before;
    // Totals may be so far apart that their difference overflows.
    return now <= before ? 0 : difference < 0 ? Long.MAX_VALUE : difference;
  }

  /** Also NaN becomes a number. */
  private static double sane(double need, double most) {
    return need > 0 ? Math.min(need, most) : 0;
  }

  private Allotment allotment(Needs needs, double cores, boolean pauses) {
    double device = all.most();
    double least = options.floorBytesPerSecond() / 2.0;
    double most = Math.max(device * MAX_FLOORS, 2 * least);
    double flush = Math.max(sane(needs.flush(), device), least);
    double allowed = Math.max(deferredPace(needs), least);
    double trim = needs.trimming() ? TRIM_PART * Math.min(device, processors * BYTES_PER_CORE) : 0;
    double l0Need = Math.max(sane(needs.l0(), device), trim);
    double l0 = Math.min(Math.max(l0Need, least), Math.max(allowed, trim));
    if (flush + l0 > most) {
      flush = Math.min(flush, Math.max(most / 2, most - l0));
      l0 = most - flush;
    }
    double floor = flush + l0;
    double readFloor = Math.min(l0 / 2, MAX_FLOORS * reads.most());
    double writeFloor = Math.min(flush + l0 / 2, MAX_FLOORS * writes.most());
    double left = Math.min(all.left(), brake.limit());
    boolean leavesNothing = left < floor || reads.left() < readFloor || writes.left() < writeFloor;
    // A volume that is trusted with little leaves nothing, even when nobody else wants it.
    boolean idle = floor <= 2 * least && all.clientRate() < options.epsilonBytesPerSecond();
    Allotment.Rates rates =
        new Allotment.Rates(
            rate(left, floor), rate(reads.left(), readFloor), rate(writes.left(), writeFloor));
    return new Allotment(
        (long) Math.min(all.trusted(), reads.trusted() + writes.trusted()),
        collisions(),
        (long) all.clientRate(),
        (long) replication.clientRate(),
        settled(rates, new Allotment.Rates((long) floor, (long) readFloor, (long) writeFloor)),
        (long) flush,
        (long) Math.min(l0, Math.max(l0Need, cores * BYTES_PER_CORE)),
        (long) Math.min(pace(needs.due(), floor), allowed),
        pauses && leavesNothing && !idle,
        cores,
        strain(needs, rate(left, floor)));
  }

  /** Infinite while nothing is deferred. */
  private double deferredPace(Needs needs) {
    return deferral.defers(turn, needs.fill())
        ? sane(needs.due() / Deferral.seconds(needs.fill(), options.paceSeconds()), all.most())
        : Double.POSITIVE_INFINITY;
  }

  private Strain strain(Needs needs, long internalRate) {
    long due = (long) sane(needs.due(), Double.MAX_VALUE);
    return new Strain(
        deferral.writing(),
        sane(needs.fill(), Double.MAX_VALUE),
        due,
        brake.harm() * due / internalRate,
        Double.isFinite(brake.limit()) ? (long) brake.limit() : 0);
  }

  private double pace(double due, double floor) {
    int seconds = options.paceSeconds();
    double most = all.most();
    return Math.max(floor, seconds == 0 ? most : sane(due / seconds, most));
  }

  private static long rate(double left, double floor) {
    return (long) Math.max(1, Math.max(floor, left));
  }

  /** The rates in force, when new ones differ little and are not the floor. */
  private Allotment.Rates settled(Allotment.Rates next, Allotment.Rates floors) {
    if (last == null) {
      return next;
    }
    Allotment.Rates now = current.internal();
    boolean keep =
        isLike(next.total(), now.total(), floors.total())
            && isLike(next.reads(), now.reads(), floors.reads())
            && isLike(next.writes(), now.writes(), floors.writes());
    return keep ? now : next;
  }

  private boolean isLike(long next, long now, long floor) {
    boolean small = Math.abs(next - now) <= options.thresholdBytesPerSecond();
    boolean both = next > floor && now > floor;
    return next == now || (small && both);
  }

  private Allotment prioritiesOnly() {
    DeviceBudget budget = options.budget();
    long floor = options.floorBytesPerSecond() / 2;
    return new Allotment(
        budget.totalBytesPerSecond(),
        collisions(),
        (long) all.clientRate(),
        (long) replication.clientRate(),
        new Allotment.Rates(
            budget.totalBytesPerSecond(),
            budget.readBytesPerSecond(),
            budget.writeBytesPerSecond()),
        floor,
        floor,
        budget.totalBytesPerSecond(),
        false,
        processors,
        Strain.NONE);
  }
}

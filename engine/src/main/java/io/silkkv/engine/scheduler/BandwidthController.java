package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.scheduler.CapacityEstimator.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * SILK's rule (Balmau et al., USENIX ATC '19, algorithm 1): internal work gets {@code I =
 * max(floor, T - C - epsilon)}, and deeper compactions pause while that leaves nothing for them.
 * The rule holds for all that moves, for reads alone and for writes alone, each with its own bound
 * ({@link CapacityEstimator}), and for the number of requests ({@link RequestShare}). The tightest
 * counts. In a {@link Burst} they pause throughout. Then, and while compactions are due, the logs'
 * fsyncs get only a {@link FsyncBudget} of the bandwidth.
 *
 * <p>The floor is what flushes and L0 compactions need, measured ({@link EngineDemand}), and at
 * least what is configured; both share that evenly unless one needs more. A flush writes; an L0
 * compaction reads as much as it writes.
 *
 * <p>Where {@link CpuShare} leaves little, level 0 keeps only the part of its floor that it needs.
 * During a trim, or a purge of range tombstones, it has a floor that the CPU share does not lower.
 *
 * <p>A function of its inputs and of what it saw before; never waits, knows no clock and no thread.
 * Inputs may be any: totals that go back count as no progress, absurd ones are cut, and within
 * {@value CapacityEstimator#WINDOW} samples nothing of them is left in C. Not thread-safe.
 */
final class BandwidthController {
  /** Part of T that floors and the logs may take together. The floors keep half of it. */
  private static final double MAX_FLOORS = 0.9;

  /** Bytes that a compaction moves in a second of CPU time, at least. */
  private static final double BYTES_PER_CORE = 50e6;

  /** Part of the volume, or of the CPUs if that is less, that is reserved during a trim. */
  private static final double TRIM_PART = 0.25;

  /** An fsync may have to wait for a request of internal work, so one should take 10 ms at most. */
  private static final int REQUESTS_PER_SECOND = 100;

  /** What flushes claim for a byte that is logged. Blocks compress worse than entries do. */
  private static final double FLUSHED_PER_BYTE = 1.25;

  /** The part of the bandwidth that the logs' fsyncs keep, beside their entries. */
  private static final double MIN_FOR_SYNCS = 0.05;

  /**
   * The most that flushes and compactions move for a byte that is logged, if they keep up. What
   * they move beyond that is left over from an earlier load, and no reason to delay this one.
   */
  private static final double MAX_AMPLIFICATION = 12;

  /**
   * Totals since any start, at one moment.
   *
   * @param time nanoseconds of a clock that never goes back
   * @param requests of clients and of internal work
   * @param clients client reads that reached the volume, the log, and all else that never waits
   * @param internal what internal work moved
   * @param replicationBytes sent to followers
   * @param cores that {@link CpuShare} gives now; 0 when unknown
   * @param needs of the engines now
   * @param verdicts whether requests waited in the volume lately
   */
  record Sample(
      long time,
      RequestShare.Totals requests,
      Moved clients,
      Moved internal,
      long replicationBytes,
      double cores,
      Needs needs,
      Verdicts verdicts) {}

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
   * @param trimming whether a trim or a purge waits for compactions of the class L0
   */
  record Needs(double flush, double l0, double due, boolean trimming) {
    static final Needs NONE = new Needs(0, 0, 0, false);
  }

  /** What the windows that end now say about reads and writes. */
  record Verdicts(Verdict reads, Verdict writes) {
    static final Verdicts UNKNOWN = new Verdicts(Verdict.UNKNOWN, Verdict.UNKNOWN);

    /** A limit on IOPS delays reads and writes alike, and one kind may be too rare to judge. */
    Verdict ofRequests() {
      return reads == Verdict.UNKNOWN ? writes : writes == Verdict.UNKNOWN ? reads : both();
    }

    /** Both ways suffer, or none does. */
    Verdict both() {
      return reads == writes ? reads : Verdict.UNKNOWN;
    }
  }

  private final SilkOptions options;
  private final double processors;

  private final CapacityEstimator all;
  private final CapacityEstimator reads;
  private final CapacityEstimator writes;

  /** The share of replication in C; it has no bound of its own. */
  private final CapacityEstimator replication;

  private final Burst burst = new Burst();
  private final FsyncBudget syncsOfAll = new FsyncBudget(MIN_FOR_SYNCS);
  private final FsyncBudget syncsOfWrites = new FsyncBudget(MIN_FOR_SYNCS);

  /** Null while the IOPS are unknown. */
  private final @Nullable RequestShare requests;

  /** Congestion events of reads or writes that were held against the IOPS alone. */
  private int excused;

  private @Nullable Sample last;
  private IoAllocation current;

  /**
   * Gives internal work everything until the second sample.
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
    this.requests = budget.iops() == 0 ? null : new RequestShare(share(budget.iops()));
    this.current = allocation(Needs.NONE, processors, false);
  }

  /** With its part of epsilon. */
  private CapacityEstimator share(long bound) {
    double part = (double) bound / options.deviceBytesPerSecond();
    return new CapacityEstimator(
        (double) bound, options.epsilonBytesPerSecond() * part, options.learns());
  }

  /** Shares out these IOPS from the next sample on, unless they are unknown. */
  void limitRequests(long iops) {
    if (requests != null) {
      requests.replace(share(iops));
    }
  }

  /** How often requests were found to wait in the volume. */
  int collisions() {
    return reads.collisions() + writes.collisions() + excused;
  }

  /** How the volume is shared now. */
  IoAllocation current() {
    return current;
  }

  /** Takes a sample; the result is {@link #current()}. */
  IoAllocation sample(Sample now) {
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
    // Two samples shortly after each other, as after a pause of the process, say nothing.
    if (elapsed < options.periodMillis() * 1e6 / 2) {
      return current;
    }
    last = now;
    followClients(before, now, (double) elapsed);
    double cores = now.cores() > 0 ? Math.min(now.cores(), processors) : processors;
    current =
        switch (options.parts()) {
          case ALL -> allocation(now.needs(), cores, true);
          case BANDWIDTH_ONLY -> allocation(Needs.NONE, processors, false);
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
    // Absurd totals must not linger in the averages.
    double max = all.max() * elapsed / 1e9 * CapacityEstimator.WINDOW;
    double syncs = progress(before.requests().logSyncs(), now.requests().logSyncs());
    double cost = sane(progress(before.requests().syncBytes(), now.requests().syncBytes()), max);
    burst.follow(sane(written, max) - cost, elapsed);
    syncsOfWrites.follow(syncs, cost, sane(written, max), sane(ownWritten, max), elapsed);
    syncsOfAll.follow(
        syncs, cost, sane(read + written + sent, max), sane(ownRead + ownWritten, max), elapsed);
    Verdicts verdicts = now.verdicts();
    if (requests != null) {
      requests.follow(before.requests(), now.requests(), verdicts.ofRequests(), elapsed);
    }
    judge(all, verdicts.both(), elapsed);
    judge(reads, verdicts.reads(), elapsed);
    judge(writes, verdicts.writes(), elapsed);
  }

  private void judge(CapacityEstimator bytes, Verdict verdict, double elapsed) {
    Verdict own = requests == null ? verdict : requests.about(bytes, verdict);
    excused += own != verdict && !bytes.equals(all) ? 1 : 0;
    bytes.judge(own, elapsed);
  }

  static double progress(long before, long now) {
    long difference = now - before;
    // Totals may be so far apart that their difference overflows.
    return now <= before ? 0 : difference < 0 ? Long.MAX_VALUE : difference;
  }

  /** Also NaN becomes a number. */
  private static double sane(double need, double max) {
    return need > 0 ? Math.min(need, max) : 0;
  }

  /** What flushes and L0 compactions keep, in bytes per second. */
  private record Floors(double flush, double l0) {
    double total() {
      return flush + l0;
    }

    double reads() {
      return l0 / 2;
    }

    double writes() {
      return flush + l0 / 2;
    }

    /**
     * Lowered to a limit, which both share evenly unless one needs less.
     *
     * @param ofLevelZero the part of its floor that counts against the limit
     */
    Floors within(double limit, double ofLevelZero) {
      double counted = l0 * ofLevelZero;
      double kept = Math.min(flush, Math.max(limit / 2, limit - counted));
      return new Floors(kept, Math.min(counted, limit - kept) / ofLevelZero);
    }
  }

  /** Floors that overfill the volume only lengthen its queue, in which all fsyncs wait. */
  private Floors floors(double flushNeed, double l0Need) {
    double min = options.floorBytesPerSecond() / 2.0;
    // A log that waits in that queue writes nothing meanwhile, which must not raise them.
    double logs = Math.max(writes.clientRate(), syncsOfWrites.clients());
    double l0 = Math.min(Math.max(l0Need, min), 2 * MAX_FLOORS * reads.max());
    double minWrites = Math.min(new Floors(min, min).writes(), writes.max());
    return new Floors(Math.max(flushNeed, min), l0)
        .within(Math.max(forFloors(all, logs), 2 * min), 1)
        .within(Math.max(forFloors(writes, logs), minWrites), 0.5);
  }

  private static double forFloors(CapacityEstimator bound, double logs) {
    double max = MAX_FLOORS * bound.max();
    return Math.max(max / 2, max - logs);
  }

  private IoAllocation allocation(Needs needs, double cores, boolean pauses) {
    double device = all.max();
    double trim = needs.trimming() ? TRIM_PART * Math.min(device, processors * BYTES_PER_CORE) : 0;
    double l0Need = Math.max(sane(needs.l0(), device), trim);
    Floors floors = floors(sane(needs.flush(), device), l0Need);
    double floor = Math.max(floors.total(), (double) options.floorBytesPerSecond());
    int size = requestBytes();
    // A volume that moves a large request in a period shows each rise of C at once.
    double chance = sane(IoRequest.MAX_BYTES - device * options.periodMillis() / 1e3, size);
    double left = all.left(chance);
    double readsLeft = reads.left(chance);
    double writesLeft = writes.left(chance);
    boolean leavesNothing =
        left < floor || readsLeft < floors.reads() || writesLeft < floors.writes();
    // A volume with a low estimated capacity leaves nothing, even when nobody else wants it.
    boolean idle =
        floor <= options.floorBytesPerSecond()
            && all.clientRate() < options.epsilonBytesPerSecond();
    boolean known = pauses && !options.budget().isUnknown();
    // Not the estimated capacity, which follows what the volume carries for a tenth of a second.
    boolean bursts = known && burst.lasts((double) options.budget().writeBytesPerSecond());
    double logged = burst.logged();
    double claimable = bursts ? 0 : MAX_AMPLIFICATION * logged;

    IoAllocation.Requests counted =
        requests == null
            ? IoAllocation.Requests.UNLIMITED
            : requests.allocate(floor, claimable, size);
    if (bursts || (known && needs.due() > 0)) {
      var claim = new FsyncBudget.Claim(FLUSHED_PER_BYTE * logged, 0, claimable);
      counted =
          counted
              .within(syncsOfAll.syncs(device, claim))
              .within(syncsOfWrites.syncs(writes.max(), claim));
    }
    IoAllocation.Rates rates =
        new IoAllocation.Rates(
            rate(left, floor), rate(readsLeft, floors.reads()), rate(writesLeft, floors.writes()));
    return new IoAllocation(
        (long) Math.min(all.capacity(), reads.capacity() + writes.capacity()),
        collisions(),
        (long) all.clientRate(),
        (long) replication.clientRate(),
        settled(
            rates,
            new IoAllocation.Rates((long) floor, (long) floors.reads(), (long) floors.writes())),
        (long) floors.flush(),
        (long) Math.min(floors.l0(), Math.max(l0Need, cores * BYTES_PER_CORE)),
        bursts || (pauses && leavesNothing && !idle),
        bursts,
        cores,
        counted,
        size);
  }

  /** Smaller than usual only on a slow volume that is known to have the IOPS for that. */
  private int requestBytes() {
    if (requests == null) {
      return IoRequest.USUAL_BYTES;
    }
    long brief = Long.highestOneBit(options.budget().writeBytesPerSecond() / REQUESTS_PER_SECOND);
    long min = Math.max(IoRequest.SMALL_BYTES, Math.min(IoRequest.USUAL_BYTES, brief));
    return requests.sizeFor(syncsOfAll.background(), (int) min);
  }

  private static long rate(double left, double floor) {
    return (long) Math.max(1, Math.max(floor, left));
  }

  /** The rates in force, when new ones differ little and are not the floor. */
  private IoAllocation.Rates settled(IoAllocation.Rates next, IoAllocation.Rates floors) {
    if (last == null) {
      return next;
    }
    IoAllocation.Rates now = current.internal();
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

  private IoAllocation prioritiesOnly() {
    DeviceBudget budget = options.budget();
    long floor = options.floorBytesPerSecond() / 2;
    return new IoAllocation(
        budget.totalBytesPerSecond(),
        collisions(),
        (long) all.clientRate(),
        (long) replication.clientRate(),
        new IoAllocation.Rates(
            budget.totalBytesPerSecond(),
            budget.readBytesPerSecond(),
            budget.writeBytesPerSecond()),
        floor,
        floor,
        false,
        false,
        processors,
        IoAllocation.Requests.UNLIMITED,
        IoRequest.USUAL_BYTES);
  }
}

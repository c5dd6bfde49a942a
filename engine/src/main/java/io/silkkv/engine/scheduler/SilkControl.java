package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.setting.SilkSettings;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control loop of SILK. Once per period it samples the load, and sets the limiter's rates to
 * what {@link BandwidthController} computes. Its thread waits only for the period and the limiter's
 * lock, and sleeps longer while no internal work runs or is due. Any thread may call the other
 * methods.
 */
final class SilkControl implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SilkControl.class);

  /**
   * Background work other than flushes and compactions: each has this part of T for itself, or it
   * might never end.
   */
  private static final List<IoClass> RESERVED_CLASSES =
      List.of(IoClass.EXPIRY, IoClass.TRANSFER, IoClass.SCRUB, IoClass.DELETE);

  private static final int RESERVED_PART = 100;

  /** Changes of floors and of processor shares below this part are not worth waking anybody. */
  private static final double WORTHWHILE = 0.05;

  /** Periods between two samples while no internal work runs or is due. */
  private static final int RESTING_PERIODS = 10;

  /** The same while no client calls either. */
  private static final int IDLE_PERIODS = 50;

  private final SilkSettings settings;
  private final IoCounters counters;
  private final VolumeTraffic traffic;
  private final CpuClock cpu;
  private final CpuShare cpuShare;
  private final int processors;
  private final IoLimiter<PriorityTokenPolicy> limiter;
  private final LongSupplier nanoTime;
  private final CongestionDetector watch = new CongestionDetector();
  private final RequestLatencies times = new RequestLatencies();
  private final RunQueueDelay processorWaits;

  /** Log fsyncs and client reads. They show that clients are active, also on a follower. */
  private final LongAdder clientRequests = new LongAdder();

  private final NodeDemand demand = new NodeDemand();
  private final Thread thread = new Thread(this::run, "silkkv-io-control");

  /** Written by {@link #close}. */
  private volatile boolean closed;

  /** Requests and calls of clients so far; confined to the thread. */
  private long clientsSeen;

  /** Whether the thread takes a long pause; who ends that clears it. */
  private final AtomicBoolean resting = new AtomicBoolean();

  /** Internal I/O as of the last sample. Confined to the thread. */
  private BandwidthController.Moved moved = BandwidthController.Moved.NOTHING;

  /** Totals that are counted elsewhere: bytes sent to followers, and calls. */
  private volatile LongSupplier replicated = () -> 0;

  private volatile LongSupplier calls = () -> 0;

  /** What all memtables together may still take. */
  private volatile LongSupplier freeMemory = () -> Long.MAX_VALUE;

  /** Written by the thread only. */
  private volatile IoAllocation latest;

  /** What the engines needed at the last sample. Written by the thread only. */
  private volatile BandwidthController.Needs needs = BandwidthController.Needs.NONE;

  /** For a further volume, the one that asks the engines. Set at the start. */
  private volatile @Nullable SilkControl primary;

  private final AtomicLong pauses = new AtomicLong();

  /** What is known of the volume; may change at any time. */
  private volatile SilkOptions options;

  /** Whether the IOPS that {@link #calibrate} gives may be wrong. Set at the start. */
  private volatile boolean correctsIops;

  /** The {@link #estimate} as of its last window; 0 without one. Written by the thread only. */
  private volatile long estimatedIops;

  /** What the limiter works by. Confined to the thread, like all below. */
  private IoAllocation applied;

  private BandwidthController controller;

  /** The options that the controller has. */
  private SilkOptions controlled;

  /** Null before the first window, and while the IOPS are not corrected. */
  private @Nullable IopsEstimate estimate;

  /** Where the estimate's present window began. */
  private Carried windowStart = new Carried(0, 0);

  /** The requests of the volume up to a time. */
  private record Carried(long nanos, long requests) {}

  SilkControl(
      SilkSettings settings,
      IoCounters counters,
      CpuClock cpu,
      int processors,
      IoLimiter<PriorityTokenPolicy> limiter,
      LongSupplier nanoTime) {
    this.settings = settings;
    this.counters = counters;
    this.traffic = new VolumeTraffic(counters);
    this.cpu = cpu;
    this.cpuShare = new CpuShare(cpu, processors);
    this.processors = processors;
    this.limiter = limiter;
    this.nanoTime = nanoTime;
    this.processorWaits = new RunQueueDelay(cpu.waited(), nanoTime);
    DeviceBudget budget = settings.budget();
    this.options = settings.on(budget == null ? DeviceBudget.UNKNOWN : budget);
    this.controlled = options;
    this.controller = new BandwidthController(options, processors);
    this.latest = controller.current();
    this.applied = latest;
    reserveMinimums();
    apply(latest);
  }

  private void reserveMinimums() {
    if (controlled.parts() != SilkOptions.Parts.BANDWIDTH_ONLY) {
      long reserved = Math.max(1, controlled.deviceBytesPerSecond() / RESERVED_PART);
      limiter.update(
          (policy, now) -> RESERVED_CLASSES.forEach(why -> policy.reserve(why, reserved, now)));
    }
  }

  /** The volume can do this, as was found out just now; holds from the next sample on. */
  void calibrate(DeviceBudget budget) {
    options = settings.on(budget);
  }

  void correctIops() {
    correctsIops = true;
  }

  /** The calling thread is about to read or write. */
  void requestBegins(IoClass why) {
    // Client reads need no tokens, and a wake-up costs as much CPU as the read.
    if (why.isThrottled()) {
      wake();
    }
    processorWaits.begin();
  }

  private void wake() {
    if (resting.get() && resting.getAndSet(false)) {
      LockSupport.unpark(thread);
    }
  }

  /** Its request has taken so long. */
  void requestEnded(IoClass why, Direction direction, long nanos) {
    long inVolume = processorWaits.inVolume(nanos);
    watch.moved(direction, inVolume);
    times.add(why, direction, inVolume);
    if (why == IoClass.CLIENT_READ) {
      clientRequests.increment();
    }
  }

  void logSynced(long nanos) {
    times.add(IoClass.LOG, Direction.WRITE, nanos);
    clientRequests.increment();
  }

  boolean bursts() {
    return latest.bursts();
  }

  int requestBytes() {
    return latest.requestBytes();
  }

  long dueBytes() {
    return (long) needs.due();
  }

  void follow(SilkControl first) {
    primary = first;
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  void changed(EngineIo engine) {
    demand.changed(engine);
    wake();
  }

  void countTraffic(LongSupplier loggedBytes, LongSupplier replicatedBytes) {
    traffic.countLogBytes(loggedBytes);
    replicated = replicatedBytes;
  }

  VolumeTraffic traffic() {
    return traffic;
  }

  void countCalls(LongSupplier total) {
    calls = total;
  }

  void watchMemory(LongSupplier freeMemory) {
    this.freeMemory = freeMemory;
  }

  long threadCpu() {
    return cpu.thread().getAsLong();
  }

  /**
   * Processor time that a request of the calling thread pays for: what its job has used since it
   * last asked.
   */
  long cpuOf(@Nullable IoJob job, IoClass why, int bytes) {
    long used = job == null ? (long) bytes * CpuShare.NANOS_PER_BYTE : job.cpuSince(threadCpu());
    SilkControl first = primary;
    if (CpuShare.CLASSES.contains(why)) {
      (first == null ? this : first).cpuShare.charge(used);
    }
    return used;
  }

  private void run() {
    boolean healthy = true;
    while (!awaitClose()) {
      try {
        sample();
        healthy = true;
      } catch (RuntimeException e) {
        // Rates stay as they are; said once, because it would come back in every period.
        if (healthy) {
          LOG.error("the I/O scheduler cannot see the load", e);
        }
        healthy = false;
      }
    }
  }

  private boolean awaitClose() {
    BandwidthController.Moved before = moved;
    moved = traffic.background();
    boolean rests = moved.equals(before) && needs.due() == 0 && needs.flush() == 0;
    long clientsBefore = clientsSeen;
    clientsSeen = clientRequests.sum() + calls.getAsLong();
    boolean idle = clientsSeen == clientsBefore;
    resting.set(rests);
    long period = TimeUnit.MILLISECONDS.toNanos(options.periodMillis());
    LockSupport.parkNanos(this, rests ? (idle ? IDLE_PERIODS : RESTING_PERIODS) * period : period);
    resting.set(false);
    // Nobody interrupts this thread but a stopping process.
    return closed || thread.isInterrupted();
  }

  /** One period's work. */
  void sample() {
    SilkOptions wanted = options;
    if (!wanted.equals(controlled)) {
      controlled = wanted;
      controller = new BandwidthController(wanted, processors);
      estimate = null;
      estimatedIops = 0;
      reserveMinimums();
    }
    if (estimatesIops()) {
      followEstimate(nanoTime.getAsLong());
    }
    IoAllocation before = latest;
    IoAllocation next = controller.sample(measure());
    if (next.deepPaused() && !before.deepPaused()) {
      pauses.incrementAndGet();
    }
    latest = next;
    if (isWorthwhile(next)) {
      apply(next);
    }
  }

  private boolean estimatesIops() {
    SilkControl first = primary;
    return (first == null ? this : first).correctsIops
        && settings.given().find(SilkSettings.BUDGET).isEmpty()
        && controlled.learns()
        && controlled.budget().iops() > 0;
  }

  private void followEstimate(long now) {
    Carried start = windowStart;
    long elapsed = now - start.nanos();
    if (estimate != null && elapsed < IopsEstimate.WINDOW_NANOS) {
      return;
    }
    windowStart = new Carried(now, traffic.requests().all());
    if (estimate == null) {
      estimate = new IopsEstimate(controlled.budget().iops());
      var _ = times.queued(IopsEstimate.WINDOW_NANOS);
      return;
    }
    long limit = estimate.limit();
    estimate.follow(
        1e9 * (windowStart.requests() - start.requests()) / elapsed,
        times.queued((double) elapsed));
    estimatedIops = estimate.iops();
    if (estimate.limit() != limit) {
      controller.limitRequests(estimate.limit());
    }
  }

  private BandwidthController.Sample measure() {
    long now = nanoTime.getAsLong();

    SilkControl first = primary;
    needs = first == null ? demand.sample(now, freeMemory.getAsLong()) : first.needs;
    double cores =
        first == null
            ? cpuShare.sample(now, clientRequests.sum() + calls.getAsLong())
            : first.latest.cores();
    return new BandwidthController.Sample(
        now,
        traffic.requests(),
        traffic.foreground(),
        traffic.background(),
        bytes(IoClass.REPLICATION, Direction.READ)
            + bytes(IoClass.REPLICATION, Direction.WRITE)
            + replicated.getAsLong(),
        cores,
        needs,
        new BandwidthController.Verdicts(
            watch.sample(Direction.READ, now), watch.sample(Direction.WRITE, now)));
  }

  private long bytes(IoClass why, Direction direction) {
    return counters.bytes(why, direction);
  }

  private boolean isWorthwhile(IoAllocation next) {
    return !next.internal().equals(applied.internal())
        || next.deepPaused() != applied.deepPaused()
        || next.requestBytes() != applied.requestBytes()
        || differs((double) next.flushFloor(), (double) applied.flushFloor())
        || differs((double) next.l0Floor(), (double) applied.l0Floor())
        || differs((double) next.requests().internal(), (double) applied.requests().internal())
        || differs(next.cores(), applied.cores());
  }

  private static boolean differs(double next, double applied) {
    return Math.abs(next - applied) > applied * WORTHWHILE;
  }

  private void apply(IoAllocation next) {
    applied = next;
    limiter.update((policy, now) -> {
      policy.setRates(next.internal(), now);
      policy.limitRequests(next.requests().internal(), now);
      policy.sizeRequests(next.requestBytes(), now);

      if (controlled.parts() != SilkOptions.Parts.BANDWIDTH_ONLY) {
        policy.reserve(IoClass.FLUSH, next.flushFloor(), now);
        policy.reserve(IoClass.L0, next.l0Floor(), now);
        policy.setPaused(IoClass.DEEP, next.deepPaused());
      }
      if (controlled.parts() == SilkOptions.Parts.ALL) {
        policy.limitCpu(next.cores(), now);
      }
    });
  }

  IoStatistics statistics(String policy) {
    IoAllocation now = latest;
    DeviceBudget budget = options.budget();
    return new IoStatistics(
        policy,
        budget.isUnknown() ? 0 : budget.totalBytesPerSecond(),
        budget.isUnknown() ? 0 : now.trustedRate(),
        now.collisions(),
        now.clientRate(),
        now.replicationRate(),
        now.internal().total(),
        now.flushFloor(),
        now.l0Floor(),
        now.deepPaused(),
        pauses.get(),
        now.cores(),
        limiter.statistics());
  }

  IopsStatistics iops() {
    IoAllocation.Requests now = latest.requests();
    return new IopsStatistics(
        Math.max(options.budget().iops(), estimatedIops),
        now.clients(),
        now.internal(),
        now.logSyncs(),
        traffic.requests().all(),
        traffic.allBytes());
  }

  /** Ends the thread. Idempotent. */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    BackgroundJobs.join(thread);
  }
}

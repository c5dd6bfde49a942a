package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.setting.SilkSettings;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Shares one volume between all engines of a node and their clients. It stands between the engines
 * and their {@link #files}: internal work asks it for tokens before it moves bytes, everything else
 * passes at once. Thread-safe.
 */
public final class IoScheduler implements AutoCloseable {
  /** The job of a thread, so that the file layer knows what the bytes are for. */
  private static final ThreadLocal<@Nullable IoJob> JOB = new ThreadLocal<>();

  /** How often a thread that waits checks whether its job should stop. */
  private static final long POLL_NANOS = 100_000_000;

  private final String policy;
  private final FileSystem files;
  private final LongSupplier nanoTime;

  /** Null: no limit. */
  private final @Nullable IoLimiter<?> limiter;

  /** Null: rates do not follow the load. */
  private final @Nullable SilkControl control;

  private volatile boolean flushesAreFree;

  /** The schedulers of the node's other volumes. */
  private final List<IoScheduler> secondaries = new CopyOnWriteArrayList<>();

  private IoScheduler(
      String policy,
      FileSystem files,
      LongSupplier nanoTime,
      @Nullable IoLimiter<?> limiter,
      @Nullable SilkControl control) {
    this.policy = policy;
    this.nanoTime = nanoTime;
    this.limiter = limiter;
    this.control = control;
    this.files =
        limiter == null ? files : new ScheduledFileSystem(files, this, limiter.limitsReads());
  }

  /**
   * Lets everything pass.
   *
   * @param policy its name in statistics
   */
  public static IoScheduler unlimited(String policy, FileSystem files) {
    return new IoScheduler(policy, files, () -> 0, null, null);
  }

  /** A limiter whose rates nobody changes. */
  static IoScheduler of(
      String policy, FileSystem files, IoLimiter<?> limiter, LongSupplier nanoTime) {
    return new IoScheduler(policy, files, nanoTime, limiter, null);
  }

  /** RocksDB's limiter with a constant rate in bytes per second. */
  public static IoScheduler fixed(
      String policy, long rate, FileSystem files, LongSupplier nanoTime, RandomGenerator random) {
    RefillTokenPolicy tokens = new RefillTokenPolicy(rate, null, random, nanoTime.getAsLong());
    return of(policy, files, new IoLimiter<>(tokens, nanoTime, POLL_NANOS), nanoTime);
  }

  /** RocksDB's limiter with a rate that tunes itself, up to {@code max} bytes per second. */
  public static IoScheduler autoTuned(
      String policy, long max, FileSystem files, LongSupplier nanoTime, RandomGenerator random) {
    AutoTune tune = new AutoTune(max);
    RefillTokenPolicy tokens =
        new RefillTokenPolicy(tune.first(), tune, random, nanoTime.getAsLong());
    return of(policy, files, new IoLimiter<>(tokens, nanoTime, POLL_NANOS), nanoTime);
  }

  /**
   * SILK; starts its controller's thread.
   *
   * @param counters what the files of the volume and replication count
   * @param processors of the machine or container
   */
  public static IoScheduler silk(
      String policy,
      SilkSettings settings,
      FileSystem files,
      IoCounters counters,
      CpuClock cpu,
      int processors,
      LongSupplier nanoTime) {
    PriorityTokenPolicy tokens =
        new PriorityTokenPolicy(
            settings.given().get(SilkSettings.PARTS) != SilkOptions.Parts.BANDWIDTH_ONLY,
            nanoTime.getAsLong());
    IoLimiter<PriorityTokenPolicy> limiter = new IoLimiter<>(tokens, nanoTime, POLL_NANOS);
    SilkControl control = new SilkControl(settings, counters, cpu, processors, limiter, nanoTime);
    control.start();
    return new IoScheduler(policy, files, nanoTime, limiter, control);
  }

  /**
   * Tells what the volume can do, as was measured; rates follow it soon. Policies that do not ask
   * for it take no notice.
   */
  public void calibrate(DeviceBudget budget) {
    if (control != null) {
      control.calibrate(budget);
    }
  }

  /** Lets it correct the IOPS that {@link #calibrate} gives, here and on its secondary volumes. */
  public void correctIops() {
    if (control != null) {
      control.correctIops();
    }
  }

  /**
   * Tells the scheduler of another volume what the engines need, and closes it in the end. Each
   * volume keeps the whole floors, because a job writes to one at a time.
   */
  public void addSecondary(IoScheduler other) {
    secondaries.add(other);
    if (control != null && other.control != null) {
      other.control.follow(control);
    }
  }

  /** The files of the volume, where internal work waits for tokens. */
  public FileSystem files() {
    return files;
  }

  /**
   * The scheduler as an engine sees it. Its load counts from {@link EngineIo#open} on.
   *
   * @param load how full it is now; asked often and by one thread, must not wait
   */
  public EngineIo forEngine(Supplier<EngineLoad> load) {
    return new EngineIo(this, load);
  }

  /**
   * Tells where bytes are counted that do not pass the files of this volume.
   *
   * @param logged total written to logs on this volume
   * @param replicated total sent to followers
   */
  public void countTraffic(LongSupplier logged, LongSupplier replicated) {
    if (control != null) {
      control.countTraffic(logged, replicated);
    }
  }

  /**
   * Tells what an fsync costs this volume, and where those of its logs are counted.
   *
   * @param logSyncs their total
   * @param logExtensions how many of them made a file longer
   */
  public void countSyncs(SyncCost cost, LongSupplier logSyncs, LongSupplier logExtensions) {
    if (control != null) {
      control.traffic().countSyncs(cost, logSyncs, logExtensions);
    }
  }

  /** Tells where those of the logs' bytes are counted that only preallocate their files. */
  public void countZeros(LongSupplier total) {
    if (control != null) {
      control.traffic().countZeros(total);
    }
  }

  /** How the volume's requests are shared now. */
  public IopsStatistics iops() {
    return control == null ? IopsStatistics.NONE : control.iops();
  }

  /** Tells where the calls of clients are counted. */
  public void countCalls(LongSupplier calls) {
    if (control != null) {
      control.countCalls(calls);
    }
  }

  /**
   * Tells how much memory all memtables together may still take before writes are refused.
   *
   * @param freeMemory bytes; asked often and by one thread, must not wait
   */
  public void watchMemory(LongSupplier freeMemory) {
    if (control != null) {
      control.watchMemory(freeMemory);
    }
  }

  /** A log on this volume was fsynced, which took so long. Never waits. */
  public void logSynced(long nanos) {
    if (control != null) {
      control.logSynced(nanos);
    }
  }

  /** The calling thread is about to read or write. */
  void moving(IoClass why) {
    if (control != null) {
      control.requestBegins(why);
    }
  }

  /** Its request has taken so long. */
  void moved(IoClass why, Direction direction, long nanos) {
    if (control != null) {
      control.requestEnded(why, direction, nanos);
    }
  }

  /** Whether the logs and their flushes need the volume for themselves; see {@link Burst}. */
  public boolean bursts() {
    return control != null && control.bursts();
  }

  /** What compactions have to read and write, as of the controller's last sample. */
  public long dueBytes() {
    return control == null ? 0 : control.dueBytes();
  }

  void changed(EngineIo engine) {
    if (control != null) {
      control.changed(engine);
    }
  }

  /** From now on flushes wait for nobody: the node stops, and has no clients to spare. */
  public void freeFlushes() {
    flushesAreFree = true;
    secondaries.forEach(IoScheduler::freeFlushes);
  }

  /** The calling thread works on a job from now on. */
  IoJob begin(IoJob.Description description) {
    long cpuNow = control == null ? 0 : control.threadCpu();
    IoJob job = new IoJob(description, nanoTime.getAsLong(), cpuNow, JOB.get());
    JOB.set(job);
    return job;
  }

  /** The calling thread's job has ended; it is back at the one that it worked on before. */
  void end(IoJob job) {
    IoJob outer = job.outer();
    if (outer == null) {
      JOB.remove();
    } else {
      JOB.set(outer);
    }
  }

  long nanoTime() {
    return nanoTime.getAsLong();
  }

  /** The most that internal work should move in one request now. */
  int requestBytes() {
    return control == null ? IoRequest.USUAL_BYTES : control.requestBytes();
  }

  /** Waits until so many bytes may move; any number, but files ask for one request at a time. */
  void acquire(IoClass why, Direction direction, int bytes) {
    if (limiter == null || !why.isThrottled() || bytes <= 0) {
      return;
    }
    if (flushesAreFree && why == IoClass.FLUSH) {
      return;
    }
    IoJob job = JOB.get();
    long cpuNanos = control == null ? 0 : control.cpuOf(job, why, bytes);
    for (int left = bytes; left > 0; left -= IoRequest.MAX_BYTES) {
      limiter.acquire(why, direction, Math.min(left, IoRequest.MAX_BYTES), cpuNanos, job);
      cpuNanos = 0;
    }
    if (job != null) {
      job.moved(bytes);
    }
  }

  /** Whether the job of the calling thread is to delete files. */
  boolean isDeleting() {
    IoJob job = JOB.get();
    return job != null && job.description().why() == IoClass.DELETE;
  }

  void wakeStopped() {
    secondaries.forEach(IoScheduler::wakeStopped);
    if (limiter != null) {
      limiter.wakeStopped();
    }
  }

  /** What it does now. */
  public IoStatistics statistics() {
    if (limiter == null) {
      return new IoStatistics(policy, 0, 0, 0, 0, 0, 0, 0, 0, false, 0, 0, List.of());
    }
    if (control == null) {
      return new IoStatistics(
          policy, 0, 0, 0, 0, 0, limiter.ratePerSecond(), 0, 0, false, 0, 0, limiter.statistics());
    }
    return control.statistics(policy);
  }

  /** Ends all waits and the thread. Idempotent. */
  @Override
  public void close() {
    secondaries.forEach(IoScheduler::close);
    if (control != null) {
      control.close();
    }
    if (limiter != null) {
      limiter.close();
    }
  }
}

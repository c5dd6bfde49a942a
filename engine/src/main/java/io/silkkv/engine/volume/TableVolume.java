package io.silkkv.engine.volume;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.scheduler.IoScheduler;
import io.silkkv.engine.volume.VolumeStatistics.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One volume: its pool, its scheduler, its health and its load. Thread-safe, without a lock. */
public final class TableVolume {
  private static final Logger LOG = LoggerFactory.getLogger(TableVolume.class);

  /** So long after a failure it gets no table. */
  static final long PENALTY_NANOS = 30_000_000_000L;

  private final Path path;
  private final Pool pool;
  private final IoScheduler scheduler;
  private final Supplier<VolumeSpace> space;
  private final Role role;
  private final LongSupplier nanoTime;

  private final AtomicLong tables = new AtomicLong();
  private final AtomicLong tableBytes = new AtomicLong();
  private final AtomicInteger reading = new AtomicInteger();
  private final RateMeter read = new RateMeter();
  private final RateMeter written = new RateMeter();

  /** Nanoseconds that clients' reads took. */
  private final RateMeter waited = new RateMeter();

  /** Deletions that wait while it is slow; at most one for each of its tables. */
  private final Queue<Runnable> postponed = new ConcurrentLinkedQueue<>();

  // Written by any thread.
  private volatile boolean dead;
  private volatile long penaltyEnds;

  /** Written by the thread that samples. */
  private volatile long copyBytes;

  /** What a volume is used for. */
  public enum Role {
    /** Holds the engine directories; the node cannot do without it. */
    FIRST,
    TABLES,
    /** Gives its tables to the others. */
    DRAINING
  }

  /**
   * @param path holds its {@link Pool}
   * @param space must not wait
   */
  public TableVolume(
      Path path,
      Role role,
      IoScheduler scheduler,
      Supplier<VolumeSpace> space,
      LongSupplier nanoTime) {
    this.path = path;
    this.pool = Pool.of(path);
    this.role = role;
    this.scheduler = scheduler;
    this.space = space;
    this.nanoTime = nanoTime;
    this.penaltyEnds = nanoTime.getAsLong();
  }

  /** Tells its scheduler what it can do. */
  public void calibrate(DeviceBudget budget) {
    scheduler.calibrate(budget);
  }

  /** It is dead. Engines report the tables that were only here as damaged. Not for the first. */
  public void giveUp() {
    if (role == Role.FIRST) {
      throw new IllegalStateException("the engines cannot go on without " + path);
    }
    dead = true;
  }

  /** Never waits for the volume. */
  public VolumeStatistics statistics() {
    return new VolumeStatistics(
        state(),
        tables.get(),
        tableBytes.get(),
        copyBytes,
        deviceRate(),
        busy(),
        read.total(),
        written.total());
  }

  State state() {
    if (dead) {
      return State.DEAD;
    }
    if (role == Role.DRAINING) {
      return tables.get() == 0 ? State.DRAINED : State.DRAINING;
    }
    VolumeSpace now = space();
    if (now.isTight()) {
      return State.FULL;
    }
    return !isWritable() ? State.FAILING : now.slow() ? State.SLOW : State.OK;
  }

  /** Whether it may be written to when no volume is {@link State#OK}. The first always may. */
  boolean isWritable() {
    return !isLeaving() && nanoTime.getAsLong() - penaltyEnds >= 0;
  }

  boolean isLeaving() {
    return dead || role == Role.DRAINING;
  }

  boolean isDead() {
    return dead;
  }

  /**
   * What to throw for a failed read or write. On the first volume it is as bad as with one volume.
   */
  IOException failed(IOException cause) {
    if (role == Role.FIRST) {
      return cause;
    }
    if (isWritable()) {
      LOG.warn("volume {} failed; new SST files go elsewhere: {}", path, cause.toString());
    }
    penaltyEnds = nanoTime.getAsLong() + PENALTY_NANOS;
    return new VolumeException(path, cause);
  }

  /** Reads a file of this volume. */
  void read(ReadableFile file, long offset, ByteBuffer target, IoClass why) throws IOException {
    int count = target.remaining();
    if (why == IoClass.CLIENT_READ) {
      long began = nanoTime.getAsLong();
      reading.incrementAndGet();
      try {
        file.read(offset, target, why);
      } finally {
        reading.decrementAndGet();
        waited.add(nanoTime.getAsLong() - began);
      }
    } else {
      file.read(offset, target, why);
    }
    read.add(count);
  }

  /** Runs a deletion now, or in {@link #catchUp} if the volume is slow. */
  void whenQuick(Runnable deletion) {
    if (isQuick()) {
      deletion.run();
    } else {
      postponed.add(deletion);
    }
  }

  /** For one thread. */
  void catchUp() {
    while (!postponed.isEmpty() && isQuick()) {
      postponed.remove().run();
    }
  }

  /** Nothing waits for a dead volume. */
  private boolean isQuick() {
    return role == Role.FIRST || dead || !space().slow();
  }

  void wrote(long bytes) {
    written.add(bytes);
  }

  /** Its pool has more tables and bytes, or fewer. */
  void count(int moreTables, long moreBytes) {
    tables.addAndGet(moreTables);
    tableBytes.addAndGet(moreBytes);
  }

  void sample(double seconds, long bytesOfCopies) {
    read.sample(seconds);
    written.sample(seconds);
    waited.sample(seconds);
    copyBytes = bytesOfCopies;
  }

  /** Reads of clients under way now. */
  int queue() {
    return reading.get();
  }

  /** The mean of {@link #queue}. Unlike bytes, it also shows a limit on operations. */
  double meanQueue() {
    return waited.rate() / 1e9;
  }

  /** 0 to 1: the used part of T, or what its queue tells. */
  double busy() {
    IoStatistics io = scheduler.statistics();
    // The clients' rate has the log too.
    double moved = Math.max(read.rate(), (double) io.clientRate()) + written.rate();
    double used = io.deviceRate() == 0 ? 0 : Math.min(1, moved / io.deviceRate());
    return Math.max(used, meanQueue() / (1 + meanQueue()));
  }

  long deviceRate() {
    return scheduler.statistics().deviceRate();
  }

  long tables() {
    return tables.get();
  }

  long tableBytes() {
    return tableBytes.get();
  }

  VolumeSpace space() {
    return space.get();
  }

  Path path() {
    return path;
  }

  Pool pool() {
    return pool;
  }

  FileSystem files() {
    return scheduler.files();
  }
}

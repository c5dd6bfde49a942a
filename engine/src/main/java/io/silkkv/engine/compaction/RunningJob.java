package io.silkkv.engine.compaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.scheduler.IoJob;
import io.silkkv.engine.version.DamagedTables;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A compaction under way, from its first part to its commit. Whoever started it takes part from the
 * beginning; others may join as long as a part waits. The last one that leaves ends the job.
 * Thread-safe; its lock is a leaf.
 */
final class RunningJob {
  /** So long without a step, a job that was held up ends and keeps what it has finished. */
  static final long HELD_UP_NANOS = 5_000_000_000L;

  /** How a job has ended. */
  enum End {
    /** Its outputs, or the first of them, have replaced inputs. */
    COMMITTED,
    /** Nothing is kept, and the next attempt may do better. */
    AGAIN,
    NO_ROOM,
    /** The engine has stopped or failed. */
    STOPPED
  }

  private final CompactionJob job;
  private final Agenda.Start start;
  private final CompactionScheduler.Callbacks engine;

  /** None when the tables only change their level. */
  private final List<RangeMerge> parts;

  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Deque<RangeMerge> waiting;

  @GuardedBy("lock")
  private int threads = 1;

  /** Should end early, for an urgent job or because it is held up. */
  private volatile boolean givesUp;

  /** The first failure of a part. Written under the lock. */
  private volatile @Nullable Throwable failure;

  RunningJob(CompactionJob job, Agenda.Start start, CompactionScheduler.Callbacks engine) {
    this.job = job;
    this.start = start;
    this.engine = engine;
    this.parts = job.isMove() ? List.of() : job.parts();
    this.waiting = new ArrayDeque<>(parts);
  }

  Agenda.Start start() {
    return start;
  }

  /** Lets go of the inputs. */
  void release() {
    job.release();
  }

  /** Whether further threads could work on it. */
  boolean isSplit() {
    return parts.size() > 1;
  }

  /** Takes part if a part waits; false when none does. */
  boolean join() {
    synchronized (lock) {
      boolean wanted = threads > 0 && !waiting.isEmpty() && !isStopped();
      threads += wanted ? 1 : 0;
      return wanted;
    }
  }

  /** The job should end as soon as it can. */
  void giveUp() {
    givesUp = true;
  }

  /**
   * Merges parts until none waits. True when the calling thread was the last, and has to {@link
   * #end} the job.
   */
  boolean merge(DoubleSupplier urgency, LongSupplier nanoTime) {
    while (true) {
      RangeMerge part;
      synchronized (lock) {
        part = isStopped() ? null : waiting.poll();
        if (part == null) {
          return --threads == 0;
        }
      }
      try {
        engine.io().run(describe(part, urgency, nanoTime), () -> run(part));
      } catch (RuntimeException | Error e) {
        synchronized (lock) {
          failure = failure == null ? e : failure;
        }
      }
    }
  }

  private int run(RangeMerge part) {
    part.run(this::isStopped);
    return 0;
  }

  /** Each byte is read and written. */
  private IoJob.Description describe(
      RangeMerge part, DoubleSupplier urgency, LongSupplier nanoTime) {
    Candidate due = start.candidate();
    return new IoJob.Description(
        job.place().why(),
        due.goesDown() ? Levels.bytes(due.job().inputs()) / parts.size() : 0,
        2 * due.job().bytes() / parts.size(),
        due.isUrgent() ? urgency : () -> 0,
        due.isUrgent() ? this::isStopped : new HeldUp(part, nanoTime));
  }

  private boolean isStopped() {
    return givesUp
        || failure != null
        || start.lease().isExhausted()
        || engine.stopped().getAsBoolean();
  }

  private boolean isFinished() {
    return parts.stream().allMatch(RangeMerge::isFinished);
  }

  /**
   * Nobody merges any more: the result takes the place of the inputs, or goes.
   *
   * @param damaged takes an input that could not be read
   */
  End end(DamagedTables damaged) {
    Throwable cause = failure;
    boolean noRoom =
        cause == null
            ? start.lease().isExhausted() && !isFinished()
            : engine.room().isCauseOf(cause);
    if (cause == null && !noRoom && (isFinished() || !engine.stopped().getAsBoolean())) {
      return commit() ? End.COMMITTED : End.AGAIN;
    }
    parts.forEach(RangeMerge::giveUp);
    if (noRoom || cause == null) {
      return noRoom ? End.NO_ROOM : End.STOPPED;
    }
    // After the failure of a volume, the next attempt writes to another.
    if (setAside(cause, damaged) || VolumeException.isBehind(cause)) {
      return End.AGAIN;
    }
    engine.failed().accept(cause);
    return End.STOPPED;
  }

  /**
   * False if a job that gave up has nothing to keep. It has one part: only urgent ones have more.
   */
  private boolean commit() {
    if (parts.isEmpty()) {
      job.move(engine.install());
    } else if (isFinished()) {
      job.commit(
          parts.stream().flatMap(part -> part.outputs().stream()).toList(), engine.install());
    } else {
      Slice end = parts.get(0).keepFinished();
      if (end == null) {
        return false;
      }
      job.commitBefore(end, parts.get(0).outputs(), engine.install());
    }
    return true;
  }

  /** Whether it is an input that is damaged; it is left alone from now on. */
  private boolean setAside(Throwable failure, DamagedTables damaged) {
    if (failure instanceof CorruptionException cause) {
      TableMetadata input = job.input(cause.file());
      if (input != null) {
        damaged.add(input, cause);
        return true;
      }
    }
    return false;
  }

  /** The entries that its parts have seen so far. Takes no lock. */
  long entriesSeen() {
    return parts.stream().mapToLong(RangeMerge::entriesSeen).sum();
  }

  Written written() {
    return parts.stream().map(RangeMerge::written).reduce(new Written(1, 0, 0, 0), Written::plus);
  }

  /** The part of the compaction's bytes that it has moved. */
  double done() {
    boolean whole = !parts.isEmpty() && isFinished() && start.portion().end() == null;
    return whole ? 1 : (double) written().bytes() / Math.max(1, job.compaction().bytes());
  }

  /**
   * Tells the I/O scheduler whether to let a thread go on, because the job should end. One that has
   * finished a table and is held up for long should. Asked by that thread only.
   */
  private final class HeldUp implements BooleanSupplier {
    private final RangeMerge part;
    private final LongSupplier nanoTime;
    private long seen = -1;
    private long sinceNanos;

    HeldUp(RangeMerge part, LongSupplier nanoTime) {
      this.part = part;
      this.nanoTime = nanoTime;
    }

    @Override
    public boolean getAsBoolean() {
      long now = nanoTime.getAsLong();
      if (part.outputs().isEmpty() || part.entriesSeen() != seen) {
        seen = part.entriesSeen();
        sinceNanos = now;
      } else if (now - sinceNanos >= HELD_UP_NANOS) {
        giveUp();
      }
      return isStopped();
    }
  }
}

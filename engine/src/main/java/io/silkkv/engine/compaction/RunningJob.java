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
 * A running compaction, from its first subcompaction to its commit. The thread that started it
 * works on it from the beginning; others may join while a subcompaction waits. The last one to
 * leave ends the job. Thread-safe; its lock is a leaf.
 */
final class RunningJob {
  /** So long without progress, a throttled job ends and keeps what it has finished. */
  static final long STALL_NANOS = 5_000_000_000L;

  /** How a job has ended. */
  enum End {
    /** Its outputs, or the first of them, have replaced inputs. */
    COMMITTED,
    /** Nothing is kept, and the next attempt may do better. */
    AGAIN,
    NO_SPACE,
    /** The engine has stopped or failed. */
    STOPPED
  }

  private final CompactionJob job;
  private final CompactionPicker.Start start;
  private final CompactionScheduler.Callbacks engine;

  /** None when the tables only change their level. */
  private final List<Subcompaction> parts;

  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Deque<Subcompaction> waiting;

  @GuardedBy("lock")
  private int threads = 1;

  /** Should end early, for an urgent job or because it has stalled. */
  private volatile boolean cancelled;

  /** The first failure of a part. Written under the lock. */
  private volatile @Nullable Throwable failure;

  RunningJob(
      CompactionJob job, CompactionPicker.Start start, CompactionScheduler.Callbacks engine) {
    this.job = job;
    this.start = start;
    this.engine = engine;
    this.parts = job.isMove() ? List.of() : job.parts();
    this.waiting = new ArrayDeque<>(parts);
  }

  CompactionPicker.Start start() {
    return start;
  }

  /** Releases the inputs. */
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
  void cancel() {
    cancelled = true;
  }

  /**
   * Merges parts until none waits. True when the calling thread was the last, and has to {@link
   * #end} the job.
   */
  boolean merge(DoubleSupplier urgency, LongSupplier nanoTime) {
    while (true) {
      Subcompaction part;
      synchronized (lock) {
        part = isStopped() ? null : waiting.poll();
        if (part == null) {
          return --threads == 0;
        }
      }
      try {
        engine.io().execute(describe(part, urgency, nanoTime), () -> part.run(this::isStopped));
      } catch (RuntimeException | Error e) {
        synchronized (lock) {
          failure = failure == null ? e : failure;
        }
      }
    }
  }

  /** Each byte is read and written. */
  private IoJob.Description describe(
      Subcompaction part, DoubleSupplier urgency, LongSupplier nanoTime) {
    Candidate due = start.candidate();
    return new IoJob.Description(
        job.place().why(),
        due.leavesLevelZero() ? Levels.bytes(due.job().inputs()) / parts.size() : 0,
        2 * due.job().bytes() / parts.size(),
        due.isUrgent() ? urgency : () -> 0,
        due.isUrgent() ? this::isStopped : new StallCheck(part, nanoTime));
  }

  private boolean isStopped() {
    return cancelled
        || failure != null
        || start.reservation().isExhausted()
        || engine.stopped().getAsBoolean();
  }

  private boolean isFinished() {
    return parts.stream().allMatch(Subcompaction::isFinished);
  }

  /**
   * Nobody merges any more: the result takes the place of the inputs, or goes.
   *
   * @param damaged takes an input that could not be read
   */
  End end(DamagedTables damaged) {
    Throwable cause = failure;
    boolean noSpace =
        cause == null
            ? start.reservation().isExhausted() && !isFinished()
            : engine.diskSpace().isCauseOf(cause);
    if (cause == null && !noSpace && (isFinished() || !engine.stopped().getAsBoolean())) {
      return commit() ? End.COMMITTED : End.AGAIN;
    }
    parts.forEach(Subcompaction::abandon);
    if (noSpace || cause == null) {
      return noSpace ? End.NO_SPACE : End.STOPPED;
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
    return parts.stream().mapToLong(Subcompaction::entriesSeen).sum();
  }

  Written written() {
    return parts.stream()
        .map(Subcompaction::written)
        .reduce(new Written(1, 0, 0, 0), Written::plus);
  }

  /** The part of the compaction's bytes that it has moved. */
  double done() {
    boolean complete = !parts.isEmpty() && isFinished() && start.partial().end() == null;
    return complete ? 1 : (double) written().bytes() / Math.max(1, job.compaction().bytes());
  }

  /**
   * Tells the I/O scheduler whether to let a thread go on, because the job should end. One that has
   * finished a table and then stalls for long should. Asked by that thread only.
   */
  private final class StallCheck implements BooleanSupplier {
    private final Subcompaction part;
    private final LongSupplier nanoTime;
    private long seen = -1;
    private long sinceNanos;

    StallCheck(Subcompaction part, LongSupplier nanoTime) {
      this.part = part;
      this.nanoTime = nanoTime;
    }

    @Override
    public boolean getAsBoolean() {
      long now = nanoTime.getAsLong();
      if (part.outputs().isEmpty() || part.entriesSeen() != seen) {
        seen = part.entriesSeen();
        sinceNanos = now;
      } else if (now - sinceNanos >= STALL_NANOS) {
        cancel();
      }
      return isStopped();
    }
  }
}

package io.silkkv.engine.write;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.flush.FlushJob;
import io.silkkv.engine.flush.FlushQueue;
import io.silkkv.engine.flush.PendingFlush;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.read.PublishedState;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.EngineIo;
import io.silkkv.engine.scheduler.IoJob;
import io.silkkv.engine.scheduler.JobPool;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Flushes the immutable memtables of one engine, and so advances its durable log position. The
 * owner truncates its Raft log up to that position, and replays from there after a crash.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li><b>Flushes commit in the order of their rotations</b>, one at a time. So the tables hold a
 *       prefix of the log, without gaps.
 *   <li><b>Data and position commit together.</b> The table and its name are fsynced first. Then
 *       one manifest edit adds it, with the log position and the owner's attachment of the
 *       rotation, not those of the time of the flush. So a replay neither skips an entry nor
 *       applies one twice.
 *   <li><b>Nothing is released or reported before it is durable.</b> After the edit, readers get
 *       the table in place of the memtable in one step. Only then does the rotation leave the
 *       queue, and the owner learn of it.
 *   <li><b>The owner goes first.</b> No flush starts before the conditions of {@link #waitFor} have
 *       completed, and {@link Engine#flushing} has returned.
 *   <li><b>No failed fsync is repeated.</b> Without disk space a flush changes nothing, and stays
 *       first in the queue. After the failure of a secondary volume it writes a new file. Any other
 *       failure makes the engine read-only.
 * </ol>
 *
 * <p>The engine has no WAL, because the Raft log is one: a second would write and fsync each byte
 * again. But a Raft entry, such as an increment, must not be applied twice, so the position has to
 * be exact. That is why it is in the manifest, and not in a file of its own.
 *
 * <p>Each run of the slot flushes one memtable, so that the engines of a node share the threads
 * fairly. Thread-safe.
 */
public final class Flusher {
  /** Most memory of flushes that may go ahead of others: a few milliseconds of writing. */
  private static final long EXPRESS_BYTES = 2L << 20;

  private final FlushQueue queue;
  private final FlushJob job;
  private final PublishedState state;
  private final MemTableBudget budget;
  private final EngineIo io;
  private final Engine engine;
  private final BackgroundJobs.Slot slot;
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /** Written by the flush. */
  private volatile boolean waitsForSpace;

  /** The newest rotation that the owner waits for. Written by the engine's writer. */
  private volatile Future<?> awaited = CompletableFuture.completedFuture(LogPosition.NONE);

  /** No flush starts before it has completed. Written by the engine's writer. */
  private volatile CompletableFuture<?> barrier = CompletableFuture.allOf();

  /**
   * The engine whose memtables are flushed.
   *
   * @param stopped whether it does nothing any more
   * @param failed takes whatever a flush failed with
   * @param flushing told before each flush
   * @param flushed told after each flush, before those who wait for it
   */
  public record Engine(
      BooleanSupplier stopped,
      Consumer<Throwable> failed,
      Consumer<LogPosition> flushing,
      Consumer<LogPosition> flushed) {}

  public Flusher(
      FlushQueue queue,
      FlushJob job,
      PublishedState state,
      BackgroundJobs jobs,
      MemTableBudget budget,
      EngineIo io,
      Engine engine) {
    this.queue = queue;
    this.job = job;
    this.state = state;
    this.budget = budget;
    this.io = io;
    this.engine = engine;
    this.slot = jobs.slot(JobPool.FLUSH, this::flushNext, queue::waitingMemtables, this::isExpress);
  }

  /** Flushes soon what waits. The caller holds no lock. */
  public void request() {
    slot.request();
  }

  /** Requests a flush if the disk had no space for the last attempt. */
  public void requestIfWaitingForSpace() {
    if (waitsForSpace) {
      slot.request();
    }
  }

  /** Until a rotation is durable, small flushes do not wait for those of other engines. */
  public void expedite(Future<?> rotation) {
    awaited = rotation;
  }

  /** See {@link io.silkkv.engine.api.StorageEngine#flushAfter}. */
  public void waitFor(CompletableFuture<?> condition) {
    barrier = CompletableFuture.allOf(barrier, condition);
    var _ = barrier.whenComplete((done, failure) -> slot.request());
  }

  private boolean isExpress() {
    return !awaited.isDone() && queue.waitingBytes() <= EXPRESS_BYTES;
  }

  /** Flushes since the start. */
  public long count() {
    return count.get();
  }

  /** Bytes that they wrote. */
  public long bytes() {
    return bytes.get();
  }

  private void flushNext() {
    PendingFlush next = queue.peek();
    // Read second: a barrier is set before the rotations that it must hold back.
    CompletableFuture<?> condition = barrier;
    if (next == null || !condition.isDone() || engine.stopped().getAsBoolean()) {
      return;
    }
    try {
      var _ = condition.join();
      engine.flushing().accept(next.flushed().position());
      long written = flush(next);
      waitsForSpace = written < 0;
      if (written < 0) {
        return;
      }
      assert Objects.equals(queue.peek(), next) || engine.stopped().getAsBoolean() : "invariant 1";
      assert !state.isPublished(next.memtable()) : "invariant 3";
      count.incrementAndGet();
      bytes.addAndGet(written);
    } catch (CompletionException e) {
      engine.failed().accept(Objects.requireNonNullElse(e.getCause(), e));
      return;
    } catch (RuntimeException | Error e) {
      engine.failed().accept(e);
      return;
    }
    queue.removeFirst();
    engine.flushed().accept(next.flushed().position());
    next.done().complete(next.flushed().position());
    if (queue.peek() != null) {
      slot.request();
    }
    budget.check();
  }

  private long flush(PendingFlush next) {
    return io.run(
        new IoJob.Description(
            IoClass.FLUSH,
            next.bytes(),
            next.bytes(),
            () -> isExpress() ? Double.MAX_VALUE : queue.waitingMemtables(),
            engine.stopped()),
        () ->
            job.run(
                next,
                state.liveSequences(),
                version -> state.install(version, next.memtable(), next.ingested())));
  }

  /** No flush starts after this, and the one under way has ended. */
  public void close() {
    slot.close();
  }
}

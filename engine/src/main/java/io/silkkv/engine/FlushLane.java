package io.silkkv.engine;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.flush.FlushJob;
import io.silkkv.engine.flush.FlushQueue;
import io.silkkv.engine.flush.PendingFlush;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.read.PublishedState;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.EngineIo;
import io.silkkv.engine.scheduler.IoJob;
import io.silkkv.engine.scheduler.Lane;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.VersionSet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Makes the rotations of one engine durable: one at a time and in order, or positions could go
 * back. One rotation a run, so that the engines of a node take turns. Thread-safe.
 */
final class FlushLane {
  /** Most memory of flushes that may go ahead of others: a few milliseconds of writing. */
  private static final long EXPRESS_BYTES = 2L << 20;

  private final FlushQueue queue;
  private final TableStore store;
  private final VersionSet versions;
  private final PublishedState state;
  private final EngineResources resources;
  private final EngineIo io;
  private final Engine engine;
  private final BackgroundJobs.Slot slot;
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /** Written by the flush. */
  private volatile boolean waitsForRoom;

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
  record Engine(
      BooleanSupplier stopped,
      Consumer<Throwable> failed,
      Consumer<LogPosition> flushing,
      Consumer<LogPosition> flushed) {}

  FlushLane(
      FlushQueue queue,
      TableStore store,
      VersionSet versions,
      PublishedState state,
      EngineResources resources,
      EngineIo io,
      Engine engine) {
    this.queue = queue;
    this.store = store;
    this.versions = versions;
    this.state = state;
    this.resources = resources;
    this.io = io;
    this.engine = engine;
    this.slot =
        resources
            .jobs()
            .slot(Lane.FLUSH, this::flushNext, queue::waitingMemtables, this::isExpress);
  }

  /** Flushes soon what waits. The caller holds no lock. */
  void request() {
    slot.request();
  }

  /** The same, if the disk had no room for the last attempt. */
  void requestIfShort() {
    if (waitsForRoom) {
      slot.request();
    }
  }

  /** Until a rotation is durable, small flushes do not wait for those of other engines. */
  void hurry(Future<?> rotation) {
    awaited = rotation;
  }

  /** See {@link io.silkkv.engine.api.StorageEngine#flushAfter}. */
  void waitFor(CompletableFuture<?> condition) {
    barrier = CompletableFuture.allOf(barrier, condition);
    var unused = barrier.whenComplete((done, failure) -> slot.request());
  }

  private boolean isExpress() {
    return !awaited.isDone() && queue.waitingBytes() <= EXPRESS_BYTES;
  }

  /** Flushes since the start. */
  long count() {
    return count.get();
  }

  /** Bytes that they wrote. */
  long bytes() {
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
      var unused = condition.join();
      engine.flushing().accept(next.flushed().position());
      long written = flush(next);
      waitsForRoom = written < 0;
      if (written < 0) {
        return;
      }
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
    resources.budget().check();
  }

  private long flush(PendingFlush next) {
    var job =
        new FlushJob(store, versions, resources.room(), resources.wallClock(), engine.stopped());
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
  void close() {
    slot.close();
  }
}

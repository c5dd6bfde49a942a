package io.silkkv.ops.bench.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.LsmEngine;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.DirectIo;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.setting.EngineOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * SilkKV's engine in this process, with a driver that stands in for the owner that it has in a
 * node: one writer at a time gives batches with rising positions, rotates when the engine wants it,
 * and waits while it takes no writes. There is no log, as in the engine itself.
 *
 * <p>A thread that wants to write queues its edit and waits for the turn; who has the turn writes
 * for all who wait, as a batch of the Raft log would. So no edit is handed to another thread.
 * Thread-safe; closing must not overlap with other calls.
 */
final class SilkEngine implements MeasuredEngine {
  private static final int MAX_IN_BATCH = 256;

  /** How often a writer checks whether it may go on; far below what a latency could show. */
  private static final long STALL_POLL_NANOS = 200_000;

  /** The unused rate that is saved up, as a leader does. */
  private static final double SAVED_SECONDS = 0.2;

  private static final byte[] NO_ATTACHMENT = {};

  private final EngineResources resources;
  private final IoCounters counters;
  private final EngineOptions options;
  private final IoPolicy policy;
  private final LongSupplier nanoClock;
  private final QuietWork quietWork;
  private final StorageEngine engine;

  private final AtomicReference<@Nullable EngineException> failure = new AtomicReference<>();

  /** Edits that wait for the turn; as many as there are callers, at most. */
  private final Queue<Edit> waiting = new ConcurrentLinkedQueue<>();

  private final ReentrantLock turn = new ReentrantLock();

  @GuardedBy("turn")
  private long index;

  /** What was written beyond the engine's rate, as of a time. */
  @GuardedBy("turn")
  private double owedBytes;

  @GuardedBy("turn")
  private long paidNanos;

  @GuardedBy("turn")
  private long sequence;

  /** One edit of one caller; {@code done} is for whoever has the turn. */
  private static final class Edit {
    private final WriteBatch.Mutation mutation;
    private boolean done;

    private Edit(WriteBatch.Mutation mutation) {
      this.mutation = mutation;
    }
  }

  SilkEngine(Path directory, EngineSetup settings, LongSupplier nanoClock) {
    this.policy = settings.policy();
    this.nanoClock = nanoClock;
    this.quietWork = new QuietWork(nanoClock);
    this.counters = new IoCounters();
    this.options = settings.engineOptions();
    // The full memtables, and a new one that was just begun.
    long budget =
        Math.max(
            EngineResources.MIN_MEMTABLE_BUDGET_BYTES,
            settings.memtableBytes() * (EngineSetup.MEMTABLES + 1));
    this.resources =
        EngineResources.create(
            new LocalFileSystem(counters, DirectIo.ON),
            counters,
            new EngineResources.Options(budget, settings.cacheBytes(), policy),
            nanoClock,
            1);
    this.engine = LsmEngine.open(directory, options, resources, new Owner());
    this.index = engine.applied().index();
    this.sequence = engine.applied().sequence();
  }

  /** Hears what the engine tells the owner of a replica. */
  private final class Owner implements EngineListener {
    @Override
    public void flushWanted() {
      // The writer asks after each batch.
    }

    @Override
    public void flushed(LogPosition position) {
      // There is no log to cut.
    }

    @Override
    public void failed(EngineException cause) {
      failure.compareAndSet(null, cause);
    }
  }

  @Override
  public void put(byte[] key, byte[] value) throws InterruptedException {
    write(new WriteBatch.Put(Slice.wrap(key), Slice.wrap(value)));
  }

  private void write(WriteBatch.Mutation mutation) throws InterruptedException {
    if (waiting.isEmpty() && turn.tryLock()) {
      try {
        awaitAdmission();
        write(new WriteBatch().add(mutation));
        return;
      } finally {
        turn.unlock();
      }
    }
    Edit edit = new Edit(mutation);
    waiting.add(edit);
    turn.lockInterruptibly();
    try {
      while (!edit.done) {
        writeWaiting();
      }
    } finally {
      turn.unlock();
    }
  }

  @GuardedBy("turn")
  private void writeWaiting() throws InterruptedException {
    awaitAdmission();
    WriteBatch batch = new WriteBatch();
    List<Edit> edits = new ArrayList<>();
    for (Edit edit = waiting.poll(); edit != null; edit = waiting.poll()) {
      batch.add(edit.mutation);
      edits.add(edit);
      if (edits.size() == MAX_IN_BATCH) {
        break;
      }
    }
    write(batch);
    edits.forEach(edit -> edit.done = true);
  }

  @GuardedBy("turn")
  private void write(WriteBatch batch) {
    index++;
    sequence += batch.count();
    owedBytes += (double) batch.keyAndValueBytes();
    engine.write(batch, new LogPosition(1, index, sequence));
    if (engine.wantsRotation()) {
      // The listener hears of a failure.
      CompletableFuture<LogPosition> _ = engine.rotate(NO_ATTACHMENT);
    }
  }

  @Override
  public void flush() throws Exception {
    CompletableFuture<LogPosition> done;
    turn.lockInterruptibly();
    try {
      done = engine.rotate(NO_ATTACHMENT);
    } finally {
      turn.unlock();
    }
    done.get();
  }

  /** A leader would refuse its clients meanwhile, and they would come again. */
  @GuardedBy("turn")
  private void awaitAdmission() throws InterruptedException {
    while (!isAdmitted()) {
      checkFailure();
      LockSupport.parkNanos(STALL_POLL_NANOS);
      if (Thread.interrupted()) {
        throw new InterruptedException("while the engine takes no writes");
      }
    }
  }

  /** Whether what was written so far has kept to the engine's rate, and it has not stopped. */
  @GuardedBy("turn")
  private boolean isAdmitted() {
    long rate = engine.writeRate();
    long now = nanoClock.getAsLong();
    double left = owedBytes - (now - paidNanos) / 1e9 * rate;
    owedBytes = rate == Long.MAX_VALUE ? 0 : Math.max(-SAVED_SECONDS * rate, left);
    paidNanos = now;
    return owedBytes <= 0 && engine.acceptsWrites();
  }

  /** An engine that has failed works no debt off: whoever waits for it must hear why. */
  private void checkFailure() {
    EngineException cause = failure.get();
    if (cause != null) {
      throw cause;
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    VersionedValue found = engine.get(Slice.wrap(key));
    return found == null ? null : found.value().toByteArray();
  }

  @Override
  public int scan(byte[] start, int limit, BiConsumer<byte[], byte[]> sink) {
    int count = 0;
    try (ReadView view = engine.view();
        Cursor cursor = view.cursor(Slice.wrap(start), null)) {
      for (cursor.first(); count < limit && cursor.valid(); cursor.next()) {
        sink.accept(cursor.key().toByteArray(), cursor.value().toByteArray());
        count++;
      }
    }
    return count;
  }

  @Override
  public void calibrate(DeviceBudget budget) {
    if (policy instanceof IoPolicy.Silk silk && silk.settings().budget() == null) {
      resources.calibrate(budget);
    }
  }

  private long writtenBytes() {
    return Stream.of(IoClass.FLUSH, IoClass.L0, IoClass.DEEP)
        .mapToLong(work -> counters.bytes(work, Direction.WRITE))
        .sum();
  }

  @Override
  public long debtBytes() {
    EngineStats stats = engine.stats();
    return stats.waitingMemtables() * options.get(EngineOption.MEMTABLE_BYTES) + stats.debtBytes();
  }

  @Override
  public boolean isSettled() {
    // What is only worked off while nothing is written counts: it takes space until then.
    return isAtRest(engine.stats().idleDebtBytes() > 0) && engine.stats().obsoleteBytes() == 0;
  }

  @Override
  public boolean isIdle() {
    return isAtRest(false);
  }

  private boolean isAtRest(boolean untidy) {
    checkFailure();
    boolean manyRuns = engine.stats().levels().get(0).files() >= options.l0CompactionTrigger();
    return quietWork.hasEnded(untidy || manyRuns, writtenBytes()) && debtBytes() == 0;
  }

  @Override
  public Map<String, String> facts() {
    return Map.of(EngineSetup.POLICY, policy.toString());
  }

  @Override
  public void close() {
    engine.close();
    resources.close();
  }
}

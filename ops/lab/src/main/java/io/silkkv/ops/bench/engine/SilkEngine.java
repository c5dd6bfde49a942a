package io.silkkv.ops.bench.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.EngineOptions;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.IoPolicy;
import io.silkkv.engine.LsmEngine;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.IoFigures;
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
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.ops.bench.load.EntrySink;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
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
  private static final int MOST_IN_BATCH = 256;

  /** How often a writer looks whether it may go on; far below what a latency could show. */
  private static final long STALL_POLL_NANOS = 200_000;

  /** The unused rate that is saved up, as a leader does. */
  private static final double SAVED_SECONDS = 0.2;

  private static final byte[] NO_ATTACHMENT = {};

  private final EngineResources resources;
  private final IoCounters counters;
  private final EngineOptions options;
  private final EngineSettings settings;
  private final IoPolicy policy;
  private final LongSupplier nanoClock;
  private final QuietWork quietWork;
  private final StorageEngine engine;

  /** Whether there are flushes in the measured phase. */
  private final boolean flushes;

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

  /** False: the memtable grows on, and nothing is flushed or compacted. */
  private volatile boolean rotates = true;

  private final LongAdder stallNanos = new LongAdder();

  /** One edit of one caller; {@code done} is for whoever has the turn. */
  private static final class Edit {
    private final WriteBatch.Mutation mutation;
    private boolean done;

    private Edit(WriteBatch.Mutation mutation) {
      this.mutation = mutation;
    }
  }

  private SilkEngine(
      Path directory,
      EngineSettings settings,
      IoPolicy policy,
      boolean flushes,
      EngineSystems.Context context) {
    this.settings = settings;
    this.flushes = flushes;
    this.policy = policy;
    this.nanoClock = context.nanoClock();
    this.quietWork = new QuietWork(nanoClock);
    this.counters = new IoCounters();
    this.options = options(settings).with(context.options());
    this.resources =
        EngineResources.create(
            new LocalFileSystem(counters, settings.directIo() ? DirectIo.ON : DirectIo.OFF),
            counters,
            new EngineResources.Options(
                flushes ? settings.memtableBudgetBytes() : EngineSettings.UNFLUSHED_BYTES,
                settings.cacheBytes(),
                policy),
            nanoClock,
            context.seed());
    this.engine = LsmEngine.open(directory, options, resources, new Owner());
    this.index = engine.applied().index();
    this.sequence = engine.applied().sequence();
  }

  /**
   * @param flushes false: there are neither flushes nor compactions in the measured phase
   */
  static SilkEngine open(
      Path directory,
      EngineSettings settings,
      IoPolicy policy,
      boolean flushes,
      EngineSystems.Context context) {
    return new SilkEngine(directory, settings, policy, flushes, context);
  }

  private static EngineOptions options(EngineSettings settings) {
    EngineOptions.Builder builder =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.MEMTABLE_BYTES, settings.memtableBytes())
            .set(EngineOption.MAX_WAITING_MEMTABLES, settings.memtables())
            .set(EngineOption.BLOOM_BITS_PER_KEY, EngineSettings.FILTER_BITS)
            .set(EngineOption.BLOOM_BITS_PER_KEY_LAST, EngineSettings.FILTER_BITS)
            .set(EngineOption.DICTIONARY_BYTES, settings.dictionaryBytes())
            .set(EngineOption.KEY_VERSIONS, settings.keyVersions())
            .set(EngineOption.COMPRESSION, compression(settings.compression()));
    if (settings.restartInterval() > 0) {
      builder.set(EngineOption.RESTART_INTERVAL, settings.restartInterval());
    }
    if (settings.levelZeroFiles() > 0) {
      builder.set(EngineOption.L0_COMPACTION_TRIGGER, settings.levelZeroFiles());
    }
    if (settings.blockBytes() > 0) {
      builder.set(EngineOption.BLOCK_BYTES, settings.blockBytes());
    }
    return builder.build();
  }

  private static TierCompression compression(TableCompression choice) {
    return switch (choice) {
      case NONE -> TierCompression.all(Compression.NONE);
      case LZ4 -> TierCompression.all(Compression.LZ4);
      case ZSTD -> TierCompression.all(Compression.ZSTD);
      case LZ4_ZSTD -> new TierCompression(Compression.LZ4, Compression.LZ4, Compression.ZSTD);
      case TIERS -> new TierCompression(Compression.NONE, Compression.LZ4, Compression.ZSTD);
      case OWN -> EngineOptions.DEFAULTS.get(EngineOption.COMPRESSION);
    };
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

  @Override
  public void delete(byte[] key) throws InterruptedException {
    write(new WriteBatch.Delete(Slice.wrap(key)));
  }

  private void write(WriteBatch.Mutation mutation) throws InterruptedException {
    if (waiting.isEmpty() && turn.tryLock()) {
      try {
        awaitRoom();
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
    awaitRoom();
    WriteBatch batch = new WriteBatch();
    List<Edit> edits = new ArrayList<>();
    for (Edit edit = waiting.poll(); edit != null; edit = waiting.poll()) {
      batch.add(edit.mutation);
      edits.add(edit);
      if (edits.size() == MOST_IN_BATCH) {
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
    if (rotates && engine.wantsRotation()) {
      // The listener hears of a failure.
      CompletableFuture<LogPosition> unused = engine.rotate(NO_ATTACHMENT);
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
  private void awaitRoom() throws InterruptedException {
    if (hasRoom()) {
      return;
    }
    long began = nanoClock.getAsLong();
    while (!hasRoom()) {
      checkFailure();
      LockSupport.parkNanos(STALL_POLL_NANOS);
      if (Thread.interrupted()) {
        throw new InterruptedException("while the engine takes no writes");
      }
    }
    stallNanos.add(nanoClock.getAsLong() - began);
  }

  /** Whether what was written so far has kept to the engine's rate, and it has not stopped. */
  @GuardedBy("turn")
  private boolean hasRoom() {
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
  public int scan(byte[] start, int limit, EntrySink sink) {
    int count = 0;
    try (ReadView view = engine.view();
        Cursor cursor = view.cursor(Slice.wrap(start), null)) {
      for (cursor.first(); count < limit && cursor.valid(); cursor.next()) {
        sink.entry(cursor.key().toByteArray(), cursor.value().toByteArray());
        count++;
      }
    }
    return count;
  }

  @Override
  public void beforeMeasuring() {
    rotates = flushes;
  }

  @Override
  public boolean debtNeverShrinks() {
    return !flushes;
  }

  @Override
  public void calibrate(DeviceBudget budget) {
    if (policy instanceof IoPolicy.Silk silk && silk.settings().budget() == null) {
      resources.calibrate(budget);
    }
  }

  @Override
  public SortedMap<String, Double> bandwidths() {
    IoFigures io = resources.io();
    SortedMap<String, Double> rates = new TreeMap<>();
    if (io.deviceRate() > 0) {
      rates.put("T", (double) io.trustedRate());
      rates.put("C", (double) io.clientRate());
      rates.put("I", (double) io.internalRate());
      rates.put("floors", (double) io.flushFloor() + io.l0Floor());
    }
    return rates;
  }

  @Override
  public Counters counters() {
    SortedMap<String, Long> byClass = new TreeMap<>();
    for (IoClass each : IoClass.values()) {
      byClass.put(
          each == IoClass.CLIENT_READ ? "client" : each.name().toLowerCase(Locale.ROOT),
          counters.bytes(each, Direction.READ) + counters.bytes(each, Direction.WRITE));
    }
    long written =
        counters.bytes(IoClass.FLUSH, Direction.WRITE)
            + counters.bytes(IoClass.L0, Direction.WRITE)
            + counters.bytes(IoClass.DEEP, Direction.WRITE);
    return new Counters(
        written, counters.bytes(IoClass.CLIENT_READ, Direction.READ), stallNanos.sum(), byClass);
  }

  @Override
  public long debtBytes() {
    EngineStats stats = engine.stats();
    return stats.waitingMemtables() * options.get(EngineOption.MEMTABLE_BYTES) + stats.debtBytes();
  }

  @Override
  public boolean isSettled() {
    // What is only worked off while nothing is written counts: it takes space until then.
    return isAtRest(engine.stats().idleDebtBytes() > 0);
  }

  @Override
  public boolean isIdle() {
    return isAtRest(false);
  }

  private boolean isAtRest(boolean untidy) {
    checkFailure();
    boolean manyRuns = engine.stats().levels().get(0).files() >= options.l0CompactionTrigger();
    return quietWork.hasEnded(untidy || manyRuns, counters().writtenBytes()) && debtBytes() == 0;
  }

  @Override
  public long obsoleteBytes() {
    return engine.stats().obsoleteBytes();
  }

  @Override
  public SortedMap<String, String> effectiveOptions() {
    SortedMap<String, String> all = new TreeMap<>();
    all.put("io_policy", policy.toString());
    all.put("log", "none");
    all.put("block_cache", Long.toString(settings.cacheBytes()));
    all.put("memtable_budget", Long.toString(settings.memtableBudgetBytes()));
    all.put("memtable_bytes", Long.toString(options.get(EngineOption.MEMTABLE_BYTES)));
    all.put(
        "max_waiting_memtables", Integer.toString(options.get(EngineOption.MAX_WAITING_MEMTABLES)));
    all.put("block_bytes", Integer.toString(options.get(EngineOption.BLOCK_BYTES)));
    all.put("filter_bits_per_key", Integer.toString(options.get(EngineOption.BLOOM_BITS_PER_KEY)));
    all.put("target_file_bytes", Long.toString(options.get(EngineOption.TARGET_FILE_BYTES)));
    all.put("key_versions", Boolean.toString(options.get(EngineOption.KEY_VERSIONS)));
    all.put("restart_interval", Integer.toString(options.get(EngineOption.RESTART_INTERVAL)));
    all.put("l0_compaction_trigger", Integer.toString(options.l0CompactionTrigger()));
    all.put("l0_stop_writes", Integer.toString(options.get(EngineOption.L0_STOP_WRITES)));
    all.put("l0_overlap_percent", Integer.toString(options.get(EngineOption.L0_OVERLAP_PERCENT)));
    all.put("max_appended_runs", Integer.toString(options.get(EngineOption.MAX_APPENDED_RUNS)));
    all.put("level_base_bytes", Long.toString(options.get(EngineOption.LEVEL_BASE_BYTES)));
    all.put("level_multiplier", Integer.toString(options.get(EngineOption.LEVEL_MULTIPLIER)));
    all.put("max_job_bytes", Long.toString(options.get(EngineOption.MAX_JOB_BYTES)));
    all.put("background_threads", "1 flush, 1 level 0, 1 deeper");
    all.put("compression", settings.compression().name().toLowerCase(Locale.ROOT));
    all.put("dictionary_bytes", Integer.toString(options.get(EngineOption.DICTIONARY_BYTES)));
    all.put("direct_io", settings.directIo() ? "on" : "off");
    return all;
  }

  @Override
  public void close() {
    engine.close();
    resources.close();
  }
}

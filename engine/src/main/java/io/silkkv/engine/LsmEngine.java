package io.silkkv.engine;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.PinnedTables;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.RangeEstimate;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.UnflushedChanges;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.VersionsLostException;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.checkpoint.CheckpointWriter;
import io.silkkv.engine.checkpoint.PinnedVersion;
import io.silkkv.engine.compaction.CompactionDebt;
import io.silkkv.engine.compaction.CompactionScheduler;
import io.silkkv.engine.compaction.LevelStatistics;
import io.silkkv.engine.compaction.LevelTargets;
import io.silkkv.engine.compaction.WriteController;
import io.silkkv.engine.flush.FlushJob;
import io.silkkv.engine.flush.FlushQueue;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.maintenance.CachePreloader;
import io.silkkv.engine.maintenance.JobContext;
import io.silkkv.engine.maintenance.ListenerNotifier;
import io.silkkv.engine.maintenance.PeriodicJobs;
import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.memtable.MemTableRange;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.read.PublishedState;
import io.silkkv.engine.reclaim.Reclaimer;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.EngineIo;
import io.silkkv.engine.scheduler.EngineLoad;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.scrub.Scrubber;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.DamagedTables;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveBlobFiles;
import io.silkkv.engine.version.ObsoleteFiles;
import io.silkkv.engine.version.ReadStatistics;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionRecovery;
import io.silkkv.engine.version.VersionSet;
import io.silkkv.engine.write.EngineWriter;
import io.silkkv.engine.write.Flusher;
import io.silkkv.engine.write.RangeTombstoneBudget;
import io.silkkv.engine.write.WriteStallCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The LSM tree of one replica. This class only wires the parts together; the packages below do the
 * work. {@link EngineWriter}, {@link Flusher} and {@link VersionSet} state the invariants, and the
 * module's README shows the data flow, the threads and the lock order.
 */
public final class LsmEngine implements StorageEngine {
  private static final Logger LOG = LoggerFactory.getLogger(LsmEngine.class);

  private final String name;
  private final Supplier<EngineOptions> options;
  private final boolean keyVersions;
  private final EngineResources resources;
  private final RandomGenerator random;
  private final ObsoleteFiles obsoleteFiles;
  private final TableStore store;
  private final VersionSet versions;
  private final PublishedState state;
  private final ReadStatistics sources = new ReadStatistics();
  private final FlushQueue flushQueue = new FlushQueue();
  private final EngineIo io;
  private final Flusher flushes;
  private final BackgroundJobs.Slot deletions;
  private final CompactionScheduler compactions;
  private final ListenerNotifier notifier;
  private final DamagedTables damaged;
  private final Scrubber scrubber;
  private final PeriodicJobs periodicJobs;
  private final CachePreloader preloader;
  private final Runnable onTick;
  private final EngineWriter writer;
  private final RangeTombstoneBudget.Account rangeMemory;
  private final WriteStallCheck stallCheck;
  private final WriteController.Account rate;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** The first failure; the engine takes no writes after it. */
  private final AtomicReference<@Nullable EngineException> failure = new AtomicReference<>();

  /** Builds the parts. No other thread may learn of them before {@link #start}. */
  private LsmEngine(
      Path directory,
      Supplier<EngineOptions> options,
      EngineResources resources,
      EngineListener listener) {
    this.name = "the engine in " + directory;
    this.options = options;
    this.keyVersions = options.get().get(EngineOption.KEY_VERSIONS);
    this.resources = resources;
    this.random = resources.newRandom();
    BackgroundJobs jobs = resources.jobs();
    this.notifier = new ListenerNotifier(listener, jobs);
    this.deletions = jobs.slot(JobPool.CLEANUP, this::deleteObsolete);
    this.damaged = new DamagedTables(this::foundDamage);
    this.obsoleteFiles =
        new ObsoleteFiles(
            resources.files(),
            directory,
            resources.nanoTime(),
            () -> options.get().get(EngineOption.DELETE_BYTES_PER_SECOND),
            deletions::request);
    this.store =
        new TableStore(
            resources.files(),
            directory,
            tier -> options.get().layout(tier),
            resources.cache(),
            obsoleteFiles,
            resources.tableMemory());
    this.versions =
        VersionRecovery.open(
            resources.files(),
            directory,
            store,
            obsoleteFiles,
            () -> options.get().get(EngineOption.MANIFEST_ROLL_BYTES));
    checkVersions();
    MemTable first = newMemTable();
    this.state =
        new PublishedState(
            name, first, versions.durable().version(), flushed(), keyVersions, sources);
    this.rangeMemory = resources.ranges().account(state::rangeBytes, this::isPurging);
    this.writer = newWriter(first);
    this.io = resources.newEngineIo(this::load);
    this.compactions =
        new CompactionScheduler(
            store, versions, damaged, options::get, jobs, resources.clocks(), newCallbacks());
    this.stallCheck =
        new WriteStallCheck(
            options, resources.budget(), flushQueue, compactions, resources.nanoTime());
    this.flushes = newFlusher(listener);
    this.rate = compactions.account(resources.writeRates(), this::memtables);
    this.scrubber = newScrubber();
    var context = new JobContext(jobs, resources.clocks(), io, this::isStopped);
    this.periodicJobs = newPeriodicJobs(context);
    this.preloader = new CachePreloader(context, resources.cache(), versions, state, damaged);
    this.onTick = periodicJobs::tick;
  }

  /**
   * Opens the engine of a directory, or makes a new one when it is missing or empty. What is not
   * part of the durable state is removed.
   *
   * @throws io.silkkv.engine.api.CorruptionException when a file is damaged or missing
   * @throws io.silkkv.engine.api.UnsupportedFormatException when another release wrote a file in a
   *     format that this one does not read
   * @throws VersionsLostException when it should keep versions of keys that are lost already
   * @throws EngineIoException when the file system fails
   */
  public static StorageEngine open(
      Path directory, EngineOptions options, EngineResources resources, EngineListener listener) {
    return open(directory, () -> options, resources, listener);
  }

  /**
   * {@link #open(Path, EngineOptions, EngineResources, EngineListener)} with options that may
   * change while the engine is open, as far as {@link EngineOption#isLive} says so.
   *
   * @param options as of now, such as {@link io.silkkv.engine.options.EngineSettings#now}
   */
  public static StorageEngine open(
      Path directory,
      Supplier<EngineOptions> options,
      EngineResources resources,
      EngineListener listener) {
    LsmEngine engine = new LsmEngine(directory, options, resources, listener);
    engine.start();
    return engine;
  }

  /** Shows the finished engine to the threads that the node's engines share. */
  private void start() {
    writer.memory().open();
    io.open();
    rangeMemory.open();
    rate.open();
    compactions.requestIfDue();
    purgeIfAsked();
    preloader.requestIfDue();
    resources.ticker().add(onTick);
  }

  /** Sequences start at 1: only a value that has lost its own has 0. */
  private void checkVersions() {
    boolean lost =
        versions.durable().version().levels().byLevel().stream()
            .anyMatch(level -> level.stream().anyMatch(table -> table.smallestSequence() == 0));
    if (keyVersions && lost) {
      versions.close();
      obsoleteFiles.close();
      throw new VersionsLostException(name);
    }
  }

  private EngineWriter newWriter(MemTable first) {
    return new EngineWriter(
        first,
        this::newMemTable,
        state,
        flushQueue,
        resources.budget(),
        rangeMemory,
        notifier::flushWanted);
  }

  private Flusher newFlusher(EngineListener listener) {
    return new Flusher(
        flushQueue,
        new FlushJob(
            store, versions, resources.diskSpace(), resources.wallClock(), this::isStopped),
        state,
        resources.jobs(),
        resources.budget(),
        io,
        new Flusher.Engine(this::isStopped, this::fail, listener::flushing, this::flushed));
  }

  private CompactionScheduler.Callbacks newCallbacks() {
    return new CompactionScheduler.Callbacks(
        state::liveSequences,
        this::installCompacted,
        this::mustNotCompact,
        this::fail,
        rangeMemory::isAsked,
        io,
        resources.diskSpace());
  }

  private Scrubber newScrubber() {
    return new Scrubber(
        versions,
        damaged,
        () -> TimeUnit.SECONDS.toNanos(options.get().get(EngineOption.SCRUB_PERIOD_SECONDS)),
        random.nextLong(versions.nextFileNumber() + 1),
        resources.nanoTime().getAsLong(),
        this::isStopped);
  }

  private PeriodicJobs newPeriodicJobs(JobContext context) {
    var deletes =
        new Reclaimer.Engine(
            writer::active, compactions::idleSeconds, writer.memory()::ask, compactions::reclaim);
    return new PeriodicJobs(
        name,
        context,
        resources.diskSpace(),
        scrubber,
        new Reclaimer(versions, resources.nanoTime(), deletes),
        obsoleteFiles,
        new PeriodicJobs.Engine(
            this::fail, this::report, compactions::requestIfDue, this::flushOld));
  }

  private void flushOld() {
    long age = options.get().get(EngineOption.FLUSH_AGE_SECONDS);
    if (age > 0) {
      writer.memory().askIfOlder(TimeUnit.SECONDS.toNanos(age));
    }
  }

  private void report() {
    stallCheck.recheck();
    compactions.report(writer.writtenBytes(), resources.ticker().writes(), resources.spaceBudget());
    store.findLoss(versions.durable().version(), damaged);
    resumeAfterShortage();
    purgeIfAsked();
  }

  private void purgeIfAsked() {
    if (!rangeMemory.isAsked()) {
      return;
    }
    // Not for a few: a flush every second would fill level 0 while the tables are purged.
    if (writer.active().rangeBytes() > versions.durable().version().rangeBytes()) {
      writer.memory().ask();
    }
    io.changed();
    compactions.request();
  }

  private boolean isPurging() {
    return compactions.isPurging();
  }

  private void resumeAfterShortage() {
    flushes.requestIfWaitingForSpace();
    compactions.requestIfWaitingForSpace();
  }

  private MemTable newMemTable() {
    return new MemTable(resources.slabs(), options.get().get(EngineOption.MEMTABLE_BYTES), random);
  }

  @Override
  public void write(WriteBatch batch, LogPosition position) {
    checkWritable();
    checkFollows(batch.count(), position);
    try {
      writer.write(batch, position);
    } catch (RuntimeException | Error e) {
      // Half of the batch may be in the memtable: it must never become visible or durable.
      fail(e);
      throw e;
    }
  }

  @Override
  public void ingest(WriteBatch before, Path table, LogPosition position, byte[] attachment) {
    checkWritable();
    checkFollows(before.count() + 1, position);
    long now = resources.wallClock().instant().getEpochSecond();
    TableFile staged = store.openStaged(table, versions.newFileNumber(), position.sequence(), now);
    try {
      writer.ingest(before, staged, position, attachment);
    } catch (RuntimeException | Error e) {
      fail(e);
      throw e;
    }
    io.changed();
    flushes.request();
  }

  @Override
  public @Nullable UnflushedChanges changesSince(LogPosition flushed, Slice start, Slice end) {
    // In this order: a flush moves the durable position before it leaves the queue.
    return !isStopped() && flushQueue.newest() == null && flushed().equals(flushed)
        ? new MemTableRange(writer.active(), start, end)
        : null;
  }

  @Override
  public void absorb(List<UnflushedChanges> changes, LogPosition position) {
    checkWritable();
    checkFollows(0, position);
    if (state.applied().isAfter(LogPosition.NONE)) {
      throw new IllegalArgumentException(name + " has been written to: " + state.applied());
    }
    try {
      writer.absorb(changes.stream().map(MemTableRange.class::cast).toList(), position);
    } catch (RuntimeException | Error e) {
      fail(e);
      throw e;
    }
  }

  @Override
  public boolean acceptsIngest() {
    // Each ingest closes a memtable: they must not fill the flush queue and stall writes.
    return acceptsWrites()
        && !rate.rate().isLimited()
        && state.waitingTables() == 0
        && flushQueue.waitingMemtables()
            < Math.max(1, options.get().get(EngineOption.MAX_WAITING_MEMTABLES) - 1)
        && compactions.pressingRuns() <= options.get().l0CompactionTrigger();
  }

  private void checkFollows(int edits, LogPosition position) {
    LogPosition last = state.applied();
    if (!position.isAfter(last)
        || position.term() < last.term()
        || position.sequence() - edits < last.sequence()) {
      throw new IllegalArgumentException(
          position + " with " + edits + " edits does not follow " + last + " in " + name);
    }
  }

  @Override
  public boolean wantsRotation() {
    int max = options.get().get(EngineOption.MAX_WAITING_MEMTABLES);
    // The last place stops writes, and the rate foresees only a full memtable there.
    int places = writer.isFull() ? max : Math.max(1, max - 1);
    return !isStopped() && flushQueue.waitingMemtables() < places && writer.wantsRotation();
  }

  @Override
  public CompletableFuture<LogPosition> rotate(byte[] attachment) {
    checkWritable();
    // A rotation that the engine has not asked for has somebody waiting for it.
    boolean awaited = !writer.wantsRotation();
    CompletableFuture<LogPosition> done =
        writer.rotate(attachment, () -> versions.durable().flushed());
    if (!done.isDone()) {
      io.changed();
      if (awaited) {
        flushes.expedite(done);
      }
      flushes.request();
    }
    return done;
  }

  @Override
  public void flushAfter(CompletableFuture<?> condition) {
    flushes.waitFor(condition);
  }

  @Override
  public boolean acceptsWrites() {
    return !stallCheck.isStalled() && !isStopped();
  }

  @Override
  public long writeRate() {
    return rate.rate().bytesPerSecond();
  }

  @Override
  public boolean acceptsRangeDeletes() {
    return rangeMemory.accepts();
  }

  @Override
  public boolean keepsVersions() {
    return keyVersions;
  }

  @Override
  public @Nullable VersionedValue get(Slice key) {
    return state.get(key);
  }

  @Override
  public @Nullable VersionedValue stored(Slice key) {
    return state.stored(key);
  }

  @Override
  public @Nullable KeyMetadata metadata(Slice key) {
    return state.metadata(key);
  }

  @Override
  public boolean unchangedSince(Slice key, long sequence) {
    // In this order: a flush moves the durable position before its memtable leaves the state.
    return !state.hasUnflushedChange(key, sequence) && flushed().sequence() <= sequence;
  }

  @Override
  public @Nullable Slice firstNewer(Slice start, Slice end, long sequence, long clock) {
    writer.expectSearches();
    return state.firstNewer(start, end, sequence, clock);
  }

  @Override
  public void startClock(long millis) {
    state.publish(state.applied(), millis);
  }

  @Override
  public List<@Nullable VersionedValue> getAll(List<Slice> keys, IntConsumer loaded) {
    return state.getAll(keys, loaded);
  }

  @Override
  public Probe probe(Slice key) {
    return state.probe(key);
  }

  @Override
  public void warm(List<Slice> keys) {
    preloader.expect(keys);
  }

  @Override
  public ReadView view() {
    return view(IoClass.CLIENT_READ);
  }

  @Override
  public ReadView view(IoClass why) {
    return state.view(why);
  }

  @Override
  public LogPosition applied() {
    return state.applied();
  }

  @Override
  public LogPosition flushed() {
    return versions.durable().flushed().position();
  }

  @Override
  public byte[] attachment() {
    return versions.durable().flushed().attachment().toByteArray();
  }

  @Override
  public CompletableFuture<Void> trim(Slice start, Slice end) {
    return compactions.trim(start, end);
  }

  @Override
  public LogPosition checkpoint(Path target) {
    if (closed.get()) {
      throw new EngineClosedException(name);
    }
    return new CheckpointWriter(resources.files()).write(versions, target);
  }

  @Override
  public PinnedTables pinTables() {
    return PinnedVersion.of(resources.files(), store.directory(), versions);
  }

  @Override
  public long bytesIn(Slice start, Slice end) {
    return state.bytesIn(start, end);
  }

  @Override
  public List<Slice> keysBySize(Slice start, Slice end, int count) {
    return state.keysBySize(start, end, count);
  }

  @Override
  public RangeEstimate estimate(Slice start, Slice end, int cuts) {
    return state.estimate(start, end, cuts);
  }

  @Override
  public EngineStats stats() {
    Levels levels = versions.durable().version().levels();
    LevelTargets targets = LevelTargets.of(levels, options.get());
    List<EngineStats.Written> written = compactions.written();
    LiveBlobFiles blobs = LiveBlobFiles.of(levels);
    return new EngineStats(
        LevelStatistics.of(levels, targets, blobs, written::get),
        writer.active().heldBytes() + flushQueue.waitingBytes(),
        flushQueue.waitingMemtables(),
        flushes.count(),
        flushes.bytes(),
        state.openViews(),
        obsoleteFiles.bytes(),
        targets.baseLevel(),
        compactions.debtBytes(levels),
        CompactionDebt.idleBytes(levels),
        damaged.count(),
        scrubber.scrubbedBytes(),
        stallCheck.stalls(),
        sources.statistics(),
        LevelStatistics.of(blobs),
        rate.rate());
  }

  private void flushed(LogPosition position) {
    rangeMemory.treeChanged();
    io.changed();
    notifier.flushed(position);
    preloader.requestIfDue();
    if (wantsRotation()) {
      // It filled up while the flush queue was full, and no further write may come.
      notifier.flushWanted();
    }
    stallCheck.recheck();
    compactions.flushed(writer.writtenBytes());
  }

  private void installCompacted(Version next) {
    state.install(next, null, null);
    rangeMemory.treeChanged();
    io.changed();
    stallCheck.recheck();
  }

  /** For the I/O scheduler; takes no lock. */
  private EngineLoad load() {
    Levels levels = versions.durable().version().levels();
    EngineOptions now = options.get();
    return new EngineLoad(
        writer.writtenBytes(),
        flushQueue.waitingBytes(),
        Math.max(0, now.get(EngineOption.MEMTABLE_BYTES) - writer.active().sizeBytes()),
        compactions.l0Fill(),
        compactions.debtBytes(levels),
        compactions.isTrimming() || isPurging(),
        levels.tables(0).isEmpty() ? 1 : levels.tables(0).get(0).storedPerRawByte());
  }

  /** For the write rate; takes no lock. */
  private WriteController.Memtables memtables() {
    return new WriteController.Memtables(
        writer.putBytes(),
        writer.writtenBytes(),
        writer.active().sizeBytes(),
        flushQueue.waitingBytes(),
        flushQueue.waitingMemtables(),
        flushes.count());
  }

  private void foundDamage(CorruptionException cause) {
    LOG.error("{} has a damaged SST file, which it leaves alone", name, cause);
    notifier.damaged(cause);
  }

  private void deleteObsolete() {
    if (failure.get() == null) {
      // Else what is on disk is doubtful: the next start finds out which files are needed.
      periodicJobs.deleteObsolete();
      compactions.requestIfWaitingForSpace();
    }
  }

  private boolean isStopped() {
    return closed.get() || failure.get() != null;
  }

  /**
   * Level 0 is ordered by sequences. So until what a merged engine {@linkplain #absorb absorbs} is
   * flushed, no table may mix the unrelated sequences of its parts.
   */
  private boolean mustNotCompact() {
    return isStopped() || !flushed().isAfter(LogPosition.NONE);
  }

  private void checkWritable() {
    EngineException cause = failure.get();
    if (cause != null) {
      throw cause;
    }
    if (closed.get()) {
      throw new EngineClosedException(name);
    }
  }

  /** Makes the engine read-only and tells the owner, once. Called without locks. */
  private void fail(Throwable cause) {
    EngineException first =
        cause instanceof EngineException engineException
            ? engineException
            : new EngineIoException("go on with " + name, new IOException(cause));
    if (closed.get() || !failure.compareAndSet(null, first)) {
      return;
    }
    versions.refuse(first);
    io.wakeStopped();
    LOG.error("{} takes no more writes", name, first);
    flushQueue.fail(first);
    notifier.failed(first);
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    resources.ticker().remove(onTick);
    writer.memory().close();
    rangeMemory.close();
    rate.close();
    notifier.close();
    flushQueue.fail(new EngineClosedException(name));
    io.wakeStopped();
    flushes.close();
    compactions.close();
    periodicJobs.close();
    preloader.close();
    io.close();
    deletions.close();
    state.close();
    try {
      versions.close();
    } finally {
      obsoleteFiles.close();
    }
  }
}

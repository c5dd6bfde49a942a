package io.silkkv.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.compaction.EngineClocks;
import io.silkkv.engine.compaction.SpaceBudget;
import io.silkkv.engine.compaction.WriteController;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.maintenance.Ticker;
import io.silkkv.engine.memtable.SlabPool;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.CpuClock;
import io.silkkv.engine.scheduler.EngineIo;
import io.silkkv.engine.scheduler.EngineLoad;
import io.silkkv.engine.scheduler.IoScheduler;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.volume.DiskSpace;
import io.silkkv.engine.volume.VolumeSpace;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.engine.write.MemTableBudget;
import io.silkkv.engine.write.RangeTombstoneBudget;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What all engines of a node share: the volume and its I/O scheduler, memtable memory, the block
 * cache and the threads of background work. Close it after the engines. Thread-safe.
 */
public final class EngineResources implements AutoCloseable {
  /**
   * Least memtable budget of a node, in bytes. A write that has begun cannot be flushed and must
   * fit, with what others hold, into twice the budget; a write has up to 2 MiB and takes up to
   * twice that in a memtable.
   */
  public static final long MIN_MEMTABLE_BUDGET_BYTES = 8L << 20;

  /** A written memtable holds one or two slabs at least, and a node may have a thousand. */
  private static final int SLAB_BYTES = 32 << 10;

  /** The part of the heap that range tombstones may take. */
  private static final int RANGES_ONE_IN = 8;

  private final IoScheduler io;
  private final SlabPool slabs;
  private final BlockCache cache;
  private final BackgroundJobs jobs;
  private final MemTableBudget budget;
  private final RangeTombstoneBudget ranges =
      new RangeTombstoneBudget(Runtime.getRuntime().maxMemory() / RANGES_ONE_IN);
  private final DiskSpace diskSpace;
  private final SpaceBudget spaceBudget = new SpaceBudget();
  private final WriteController writeRates;
  private final EngineClocks clocks;
  private final LongSupplier nanoTime;
  private final Ticker ticker = new Ticker();

  /** Heap bytes that open tables hold; they add and take away their own. */
  private final AtomicLong tableMemory = new AtomicLong();

  /** Null with one volume. Set before the first engine opens. */
  private volatile @Nullable Volumes volumes;

  @GuardedBy("this")
  private final SplittableRandom seeds;

  /**
   * Use of what the engines share.
   *
   * @param memtableBytes memory in use by memtables
   * @param memtableBudgetBytes memory that they should not exceed; twice as much is the limit
   * @param memtableWaits how many times a write waited for memory
   * @param cacheBytes size of the cached blocks
   * @param cacheCapacityBytes size that the cache may have
   * @param cacheHits blocks found in the cache
   * @param cacheMisses blocks that had to be read
   * @param cacheMetaBytes part of {@code cacheBytes} that holds indexes and filters
   * @param cacheOutside blocks that were read past the cache, because it had no free slot for them
   * @param tableMemoryBytes heap that open tables take outside of the cache
   */
  public record Usage(
      long memtableBytes,
      long memtableBudgetBytes,
      long memtableWaits,
      long cacheBytes,
      long cacheCapacityBytes,
      long cacheHits,
      long cacheMisses,
      long cacheMetaBytes,
      long cacheOutside,
      long tableMemoryBytes) {}

  /**
   * What a node gives its engines.
   *
   * @param memtableBudgetBytes memory for the memtables of all engines; at least {@link
   *     #MIN_MEMTABLE_BUDGET_BYTES}
   * @param blockCacheBytes size of the block cache
   * @param ioPolicy who decides when internal work may use the volume
   */
  public record Options(long memtableBudgetBytes, long blockCacheBytes, IoPolicy ioPolicy) {
    /**
     * @throws IllegalArgumentException when the budget is too small
     */
    public Options {
      if (memtableBudgetBytes < MIN_MEMTABLE_BUDGET_BYTES) {
        throw new IllegalArgumentException(
            "memtableBudgetBytes "
                + memtableBudgetBytes
                + " must be at least "
                + MIN_MEMTABLE_BUDGET_BYTES
                + ", or a large write could wait for memory that only it holds");
      }
    }
  }

  /**
   * Takes its parts as they are; they are closed with it.
   *
   * @param nanoTime a clock that never goes back, in nanoseconds
   * @param wallClock tells how old files are
   * @param seed start of all chance in the engines
   */
  public EngineResources(
      IoScheduler io,
      SlabPool slabs,
      BlockCache cache,
      BackgroundJobs jobs,
      LongSupplier nanoTime,
      InstantSource wallClock,
      long seed) {
    this.io = io;
    this.slabs = slabs;
    this.cache = cache;
    this.jobs = jobs;
    this.clocks = new EngineClocks(wallClock, nanoTime, nanoTime.getAsLong());
    this.nanoTime = nanoTime;
    this.budget = new MemTableBudget(slabs, nanoTime);
    this.diskSpace = new DiskSpace(slabs::usedBytes);
    this.writeRates =
        new WriteController(slabs.budgetBytes(), slabs::usedBytes, spaceBudget, nanoTime);
    slabs.onShortage(budget::check);
    ticker.add(ranges::choose);
    ticker.add(() -> spaceBudget.allocate(diskSpace.available(), ticker.writes().isInIdlePeriod()));
    ticker.add(writeRates::update);
    ticker.add(() -> budget.follow(ticker.writes().isInIdlePeriod(), io.bursts()));
    io.watchMemory(() -> slabs.budgetBytes() - slabs.usedBytes());
    this.seeds = new SplittableRandom(seed);
  }

  /**
   * Resources of a node with one volume, with threads for each kind of background work.
   *
   * @param files the files of the volume
   * @param counters what {@code files} counts; the scheduler sees there what clients use
   * @param nanoTime a clock that never goes back, in nanoseconds
   * @param seed start of all chance in the engines
   */
  public static EngineResources create(
      FileSystem files, IoCounters counters, Options options, LongSupplier nanoTime, long seed) {
    EngineResources resources =
        new EngineResources(
            scheduler(files, counters, options.ioPolicy(), nanoTime, seed),
            new SlabPool(options.memtableBudgetBytes(), SLAB_BYTES),
            new BlockCache(options.blockCacheBytes()),
            BackgroundJobs.forProcessors(Runtime.getRuntime().availableProcessors()),
            nanoTime,
            InstantSource.system(),
            seed);
    resources.ticker.start();
    resources.cache.onShortage(
        resources.jobs.slot(JobPool.CLEANUP, resources.cache::grow)::request);
    // As long as flushes keep up, memtables take no more.
    long ahead = options.memtableBudgetBytes() / 2;
    resources.jobs.slot(JobPool.CLEANUP, () -> resources.slabs.fill(ahead)).request();
    return resources;
  }

  IoScheduler firstScheduler() {
    return io;
  }

  /** See {@link SeveralVolumes#start}. */
  void spreadOver(Volumes several) {
    volumes = several;
    ticker.add(several::sample);
  }

  static IoScheduler scheduler(
      FileSystem files, IoCounters counters, IoPolicy policy, LongSupplier nanoTime, long seed) {
    String name = policy.toString();
    RandomGenerator random = new SplittableRandom(seed);
    if (policy instanceof IoPolicy.Fixed fixed) {
      return IoScheduler.fixed(name, fixed.bytesPerSecond(), files, nanoTime, random);
    }
    if (policy instanceof IoPolicy.AutoTuned tuned) {
      return IoScheduler.autoTuned(name, tuned.maxBytesPerSecond(), files, nanoTime, random);
    }
    if (policy instanceof IoPolicy.Silk silk) {
      int processors = Runtime.getRuntime().availableProcessors();
      return IoScheduler.silk(
          name,
          silk.settings(),
          files,
          counters,
          CpuClock.system().withinCgroup(nanoTime),
          processors,
          nanoTime);
    }
    return IoScheduler.unlimited(name, files);
  }

  /**
   * Resources without an I/O policy.
   *
   * @throws IllegalArgumentException when the memtable budget is too small
   */
  public static EngineResources create(
      FileSystem files,
      long memtableBudgetBytes,
      long blockCacheBytes,
      LongSupplier nanoTime,
      long seed) {
    return create(
        files,
        new IoCounters(),
        new Options(memtableBudgetBytes, blockCacheBytes, IoPolicy.none()),
        nanoTime,
        seed);
  }

  public FileSystem files() {
    Volumes several = volumes;
    return several == null ? io.files() : several.files();
  }

  /**
   * Tells the I/O scheduler of bytes that do not pass {@link #files}, but compete with internal
   * work all the same.
   *
   * @param logged total written to logs on this volume
   * @param replicated total sent to followers
   */
  public void countTraffic(LongSupplier logged, LongSupplier replicated) {
    io.countTraffic(logged, replicated);
  }

  /**
   * Tells the I/O scheduler what an fsync costs this volume, and where those of its logs are
   * counted.
   *
   * @param logSyncs their total
   * @param logExtensions how many of them made a file longer
   */
  public void countSyncs(SyncCost cost, LongSupplier logSyncs, LongSupplier logExtensions) {
    io.countSyncs(cost, logSyncs, logExtensions);
  }

  /** Tells where those of the logged bytes are counted that only preallocate the logs' files. */
  public void countZeros(LongSupplier total) {
    io.countZeros(total);
  }

  /**
   * Tells the I/O scheduler that the IOPS of all volumes were only measured, so that it corrects
   * them by what the volumes carry. Without effect if the policy has a budget, or does not learn.
   */
  public void correctIops() {
    io.correctIops();
  }

  /** How the volume's requests are shared now. */
  public IopsStatistics iops() {
    return io.iops();
  }

  /**
   * Tells the I/O scheduler the total of the calls that background work leaves CPU for; they may
   * need no I/O.
   */
  public void countCalls(LongSupplier calls) {
    io.countCalls(calls);
  }

  /**
   * Tells the I/O scheduler what the volume can do, as was measured. Holds soon, and takes the
   * place of what the policy says; policies without a budget take no notice.
   */
  public void calibrate(DeviceBudget budget) {
    io.calibrate(budget);
  }

  /**
   * From now on flushes wait for nobody: to be called when the node stops, before the last flushes.
   */
  public void freeFlushes() {
    io.freeFlushes();
  }

  /**
   * Tells the I/O scheduler that a log on this volume was fsynced, so clients are active. Never
   * waits.
   *
   * @param nanos how long that took
   */
  public void logSynced(long nanos) {
    io.logSynced(nanos);
  }

  /** What compactions have to read and write until none is due. */
  public long dueBytes() {
    return io.dueBytes();
  }

  /**
   * Keeps replicas from flushing at the same log entry. They all start with empty memtables, also
   * after a flush that their owners asked for; the first one is then closed early, on each node at
   * another size.
   *
   * @param share of the usual size; above 0, at most 1
   */
  public void staggerFlushes(double share) {
    if (!(share > 0 && share <= 1)) {
      throw new IllegalArgumentException("share " + share + " must be above 0 and at most 1");
    }
    budget.staggerFlushes(share);
  }

  /**
   * From now on flushes and compactions write only what fits, and wait for free space instead of
   * failing.
   *
   * @param space of all volumes that take tables, as of the call; asked by background threads
   */
  public void keepWithin(Supplier<VolumeSpace> space) {
    diskSpace.watch(space);
  }

  /** Derives the budget of range tombstones from this heap, not from that of the whole JVM. */
  public void sizeForHeap(long heapBytes) {
    ranges.limit(heapBytes / RANGES_ONE_IN);
  }

  /** The heap that the range tombstones of all memtables and SST files take. */
  public long rangeTombstoneBytes() {
    return ranges.usedBytes();
  }

  /** At so many {@link #rangeTombstoneBytes}, new range deletes are refused. */
  public long rangeTombstoneBudgetBytes() {
    return ranges.budgetBytes();
  }

  /** Memory of all memtables: the disk needs about as much free space for their flushes. */
  public long unflushedBytes() {
    return slabs.usedBytes();
  }

  /** What the I/O scheduler does now. */
  public IoStatistics io() {
    return io.statistics();
  }

  /** A clock of the CPU time that this process has used, in nanoseconds; below 0 when unknown. */
  public static LongSupplier processCpuClock() {
    return CpuClock.system().process();
  }

  /** A clock of the idle time of this machine's CPUs, in nanoseconds; below 0 when unknown. */
  public static LongSupplier idleCpuClock() {
    return CpuClock.system().idle();
  }

  /** The CPUs that quota and affinity allow this process, read at each call; 0 when unknown. */
  public static DoubleSupplier cpuLimit() {
    return CpuClock.currentLimit();
  }

  /** Statistics of this moment. */
  public Usage usage() {
    return new Usage(
        slabs.usedBytes(),
        slabs.budgetBytes(),
        slabs.waits(),
        cache.sizeBytes(),
        cache.capacityBytes(),
        cache.hits(),
        cache.misses(),
        cache.metaBytes(),
        cache.outside(),
        tableMemory.get());
  }

  /**
   * Cached blocks that readers hold now; one that stays for ever is held by a cursor that nobody
   * closed. Scans all blocks.
   */
  public int cacheBlocksInUse() {
    return cache.blocksInUse();
  }

  EngineIo newEngineIo(Supplier<EngineLoad> load) {
    return io.forEngine(load);
  }

  SpaceBudget spaceBudget() {
    return spaceBudget;
  }

  WriteController writeRates() {
    return writeRates;
  }

  DiskSpace diskSpace() {
    return diskSpace;
  }

  SlabPool slabs() {
    return slabs;
  }

  BlockCache cache() {
    return cache;
  }

  BackgroundJobs jobs() {
    return jobs;
  }

  AtomicLong tableMemory() {
    return tableMemory;
  }

  Ticker ticker() {
    return ticker;
  }

  LongSupplier nanoTime() {
    return nanoTime;
  }

  InstantSource wallClock() {
    return clocks.wall();
  }

  EngineClocks clocks() {
    return clocks;
  }

  MemTableBudget budget() {
    return budget;
  }

  RangeTombstoneBudget ranges() {
    return ranges;
  }

  synchronized RandomGenerator newRandom() {
    return seeds.split();
  }

  /** Ends the threads and fails writes that wait for memory. Idempotent. */
  @Override
  public void close() {
    ticker.close();
    // First: jobs that wait for the volume could not end.
    io.close();
    Volumes several = volumes;
    if (several != null) {
      several.close();
    }
    jobs.close();
    slabs.close();
  }
}

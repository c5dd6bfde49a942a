package io.silkkv.engine.compaction;

import io.silkkv.engine.api.EngineStats.Backlog;
import io.silkkv.engine.api.EngineStats.WriteRate;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.compaction.ModelTree.Cell;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.EngineLoad;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.scheduler.VirtualVolume;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.volume.DiskSpace;
import io.silkkv.engine.volume.VolumeSpace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A node under the real compaction policy, space budget, write rates and I/O scheduler, in virtual
 * time: shards that share memtable memory, a volume and two threads for each pool. It leaves out
 * compression, IOPS, reads and the estimates of garbage.
 */
final class NodeModel {
  private static final long SECOND = 1_000_000_000;
  private static final int SAMPLES_PER_SECOND = 10;
  private static final int THREADS = 2;
  private static final int WRITE_BYTES = 1 << 10;
  private static final List<JobPool> POOLS = List.of(JobPool.L0, JobPool.BACKLOG, JobPool.DEEP);

  /**
   * @param keysPerShard see {@link Cell}
   * @param memoryBytes for all memtables
   */
  record Setup(
      EngineOptions options,
      ModelLoad.Keys keys,
      int shards,
      long shardBytes,
      int keysPerShard,
      long memoryBytes,
      long volumeBytesPerSecond) {}

  /** What happened since the last {@link #takeResult}. */
  static final class Result {
    /** Of all files, in multiples of the live data; a sample each second. */
    final DoubleSummaryStatistics space = new DoubleSummaryStatistics();

    /** The tables on level 0 of each shard; a sample each second. */
    final IntSummaryStatistics runs = new IntSummaryStatistics();

    long putBytes;
    long deletedBytes;

    /** What flushes and compactions read and wrote. */
    long movedBytes;

    /** How long a write has waited at most, in seconds. */
    double longestWait;

    /** For how long a shard with waiting writes has taken none at most, in seconds. */
    double longestGap;

    /** For how long writes have hit the hard stop, of all shards together. */
    double secondsStopped;

    /** For how long a rate has held writes back, of all shards together. */
    final Map<Backlog, Double> secondsSlowed = new EnumMap<>(Backlog.class);

    /** The bytes put in each second. */
    final List<Long> goodput = new ArrayList<>();

    /** How often a write found the disk full. */
    long refusedForSpace;

    long leastFreeBytes = Long.MAX_VALUE;

    /** Per byte put. */
    double moved() {
      return (double) movedBytes / putBytes;
    }

    /** The bytes put per second, of each ten seconds. */
    DoubleSummaryStatistics windows() {
      return IntStream.range(0, goodput.size() / 10)
          .mapToDouble(i -> goodput.stream().skip(10L * i).limit(10).mapToLong(b -> b).sum() / 10.0)
          .summaryStatistics();
    }
  }

  private final Setup setup;
  private final EngineOptions options;
  private final RandomGenerator random;
  private final VirtualVolume volume;
  private final SpaceBudget budget = new SpaceBudget();
  private final NodeWriteLoad writes = new NodeWriteLoad();
  private final DiskSpace diskSpace;
  private final WriteController rates;
  private final List<Shard> shards = new ArrayList<>();
  private final Map<JobPool, Set<Shard>> queues = new EnumMap<>(JobPool.class);
  private final List<Work> running = new ArrayList<>();
  private final Set<Shard> toFlush = new LinkedHashSet<>();
  private final List<Shard> flushing = new ArrayList<>();
  private Result result = new Result();
  private long memoryUsed;
  private long diskBytes = Long.MAX_VALUE / 4;
  private long reserveBytes;
  private long storedBytes;

  /** The part of the writes that goes to the first shard. All shards share the rest. */
  private double hotShare;

  private record Work(
      Shard shard,
      CompactionPicker.Start start,
      ModelTree.Merged merged,
      VirtualVolume.Transfer bytes) {
    JobPool pool() {
      return start.candidate().pool();
    }

    double progress() {
      return bytes.isDone()
          ? 1
          : (double) bytes.movedBytes() / Math.max(1, merged.readBytes() + merged.writtenBytes());
    }

    /** The outputs that are complete, of a job that is not. */
    List<TableMetadata> finished() {
      double left = progress() * merged.writtenBytes();
      int count = 0;
      while (count < merged.outputs().size() - 1
          && left >= merged.outputs().get(count).writtenBytes()) {
        left -= (double) merged.outputs().get(count++).writtenBytes();
      }
      return merged.outputs().subList(0, count);
    }
  }

  NodeModel(Setup setup, RandomGenerator random) {
    this.setup = setup;
    this.options = setup.options;
    this.random = random;
    this.volume = new VirtualVolume(setup.volumeBytesPerSecond);
    this.diskSpace = new DiskSpace(() -> memoryUsed);
    this.rates = new WriteController(setup.memoryBytes, () -> memoryUsed, budget, volume::now);
    diskSpace.watch(() -> new VolumeSpace(diskBytes, freeBytes(), reserveBytes, false));
    POOLS.forEach(pool -> queues.put(pool, new LinkedHashSet<>()));
    for (int i = 0; i < setup.shards; i++) {
      shards.add(new Shard(i));
    }
  }

  /** Something else takes all of the disk but so many bytes. */
  void leaveFree(long bytes, long reserve) {
    diskBytes += bytes - freeBytes();
    reserveBytes = reserve;
  }

  /** The disk space that jobs keep from each other. */
  long leasedBytes() {
    return freeBytes() - memoryUsed - reserveBytes / 2 - diskSpace.available().toFinish();
  }

  void heatOneShard(double share) {
    hotShare = share;
  }

  private long freeBytes() {
    double open =
        running.stream().mapToDouble(work -> work.progress() * work.merged.writtenBytes()).sum();
    return diskBytes - storedBytes - (long) open;
  }

  /** The size of all files, in multiples of the live data that has been flushed. */
  double space() {
    return (double) storedBytes / shards.stream().mapToLong(shard -> shard.liveBytes).sum();
  }

  Result takeResult() {
    Result taken = result;
    result = new Result();
    return taken;
  }

  /** Clients put so many bytes each second. What has to wait is written later. */
  void run(long seconds, double bytesPerSecond) {
    for (long second = 0; second < seconds; second++) {
      boolean busy =
          !running.isEmpty() || !flushing.isEmpty() || bytesPerSecond > setup.memoryBytes / 100.0;
      int looks = busy ? SAMPLES_PER_SECOND : 1;
      long before = result.putBytes;
      for (int update = 0; update < looks; update++) {
        write(bytesPerSecond, 1.0 / looks);
        work(volume.now() + SECOND / looks);
      }
      result.goodput.add(result.putBytes - before);
      tick();
    }
  }

  /** As {@link #run}, but what has waited for half a second is refused. */
  void offer(long seconds, double bytesPerSecond) {
    for (long second = 0; second < seconds; second++) {
      run(1, bytesPerSecond);
      for (Shard shard : shards) {
        shard.wantedBytes = Math.min(shard.wantedBytes, shard.share() * bytesPerSecond / 2);
      }
    }
  }

  /** Nothing is written for so long. Only the seconds in which the node has work are played. */
  void rest(long seconds) {
    shards.forEach(shard -> shard.wantedBytes = 0);
    volume.runUntil(volume.now() + seconds * SECOND);
    for (int idle = 0; idle < 12; idle = running.isEmpty() && flushing.isEmpty() ? idle + 1 : 0) {
      run(1, 0);
    }
  }

  private void write(double bytesPerSecond, double seconds) {
    boolean full = reserveBytes > 0 && freeBytes() - memoryUsed <= reserveBytes;
    result.refusedForSpace += full ? 1 : 0;
    double[] admitted = new double[shards.size()];
    for (Shard shard : shards) {
      shard.wantedBytes += shard.share() * bytesPerSecond * seconds;
      admitted[shard.number] = full ? 0 : shard.admit(seconds);
    }
    // The log takes at most half of the volume, and so slows clients down.
    double most = setup.volumeBytesPerSecond / 2.0 * seconds;
    double part = Math.min(1, most / Math.max(1, Arrays.stream(admitted).sum()));
    for (Shard shard : shards) {
      long bytes = (long) (part * admitted[shard.number]);
      shard.write(bytes);
      shard.noteGap(bytes, seconds);
      volume.log(bytes);
    }
    if (bytesPerSecond > 0) {
      double waiting = shards.stream().mapToLong(shard -> (long) shard.wantedBytes).sum();
      result.longestWait = Math.max(result.longestWait, waiting / bytesPerSecond);
    }
  }

  private void work(long until) {
    freeMemory();
    volume.control(shards.stream().map(Shard::update).toList(), setup.memoryBytes - memoryUsed);
    do {
      startJobs();
      long before = volume.movedBytes();
      volume.runUntil(until);
      result.movedBytes += volume.movedBytes() - before;
      result.leastFreeBytes = Math.min(result.leastFreeBytes, freeBytes());
      flushing.stream().filter(shard -> shard.flush.isDone()).toList().forEach(Shard::endFlush);
      for (Work work : List.copyOf(running)) {
        boolean heldUp =
            work.pool() == JobPool.DEEP && work.bytes.nanosDelayed() >= RunningJob.STALL_NANOS;
        if (work.bytes.isDone() || (heldUp && !work.finished().isEmpty())) {
          end(work);
        }
      }
    } while (volume.now() < until);
    startJobs();
  }

  /** As {@code MemTableBudget} does, but by size alone. */
  private void freeMemory() {
    double limit = (writes.isInIdlePeriod() ? 0.25 : 0.8) * setup.memoryBytes;
    while (memoryUsed >= limit
        && shards.stream().mapToLong(shard -> shard.activeBytes).sum() >= limit) {
      Shard largest = Collections.max(shards, Comparator.comparingLong(shard -> shard.activeBytes));
      if (largest.waiting.size() >= options.get(EngineOption.MAX_WAITING_MEMTABLES) - 1) {
        return;
      }
      largest.rotate();
    }
  }

  private void startJobs() {
    for (Shard shard : List.copyOf(toFlush)) {
      if (flushing.size() < THREADS && !flushing.contains(shard)) {
        shard.beginFlush();
      }
    }
    for (JobPool pool : POOLS) {
      Set<Shard> queue = queues.get(pool);
      while (!queue.isEmpty()
          && running.stream().filter(work -> work.pool() == pool).count() < THREADS) {
        Shard shard =
            pool == JobPool.DEEP
                ? queue.iterator().next()
                : queue.stream()
                    .max(
                        Comparator.comparingInt(each ->
                            (int)
                                each.picker
                                    .compactionBacklog()
                                    .urgency(each.tree.levels(), options)))
                    .orElseThrow();
        queue.remove(shard);
        start(shard, shard.picker.next(pool, seconds()));
      }
    }
  }

  private void start(Shard shard, CompactionPicker.Step step) {
    running.stream()
        .filter(work -> step.conflicts().contains(work.start.candidate()))
        .toList()
        .forEach(this::end);
    CompactionPicker.Start start = step.start();
    if (start != null) {
      ModelTree.Merged merged = shard.tree.merge(start.candidate().job(), start.partial().end());
      IoClass why = start.candidate().isUrgent() ? IoClass.L0 : IoClass.DEEP;
      CompactionBacklog compactionBacklog = shard.picker.compactionBacklog();
      JobPool pool = start.candidate().pool();
      DoubleSupplier urgency =
          () ->
              CompactionBacklog.urgencyOfJob(
                  pool, compactionBacklog.urgency(shard.tree.levels(), options));
      var work =
          new Work(
              shard,
              start,
              merged,
              volume.begin(why, merged.readBytes() + merged.writtenBytes(), urgency));
      running.add(work);
      compactionBacklog.started(
          start.candidate(), () -> (long) (work.progress() * merged.readEntries()));
      queues.get(start.candidate().pool()).add(shard);
    }
  }

  private void end(Work work) {
    running.remove(work);
    work.bytes.end();
    Compaction job = work.start.candidate().job();
    Shard shard = work.shard;
    List<TableMetadata> outputs = work.bytes.isDone() ? work.merged.outputs() : work.finished();
    @Nullable Slice end = work.start.partial().end();
    if (!work.bytes.isDone() && !outputs.isEmpty()) {
      end = work.merged.outputs().get(outputs.size()).smallest();
    }
    storedBytes -= shard.tree.diskBytes();
    if (work.bytes.isDone() || !outputs.isEmpty()) {
      shard.tree.commit(job, outputs, end);
    }
    storedBytes += shard.tree.diskBytes();
    double written = outputs.stream().mapToLong(TableMetadata::writtenBytes).sum();
    boolean whole = work.bytes.isDone() && end == null && !shard.tree.isMove(job);
    shard.picker.finish(
        work.start, whole ? 1 : written / Math.max(1, job.bytes()), work.merged.origins());
    shard.request();
  }

  private long seconds() {
    return volume.now() / SECOND;
  }

  private void tick() {
    writes.tick();
    for (Shard shard : shards) {
      if (shard.picker.tick(shard.writtenBytes, writes, budget, seconds())
          || (seconds() + shard.number) % 10 == 0) {
        shard.request();
      }
      if (shard.activeBytes > 0
          && seconds() - shard.firstWrite >= options.get(EngineOption.FLUSH_AGE_SECONDS)) {
        shard.rotate();
      }
      result.runs.accept(shard.runs());
    }
    budget.allocate(diskSpace.available(), writes.isInIdlePeriod());
    rates.update();
    result.space.accept(space());
  }

  private record Memtable(Collection<Cell> cells, long bytes) {}

  private final class Shard {
    final int number;
    final ModelLoad load;
    final ModelTree tree;
    final ModelPicker picker;
    final WriteController.Account account;
    final Map<Integer, Long> live = new HashMap<>();
    final Deque<Memtable> waiting = new ArrayDeque<>();
    Map<Integer, Cell> active = new TreeMap<>();
    VirtualVolume.Transfer flush;
    long activeBytes;
    long waitingBytes;
    long writtenBytes;
    long liveBytes;
    long flushes;
    long firstWrite;

    /** What clients want to write, and have not written yet. */
    double wantedBytes;

    /** A key stands for many writes. The next one, and how many of its bytes are written. */
    Cell next;

    long ofNext;

    /** Since the last whole write, while others have waited. */
    double gapSeconds;

    long gapBytes;

    Shard(int number) {
      this.number = number;
      this.load = new ModelLoad(setup.keys, setup.keysPerShard, setup.shardBytes, random);
      this.tree = new ModelTree(options, load.data());
      this.picker = new ModelPicker(tree, options, diskSpace);
      this.account = picker.account(rates, this::memtables);
      account.open();
      this.next = load.next();
      load.data().forEach(this::noteLive);
      storedBytes += tree.diskBytes();
    }

    private void noteLive(Cell cell) {
      long bytes =
          cell.kind() == ModelTree.Kind.DELETE
              ? 0
              : cell.bytes() + (cell.kind() == ModelTree.Kind.LARGE ? cell.tableBytes() : 0);
      Long before = live.put(cell.key(), bytes);
      liveBytes += bytes - (before == null ? 0 : before);
    }

    int runs() {
      return tree.levels().tables(0).size();
    }

    private WriteController.Memtables memtables() {
      return new WriteController.Memtables(
          writtenBytes, writtenBytes, activeBytes, waitingBytes, waiting.size(), flushes);
    }

    double share() {
      return (1 - hotShare) / shards.size() + (number == 0 ? hotShare : 0);
    }

    /** The bytes that it takes in so many seconds. */
    double admit(double seconds) {
      boolean stopped =
          memoryUsed >= setup.memoryBytes
              || waiting.size() >= options.get(EngineOption.MAX_WAITING_MEMTABLES)
              || picker.compactionBacklog().runs(tree.levels())
                  >= options.get(EngineOption.L0_STOP_WRITES);
      result.secondsStopped += stopped ? seconds : 0;
      WriteRate rate = account.rate();
      double allowed = rate.bytesPerSecond() * seconds;
      if (allowed < wantedBytes) {
        result.secondsSlowed.merge(rate.limitedBy(), seconds, Double::sum);
      }
      return stopped ? 0 : Math.min(allowed, wantedBytes);
    }

    void noteGap(long bytes, double seconds) {
      gapSeconds += seconds;
      gapBytes += bytes;
      if (gapBytes >= WRITE_BYTES || wantedBytes < WRITE_BYTES) {
        gapSeconds = 0;
        gapBytes = 0;
      }
      result.longestGap = Math.max(result.longestGap, gapSeconds);
    }

    void write(long bytes) {
      wantedBytes -= (double) bytes;
      writtenBytes += bytes;
      memoryUsed += bytes;
      result.putBytes += bytes;
      for (long left = bytes, step; left > 0; left -= step) {
        step = Math.min(left, next.putBytes() - ofNext);
        firstWrite = activeBytes == 0 ? seconds() : firstWrite;
        activeBytes += step;
        ofNext += step;
        if (ofNext == next.putBytes()) {
          active.put(next.key(), next);
          result.deletedBytes += next.kind() == ModelTree.Kind.DELETE ? next.bytes() : 0;
          next = load.next();
          ofNext = 0;
          if (activeBytes >= options.get(EngineOption.MEMTABLE_BYTES)) {
            rotate();
          }
        }
      }
    }

    void rotate() {
      waiting.add(new Memtable(active.values(), activeBytes));
      waitingBytes += activeBytes;
      active = new TreeMap<>();
      activeBytes = 0;
      toFlush.add(this);
    }

    void beginFlush() {
      toFlush.remove(this);
      flushing.add(this);
      flush =
          volume.begin(
              IoClass.FLUSH,
              waiting.getFirst().cells.stream().mapToLong(Cell::putBytes).sum(),
              waiting::size);
    }

    void endFlush() {
      flushing.remove(this);
      flush.end();
      Memtable flushed = waiting.removeFirst();
      waitingBytes -= flushed.bytes;
      flushes++;
      memoryUsed -= flushed.bytes;
      storedBytes -= tree.diskBytes();
      tree.flush(flushed.cells);
      storedBytes += tree.diskBytes();
      flushed.cells.forEach(this::noteLive);
      picker.flushed(writtenBytes, seconds());
      if (!waiting.isEmpty()) {
        toFlush.add(this);
      }
      request();
    }

    void request() {
      queues.values().forEach(queue -> queue.add(this));
    }

    VirtualVolume.Engine update() {
      var state =
          new EngineLoad(
              writtenBytes,
              waitingBytes,
              Math.max(0, options.get(EngineOption.MEMTABLE_BYTES) - activeBytes),
              picker.compactionBacklog().l0Fill(tree.levels(), options),
              0,
              false,
              1);
      return new VirtualVolume.Engine(
          number, state, flushing.contains(this) ? flush.movedBytes() : 0);
    }
  }
}

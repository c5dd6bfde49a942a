package io.silkkv.ops.bench.engine;

import io.silkkv.engine.EngineOptions;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.IoPolicy;
import io.silkkv.engine.LsmEngine;
import io.silkkv.engine.SeveralVolumes;
import io.silkkv.engine.VolumeProbe;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.DirectIo;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.volume.Pool;
import io.silkkv.engine.volume.Space;
import io.silkkv.engine.volume.TableVolume;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.load.data.KeyFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The engine of a {@link VolumeWorker}: a model of a large one, with small tables and a small
 * cache. One thread fills it; then any may read.
 */
final class SpreadEngine implements EngineListener {
  private static final int VALUE_BYTES = 1000;
  private static final int BATCH = 64;
  private static final long TABLE_BYTES = 2 << 20;
  static final long CACHE_BYTES = 4 << 20;

  /** One key in so many is written again, in random order, which fills the upper levels. */
  private static final int REWRITTEN_PART = 12;

  private static final long POLL_NANOS = 5_000_000;
  private static final KeyFormat KEYS = new KeyFormat.Ordered();

  private final VolumeWorker.Task task;
  private final List<IoCounters> counters = new ArrayList<>();
  private final EngineResources resources;

  /** Empty with one volume, which works as on a node that has no other. */
  private final List<TableVolume> volumes;

  private final StorageEngine engine;
  private final QuietWork quietWork;

  SpreadEngine(VolumeWorker.Task task, LongSupplier nanoClock) throws IOException {
    this.task = task;
    this.quietWork = new QuietWork(nanoClock);
    IoPolicy policy = IoPolicy.parse("silk");
    List<SeveralVolumes.Disk> disks = new ArrayList<>();
    for (Path directory : task.directories()) {
      disks.add(disk(directory));
    }
    SeveralVolumes.Disk first = disks.remove(0);
    var shared = new EngineResources.Options(16 * TABLE_BYTES, CACHE_BYTES, policy);
    resources =
        EngineResources.create(first.files(), first.counters(), shared, nanoClock, task.seed());
    var use =
        new Volumes.Options(task.variant().placement(), task.variant().hotCopies(), path -> {});
    volumes =
        disks.isEmpty()
            ? List.of()
            : SeveralVolumes.start(resources, first.path(), first.space(), disks, policy, use)
                .all();
    EngineOptions options =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.MEMTABLE_BYTES, TABLE_BYTES)
            .set(EngineOption.TARGET_FILE_BYTES, TABLE_BYTES)
            .set(EngineOption.LEVEL_BASE_BYTES, 4 * TABLE_BYTES)
            .set(EngineOption.COMPRESSION, TierCompression.all(Compression.NONE))
            .build();
    engine = LsmEngine.open(first.path().resolve("engine"), options, resources, this);
  }

  private SeveralVolumes.Disk disk(Path path) throws IOException {
    IoCounters own = new IoCounters();
    counters.add(own);
    FileSystem files = new LocalFileSystem(own, new DirectIo(true, 8 << 20));
    files.createDirectories(Pool.of(path).directory());
    // Other engines share the device, and must not sway this one's choices.
    Space space = new Space(4 * task.dataBytes(), 3 * task.dataBytes(), 0, false);
    return new SeveralVolumes.Disk(path, TableVolume.Role.TABLES, files, own, () -> space);
  }

  long keys() {
    return task.dataBytes() / VALUE_BYTES;
  }

  /** Returns when no compaction is due any more. */
  void fill() {
    SplittableRandom random = new SplittableRandom(task.seed());
    long all = keys() + keys() / REWRITTEN_PART;
    for (long next = 0; next < all; ) {
      WriteBatch batch = new WriteBatch();
      for (; batch.count() < BATCH && next < all; next++) {
        long index = next < keys() ? next : random.nextLong(keys());
        batch.put(Slice.wrap(KEYS.key(index)), Slice.wrap(value(index)));
      }
      while (!engine.acceptsWrites()) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      engine.write(batch, new LogPosition(1, engine.applied().index() + 1, next));
      if (engine.wantsRotation() || next == all) {
        var unused = engine.rotate(new byte[0]).join();
      }
    }
    while (!isSettled()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private boolean isSettled() {
    EngineStats stats = engine.stats();
    long written =
        counters.stream()
            .mapToLong(
                each ->
                    each.bytes(IoClass.L0, Direction.WRITE)
                        + each.bytes(IoClass.DEEP, Direction.WRITE))
            .sum();
    return quietWork.hasEnded(stats.idleDebtBytes() > 0, written)
        && stats.debtBytes() + stats.obsoleteBytes() == 0;
  }

  private static byte[] value(long index) {
    return ByteBuffer.allocate(VALUE_BYTES).putLong(index).array();
  }

  /** Tells the schedulers of the limit. */
  void calibrate() {
    double limit = (double) task.limit();
    DeviceBudget budget = new VolumeProbe.Result(limit, limit, 2 * limit, 0).budget();
    resources.calibrate(budget);
    volumes.forEach(volume -> volume.calibrate(budget));
  }

  /** Gets a key, and throws unless its value is right. */
  void check(long index) {
    VersionedValue found = engine.get(Slice.wrap(KEYS.key(index)));
    if (found == null || !found.value().equals(Slice.wrap(value(index)))) {
      throw new IllegalStateException("key " + index + " does not have the value that was written");
    }
  }

  /** What gets have read from each volume. */
  List<Long> readBytes() {
    return counters.stream()
        .map(each -> each.bytes(IoClass.CLIENT_READ, IoCounters.Direction.READ))
        .toList();
  }

  int tables() {
    return engine.stats().levels().stream().mapToInt(EngineStats.Level::files).sum();
  }

  double copyShare() {
    double copies = volumes.stream().mapToLong(each -> each.figures().copyBytes()).sum();
    double all = volumes.stream().mapToLong(each -> each.figures().tableBytes()).sum();
    return copies == 0 ? 0 : copies / (all - copies);
  }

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
    // The engine has logged it. Whoever waits for room or rest would wait for ever.
    Runtime.getRuntime().halt(ExitCode.FAULT);
  }
}

package io.silkkv.engine;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.ingest.TableBuilder;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.memtable.SlabPool;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.IoScheduler;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.TestVolumes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** An engine with resources of its own, driven like a state machine would: one log entry a call. */
final class EngineFixture implements AutoCloseable {
  static final Path DIRECTORY = Path.of("/data/shards/2/engine");

  /** Small enough that a few hundred writes reach the third level; sizes on disk are as written. */
  static final EngineOptions TINY =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 16 << 10)
          .set(EngineOption.BLOCK_BYTES, 256)
          .set(EngineOption.COMPRESSION, TierCompression.all(Compression.NONE))
          .set(EngineOption.TARGET_FILE_BYTES, 2 << 10)
          .set(EngineOption.L0_COMPACTION_TRIGGER, 2)
          .set(EngineOption.L0_STOP_WRITES, 8)
          .set(EngineOption.LEVEL_BASE_BYTES, 4 << 10)
          .set(EngineOption.LEVEL_MULTIPLIER, 3)
          .set(EngineOption.MANIFEST_ROLL_BYTES, 4 << 10)
          .build();

  /** Tiny options with most values of the {@link EngineModel} in blob files. */
  static final EngineOptions BLOBS = TINY.toBuilder().set(EngineOption.BLOB_MIN_BYTES, 30).build();

  /** Remembers what it was told. */
  static final class Told implements EngineListener {
    final List<LogPosition> flushed = new ArrayList<>();
    final List<EngineException> failures = new ArrayList<>();
    final List<CorruptionException> damages = new ArrayList<>();
    int flushesWanted;

    @Override
    public void flushWanted() {
      flushesWanted++;
    }

    @Override
    public void flushed(LogPosition position) {
      flushed.add(position);
    }

    @Override
    public void damaged(CorruptionException cause) {
      damages.add(cause);
    }

    @Override
    public void failed(EngineException cause) {
      failures.add(cause);
    }
  }

  final BackgroundJobs jobs;
  final SlabPool slabs = new SlabPool(8 << 20, 16 << 10);
  final BlockCache cache;
  final AtomicLong nanoTime = new AtomicLong();
  final AtomicLong wallSeconds = new AtomicLong(1_000_000);
  final Told told = new Told();
  final EngineResources resources;
  final EngineOptions options;
  final EngineSettings settings;

  /** Null with one volume. */
  final TestVolumes volumes;

  StorageEngine engine;

  EngineFixture(FileSystem files, EngineOptions options, BackgroundJobs jobs, long seed) {
    // With every other seed so small that blocks leave it all the time.
    this(files, options, jobs, seed, seed % 2 == 0 ? 16 << 10 : 1 << 20);
  }

  EngineFixture(
      FileSystem files, EngineOptions options, BackgroundJobs jobs, long seed, long cacheBytes) {
    this(files, options, jobs, seed, cacheBytes, TestVolumes.Layout.ONE);
  }

  EngineFixture(
      FileSystem files,
      EngineOptions options,
      BackgroundJobs jobs,
      long seed,
      long cacheBytes,
      TestVolumes.Layout layout) {
    this.cache = new BlockCache(cacheBytes);
    this.jobs = jobs;
    this.options = options;
    this.settings = new EngineSettings(options);
    this.resources =
        new EngineResources(
            IoScheduler.unlimited("none", files),
            slabs,
            cache,
            jobs,
            nanoTime::get,
            () -> Instant.ofEpochSecond(wallSeconds.get()),
            seed);
    this.volumes = layout.count() == 1 ? null : new TestVolumes(files, layout, nanoTime, seed);
    if (volumes != null) {
      resources.spreadOver(volumes.volumes());
    }
    this.engine = LsmEngine.open(DIRECTORY, settings::now, resources, told);
  }

  EngineFixture(FileSystem files, EngineOptions options) {
    this(files, options, BackgroundJobs.inline(), 1);
  }

  /** Moves both clocks. */
  void pass(long seconds) {
    nanoTime.addAndGet(seconds * 1_000_000_000);
    wallSeconds.addAndGet(seconds);
  }

  /** Closes the engine, without a flush, and opens it again. */
  void reopen() {
    engine.close();
    engine = LsmEngine.open(DIRECTORY, settings::now, resources, told);
  }

  /** Applies an entry of a model. */
  void apply(EngineModel.Entry entry) {
    if (entry.table().isEmpty()) {
      engine.write(entry.batch(), entry.position());
    } else {
      long index = entry.position().index();
      engine.ingest(
          entry.batch(),
          stage(index, entry.table()),
          entry.position(),
          ("state at " + index).getBytes(StandardCharsets.UTF_8));
    }
  }

  private Path stage(long index, NavigableMap<Slice, Slice> table) {
    FileSystem files = resources.files();
    Path file = Path.of("/data/staged-" + index);
    try {
      if (files.exists(file)) {
        files.delete(file);
      }
      try (TableBuilder builder = new TableBuilder(files, file)) {
        table.forEach(builder::add);
        var _ = builder.finish();
      }
    } catch (IOException e) {
      throw new EngineIoException("stage " + file, e);
    }
    return file;
  }

  /** Applies a batch as the next entry of term 1. */
  @CanIgnoreReturnValue
  LogPosition write(WriteBatch batch) {
    LogPosition last = engine.applied();
    LogPosition next = new LogPosition(1, last.index() + 1, last.sequence() + batch.count());
    engine.write(batch, next);
    return next;
  }

  @CanIgnoreReturnValue
  LogPosition put(String key, String value) {
    return write(new WriteBatch().put(Slice.utf8(key), Slice.utf8(value)));
  }

  @CanIgnoreReturnValue
  LogPosition delete(String key) {
    return write(new WriteBatch().delete(Slice.utf8(key)));
  }

  @CanIgnoreReturnValue
  CompletableFuture<LogPosition> rotate(String attachment) {
    return engine.rotate(attachment.getBytes(StandardCharsets.UTF_8));
  }

  /** The value of a key, or null. */
  String get(String key) {
    var found = engine.get(Slice.utf8(key));
    return found == null ? null : found.value().toUtf8();
  }

  String attachment() {
    return new String(engine.attachment(), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    engine.close();
    resources.close();
  }
}

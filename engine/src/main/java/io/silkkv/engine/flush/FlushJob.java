package io.silkkv.engine.flush;

import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.memtable.MemTable;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.range.RangeUnion;
import io.silkkv.engine.sstable.KeySketch;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.Overlap;
import io.silkkv.engine.version.ShadowFilter;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableOutput;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.Tier;
import io.silkkv.engine.version.Version;
import io.silkkv.engine.version.VersionEdit;
import io.silkkv.engine.version.VersionSet;
import io.silkkv.engine.volume.DiskSpace;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a memtable as a table of level 0, fsyncs it and its name, and only then commits the
 * manifest edit with its log position. {@code Flusher} states the invariants. Keeps no state
 * between two runs.
 */
public final class FlushJob {
  private final TableStore store;
  private final VersionSet versions;
  private final DiskSpace diskSpace;
  private final InstantSource clock;
  private final BooleanSupplier stopped;

  /**
   * @param clock tells when the table was made
   * @param stopped asked for every entry; the job gives up soon after it turns true
   */
  public FlushJob(
      TableStore store,
      VersionSet versions,
      DiskSpace diskSpace,
      InstantSource clock,
      BooleanSupplier stopped) {
    this.store = store;
    this.versions = versions;
    this.diskSpace = diskSpace;
    this.clock = clock;
    this.stopped = stopped;
  }

  /**
   * Runs the job.
   *
   * @param live views as of now or of any moment after the memtable was closed
   * @param install publishes the version that holds the table
   * @return bytes written; -1 when the job was stopped or the disk has no space, and then nothing
   *     has changed
   * @throws io.silkkv.engine.api.EngineException when a file could not be written; the outcome is
   *     unknown then
   */
  public long run(PendingFlush flush, LiveSequences live, Consumer<Version> install) {
    MemTable memtable = flush.memtable();
    List<TableFile> tables = new ArrayList<>();
    long written = 0;
    if (memtable != null) {
      TableFile table = writeAnywhere(memtable, live);
      if (table == null) {
        return -1;
      }
      tables.add(table);
      written = table.metadata().writtenBytes();
    }
    try {
      if (flush.ingested() != null) {
        tables.add(store.link(flush.ingested(), IoClass.FLUSH));
      }
      if (!tables.isEmpty()) {
        store.syncNames();
      }
      versions.apply(
          VersionEdit.flush(flush.flushed(), tables.stream().map(TableFile::metadata).toList()),
          tables,
          install);
      assert versions.durable().flushed().equals(flush.flushed()) : "another flush came between";
      return written;
    } finally {
      tables.forEach(TableFile::release);
    }
  }

  /** A volume that fails gets no table for a while, so each attempt goes to another. */
  private @Nullable TableFile writeAnywhere(MemTable memtable, LiveSequences live) {
    while (diskSpace.takesFlush(memtable.sizeBytes())) {
      try {
        return write(memtable, live);
      } catch (EngineException e) {
        if (diskSpace.isCauseOf(e)) {
          break;
        }
        if (!VolumeException.isBehind(e)) {
          throw e;
        }
      }
    }
    return null;
  }

  /** Null when stopped. */
  private @Nullable TableFile write(MemTable memtable, LiveSequences live) {
    TableOutput output =
        new TableOutput(
            store,
            versions::newFileNumber,
            store.layout(Tier.UPPER).forFlush(memtable.sizeBytes()),
            IoClass.FLUSH,
            () -> Overlap.ofFlush(versions.durable().version(), memtable.iterator()));
    boolean finished = false;
    try (InternalIterator entries = memtable.iterator()) {
      RangeDeletions ranges = memtable.ranges();
      ShadowFilter shadows = new ShadowFilter(live, RangeUnion.of(ranges));
      KeySketch keys = new KeySketch();
      for (entries.seekToFirst(); entries.valid(); entries.next()) {
        if (stopped.getAsBoolean()) {
          return null;
        }
        if (!shadows.hides(entries.key(), entries.sequence())) {
          output.add(entries.key(), entries.sequence(), entries.kind(), entries.value());
          keys.add(entries.key());
        }
      }
      RangeDeletions kept = ShadowFilter.visible(ranges, live);
      long covered = versions.durable().version().levels().bytesCovered(0, kept);
      long now = clock.instant().getEpochSecond();
      TableFile table = output.finish(kept, covered, now);
      table.keep(keys);
      finished = true;
      return table;
    } finally {
      if (!finished) {
        output.abandon();
      }
    }
  }
}

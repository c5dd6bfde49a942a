package io.silkkv.engine.rebuild;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.cache.BlockCache;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.range.RangeDeletions;
import io.silkkv.engine.version.DirectoryImage;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.ObsoleteFiles;
import io.silkkv.engine.version.TableFile;
import io.silkkv.engine.version.TableLayout;
import io.silkkv.engine.version.TableOutput;
import io.silkkv.engine.version.TableStore;
import io.silkkv.engine.version.VersionEdit;
import io.silkkv.engine.volume.DiskSpace;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes a key range of a copy into the last level of a new engine directory. Keys keep their
 * versions and TTLs. The new directory shares no file with the copy.
 *
 * @param layout of the last level
 * @param fileBytes size at which a table and its blob file end
 */
public record Rebuilder(
    FileSystem files,
    TableLayout layout,
    long fileBytes,
    DiskSpace diskSpace,
    InstantSource clock) {
  /**
   * Writes the directory and makes it durable. A failure removes what was written.
   *
   * @param original gives the position and the owner's state
   * @param patched the original, {@linkplain EngineCopy#patchedBy patched} until all keys are
   *     readable
   * @param bytes disk space that it is expected to take
   * @throws IOException also when a key is unreadable, or the disk has no space
   */
  public void write(
      CheckpointCopy original, EngineCopy patched, RebuildRange keys, long bytes, Path target)
      throws IOException {
    long free = diskSpace.available().atMost();
    if (free < bytes) {
      throw new IOException(
          "a rebuild needs "
              + bytes
              + " bytes and this node's disk can spare "
              + Math.max(0, free)
              + "; free space on that disk");
    }
    DirectoryImage.write(
        files,
        target,
        () -> {
          try (Output output = new Output(target, bytes)) {
            patched.scan(keys, output);
            output.finishTable();
            return new DirectoryImage(
                original.flushed(), Levels.of(output.tables), ++output.lastNumber);
          } catch (UncheckedIOException e) {
            throw e.getCause();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the rebuild of " + target + " was stopped");
          }
        });
  }

  private final class Output implements EngineCopy.Visitor, AutoCloseable {
    private final TableStore store;
    private final DiskSpace.Reservation reservation;
    private final List<VersionEdit.Added> tables = new ArrayList<>();
    private long lastNumber;
    private @Nullable TableOutput table;

    Output(Path target, long bytes) {
      // Nothing is deleted file by file: a failure removes the whole directory.
      var obsolete = new ObsoleteFiles(files, target, () -> 0, () -> 0, () -> {});
      this.store =
          new TableStore(
              files, target, tier -> layout, new BlockCache(0), obsolete, new AtomicLong());
      this.reservation = diskSpace.reserve(bytes);
    }

    @Override
    public void value(Slice key, long version, long expiresAt, Slice value) {
      if (table == null) {
        table = new TableOutput(store, () -> ++lastNumber, layout, IoClass.TRANSFER, Map::of);
      }
      if (expiresAt == 0) {
        table.add(key, version, ValueKind.PUT, value);
      } else {
        table.add(key, version, ValueKind.EXPIRING, ExpiringValue.encode(expiresAt, value));
      }
      if (table.writtenBytes() >= fileBytes) {
        finishTable();
      }
    }

    @Override
    public void unreadable(RebuildRange range, long version) throws IOException {
      throw new IOException("the rebuild found more unreadable keys");
    }

    void finishTable() {
      if (table == null) {
        return;
      }
      try {
        TableFile file = table.finish(RangeDeletions.NONE, 0, clock.instant().getEpochSecond());
        table = null;
        tables.add(new VersionEdit.Added(Levels.LAST, file.metadata()));
        reservation.wrote(file.metadata().writtenBytes());
        file.release();
      } catch (CorruptionException e) {
        // The copy that is being scanned must not take this for damage of its own.
        throw new UncheckedIOException(new IOException(e));
      }
      if (reservation.isExhausted()) {
        throw new UncheckedIOException(
            new IOException(
                "this node's disk filled up during a rebuild; free space on that disk"));
      }
    }

    @Override
    public void close() {
      reservation.close();
      if (table != null) {
        table.abandon();
      }
    }
  }
}

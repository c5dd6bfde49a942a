package io.silkkv.engine.version;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current version of the tree, and the manifest that makes it durable. Flushes and compactions
 * commit their results here as edits.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li><b>An edit is durable before it is visible.</b> Its record is fsynced before its version is
 *       installed, and versions are installed in the order of their records.
 *   <li><b>The manifest describes a valid tree.</b> Each edit is checked against the result of
 *       those before it. One that does not fit is not written, and fails alone.
 *   <li><b>The manifest names only files that survive a crash.</b> The caller fsyncs new tables and
 *       their directory before the edit. A new manifest is fsynced before CURRENT names it.
 *   <li><b>A file of the tree is deleted only after a durable edit has dropped it</b>, and the last
 *       version, job and cursor have released it. No later edit names it again. An old manifest is
 *       deleted only after CURRENT names its successor.
 *   <li><b>No new file gets a number that the manifest or the directory has.</b> Each record stores
 *       the next free one, and recovery also skips those of the files that it finds.
 *   <li><b>No edit moves the flushed log position back.</b>
 *   <li><b>After a failed write, no edit is taken.</b> The record may or may not be on disk, so the
 *       files of both outcomes stay until the next start reads the manifest.
 * </ol>
 *
 * <p>A log of edits makes a commit one append and one fsync, whatever the size of the tree, and
 * {@link EditQueue} shares that fsync among concurrent jobs. Files are reference-counted, and not
 * found by listing the directory as in LevelDB, so a deletion cannot race with a job that has just
 * created a file. A failed fsync is never retried, because the kernel may have dropped the pages
 * and would report success the second time.
 *
 * <p>Thread-safe. Reads never wait, and no lock is held during file I/O.
 */
public final class VersionSet implements AutoCloseable {
  /**
   * What a crash at this moment would leave.
   *
   * @param version the tables
   * @param flushed how far they reflect the log
   */
  public record Durable(Version version, VersionEdit.Flushed flushed) {}

  private static final Logger LOG = LoggerFactory.getLogger(VersionSet.class);

  private final FileSystem files;
  private final Path directory;
  private final LongSupplier rollBytes;
  private final AtomicLong nextFileNumber;
  private final ObsoleteFiles obsoleteFiles;

  private final EditQueue edits;

  /** Used by whoever is the writer of the {@link #edits}, and by {@link #close} after the last. */
  private Manifest manifest;

  /** Why there are no more edits. */
  private final AtomicReference<@Nullable EngineException> broken = new AtomicReference<>();

  private volatile boolean closed;

  /** Replaced by the writer of the edits only. */
  private volatile Durable durable;

  /** An edit, and the state that it leads to. */
  private record Step(PendingEdit edit, Levels levels, VersionEdit.Flushed flushed) {}

  VersionSet(
      FileSystem files,
      Path directory,
      LongSupplier rollBytes,
      AtomicLong nextFileNumber,
      ObsoleteFiles obsoleteFiles,
      Manifest manifest,
      Durable durable) {
    this.edits = new EditQueue("the engine in " + directory);
    this.files = files;
    this.directory = directory;
    this.rollBytes = rollBytes;
    this.nextFileNumber = nextFileNumber;
    this.obsoleteFiles = obsoleteFiles;
    this.manifest = manifest;
    this.durable = durable;
  }

  /** A number for a new file. */
  public long newFileNumber() {
    return nextFileNumber.getAndIncrement();
  }

  /** Numbers from this one on are free. */
  public long nextFileNumber() {
    return nextFileNumber.get();
  }

  /** Whether {@link #close} was called. From then on the directory may hold something else. */
  public boolean isClosed() {
    return closed;
  }

  /** The durable state; its version is not retained. */
  public Durable durable() {
    return durable;
  }

  /** The durable state with its version retained; the caller releases the version. */
  public Durable pin() {
    Durable seen = durable;
    while (!seen.version.tryRetain()) {
      if (closed) {
        throw new EngineClosedException("the engine in " + directory);
      }
      seen = durable;
    }
    return seen;
  }

  /**
   * Makes an edit durable, then current.
   *
   * @param opened the tables that the edit adds, or names with another first key; the caller keeps
   *     its references
   * @param install publishes the new version to readers; called in the order of the edits, by one
   *     thread at a time but not always this one, and must neither fail nor wait
   * @throws EngineIoException when the edit may not be durable; new and old files stay on disk,
   *     because nobody knows which of them the manifest names
   */
  public void apply(VersionEdit edit, List<TableFile> opened, Consumer<Version> install) {
    assert opened.stream().noneMatch(TableFile::isObsolete) : "invariant 4: " + opened;
    assert edit.added().stream().allMatch(added -> added.table().number() < nextFileNumber())
        : "invariant 5: " + edit.added();
    edits.run(new PendingEdit(edit, opened, install), this::write);
  }

  private void write(List<PendingEdit> batch) {
    Manifest retired;
    List<Step> steps;
    try {
      EngineException cause = broken.get();
      if (cause != null) {
        throw cause;
      }
      steps = steps(batch);
      retired = steps.isEmpty() ? null : record(steps);
    } catch (RuntimeException | Error e) {
      batch.forEach(edit -> edit.fail(e));
      return;
    }
    steps.forEach(this::publish);
    if (retired != null) {
      Manifest full = retired;
      obsoleteFiles.add(full.path(), full.size(), () -> closeRetired(full));
    }
  }

  /** What the edits lead to, one after the other. One that does not fit fails alone. */
  private List<Step> steps(List<PendingEdit> batch) {
    List<Step> steps = new ArrayList<>();
    Levels levels = durable.version.levels();
    VersionEdit.Flushed flushed = durable.flushed;
    for (PendingEdit pending : batch) {
      try {
        levels = levels.apply(pending.edit());
      } catch (IllegalArgumentException e) {
        pending.fail(e);
        continue;
      }
      VersionEdit.Flushed moved = pending.edit().flushed();
      assert moved == null || !flushed.position().isAfter(moved.position()) : "invariant 6";
      flushed = moved == null ? flushed : moved;
      steps.add(new Step(pending, levels, flushed));
    }
    return steps;
  }

  /** The edit is on disk already: if this fails, memory no longer says what is there. */
  private void publish(Step step) {
    Version previous = durable.version;
    try {
      EngineException cause = broken.get();
      if (cause != null) {
        throw cause;
      }
      Version next = Version.of(step.levels, openTables(previous, step.edit.opened()));
      durable = new Durable(next, step.flushed);
      step.edit.install().accept(next);
      markObsolete(previous, next);
    } catch (RuntimeException | Error e) {
      refuse(new EngineIoException("go on with the engine in " + directory, new IOException(e)));
      step.edit.fail(e);
      return;
    }
    previous.release();
  }

  /**
   * Takes no more edits. For a failure of one job that makes what others believe doubtful: an error
   * of a directory sync, for instance, is told to one caller only.
   *
   * @param cause thrown to all that come later; the first one stays
   */
  public void refuse(EngineException cause) {
    broken.compareAndSet(null, cause);
  }

  /**
   * Makes edits durable, all of them with one sync.
   *
   * @return the manifest that is not in use any more, if the edits went to a new one
   */
  private @Nullable Manifest record(List<Step> steps) {
    Path path = manifest.path();
    try {
      if (manifest.hasSpace(rollBytes.getAsLong())) {
        long next = nextFileNumber.get();
        manifest.append(
            steps.stream().map(step -> step.edit.edit().withNextFileNumber(next)).toList());
        return null;
      }
      path = directory.resolve(FileNames.manifest(newFileNumber()));
      Step last = steps.getLast();
      return roll(path, VersionEdit.snapshot(nextFileNumber.get(), last.flushed, last.levels));
    } catch (IOException e) {
      EngineException cause = new EngineIoException("write manifest " + path, e);
      refuse(cause);
      throw cause;
    }
  }

  /** Switches to a new manifest that starts with the whole state; returns the one before. */
  private Manifest roll(Path path, VersionEdit state) throws IOException {
    Manifest full = manifest;
    Manifest next = Manifest.create(files, path, state, IoClass.METADATA);
    boolean switched = false;
    try {
      CurrentFile.write(files, directory, String.valueOf(path.getFileName()), IoClass.METADATA);
      switched = true;
    } finally {
      if (!switched) {
        next.close();
      }
    }
    manifest = next;
    obsoleteFiles.leftCurrent(full.size());
    return full;
  }

  private static void closeRetired(Manifest manifest) {
    try {
      manifest.close();
    } catch (IOException e) {
      // All that mattered in it was synced long ago.
      LOG.warn("cannot close {}", manifest.path(), e);
    }
  }

  private static Map<Long, TableFile> openTables(Version previous, List<TableFile> opened) {
    Map<Long, TableFile> open = new HashMap<>();
    previous.files().forEach(file -> open.put(file.metadata().number(), file));
    opened.forEach(file -> open.put(file.metadata().number(), file));
    return open;
  }

  private static void markObsolete(Version previous, Version next) {
    Map<Long, TableFile> left = openTables(previous, List.of());
    openTables(next, List.of()).keySet().forEach(left::remove);
    left.values().forEach(TableFile::markObsolete);
  }

  /** Closes the manifest and releases the current version; takes no more edits. Idempotent. */
  @Override
  public void close() {
    if (!edits.close()) {
      return;
    }
    closed = true;
    try {
      manifest.close();
    } catch (IOException e) {
      throw new EngineIoException("close manifest " + manifest.path(), e);
    }
    durable.version.release();
  }
}

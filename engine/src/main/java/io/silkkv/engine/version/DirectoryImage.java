package io.silkkv.engine.version;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables and log position of a new engine directory, such as a checkpoint, and how it is
 * written.
 *
 * @param manifestNumber greater than the number of every table
 */
public record DirectoryImage(VersionEdit.Flushed flushed, Levels levels, long manifestNumber) {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryImage.class);

  /** Puts tables with durable content into the directory, and describes them. */
  @FunctionalInterface
  public interface Tables {
    DirectoryImage place() throws IOException;
  }

  /**
   * Creates a directory with tables, a manifest, and CURRENT last. Returns when a crash cannot undo
   * it. When it fails, what it wrote so far is removed again.
   *
   * @throws FileAlreadyExistsException when the directory exists
   */
  public static void write(FileSystem files, Path directory, Tables tables) throws IOException {
    if (files.exists(directory)) {
      throw new FileAlreadyExistsException(directory.toString());
    }
    boolean done = false;
    try {
      files.createDirectories(directory);
      tables.place().seal(files, directory);
      done = true;
    } finally {
      if (!done) {
        remove(files, directory);
      }
    }
  }

  private void seal(FileSystem files, Path directory) throws IOException {
    String name = FileNames.manifest(manifestNumber);
    VersionEdit whole = VersionEdit.snapshot(manifestNumber + 1, flushed, levels);
    Manifest.create(files, directory.resolve(name), whole, IoClass.METADATA).close();
    CurrentFile.write(files, directory, name, IoClass.METADATA);
  }

  private static void remove(FileSystem files, Path directory) {
    try {
      if (files.exists(directory)) {
        for (String name : files.list(directory)) {
          files.delete(directory.resolve(name));
        }
        files.delete(directory);
      }
    } catch (IOException e) {
      // What matters is why it failed before.
      LOG.warn("cannot remove the unfinished directory {}", directory, e);
    }
  }
}

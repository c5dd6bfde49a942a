package io.silkkv.raftsm.transfer;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint that somebody else reads: a directory of hard links, which keep the files whatever
 * becomes of the shard.
 *
 * @param sizes of its files, by name
 */
public record PinnedFiles(
    FileSystem files, Path directory, LogPosition position, SortedMap<String, Long> sizes)
    implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PinnedFiles.class);

  /** Links what an engine has flushed into a new directory. A failure leaves nothing behind. */
  public static PinnedFiles of(StorageEngine engine, FileSystem files, Path directory)
      throws IOException {
    try {
      files.createDirectories(Objects.requireNonNull(directory.getParent()));
      LogPosition position = engine.checkpoint(directory);
      SortedMap<String, Long> sizes = new TreeMap<>();
      for (String name : files.list(directory)) {
        sizes.put(name, files.size(directory.resolve(name)));
      }
      return new PinnedFiles(files, directory, position, Collections.unmodifiableSortedMap(sizes));
    } catch (IOException | RuntimeException e) {
      remove(files, directory);
      throw e;
    }
  }

  /** Adds a file. The result has the same directory, so only one of the two needs closing. */
  public PinnedFiles with(String name, byte[] content) throws IOException {
    try (WritableFile file = files.create(directory.resolve(name), IoClass.TRANSFER)) {
      file.write(ByteBuffer.wrap(content));
    }
    SortedMap<String, Long> all = new TreeMap<>(sizes);
    all.put(name, (long) content.length);
    return new PinnedFiles(files, directory, position, Collections.unmodifiableSortedMap(all));
  }

  /** Deletes those that an earlier process left in a directory, if there is one. */
  public static void removeAllIn(FileSystem files, Path parent) throws IOException {
    for (String name : files.exists(parent) ? files.list(parent) : List.<String>of()) {
      LOG.info("removing {}: nobody reads it any more", parent.resolve(name));
      Directories.delete(files, parent.resolve(name));
    }
  }

  /**
   * One of its files. A name is never a path of the caller's choice.
   *
   * @throws IllegalArgumentException when it has none of that name, or the range is not in it
   */
  public Path file(String name, long offset, long length) {
    Long size = sizes.get(name);
    if (size == null) {
      throw new IllegalArgumentException("name is no file that was listed: '" + name + "'");
    }
    if (offset < 0 || offset > size - length) {
      throw new IllegalArgumentException(
          "offset and length must be within the " + size + " bytes of " + name);
    }
    return directory.resolve(name);
  }

  /** A directory that cannot be removed costs disk space until the next start, nothing else. */
  @Override
  public void close() {
    remove(files, directory);
  }

  private static void remove(FileSystem files, Path directory) {
    try {
      Directories.delete(files, directory);
    } catch (IOException e) {
      LOG.warn("cannot remove {}; the next start does", directory, e);
    }
  }
}

package io.silkkv.raftsm.group;

import io.silkkv.engine.io.AtomicFile;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.raftsm.command.EntryFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shard set that a restart begins with, in the file {@code shardSet} of several directories.
 * Without it a group's only replica could use none of its shards. Not thread-safe.
 */
public record ShardSetFiles(FileSystem files, long group, List<Path> directories) {
  private static final Logger LOG = LoggerFactory.getLogger(ShardSetFiles.class);
  private static final String NAME = "roster";
  private static final String NEXT = "roster.next";
  private static final long LARGEST_BYTES = 16L << 20;

  /** The newest intact copy, with which missing ones are replaced; null when there is none. */
  public @Nullable ShardSet read() throws IOException {
    ShardSet newest = null;
    boolean missing = false;
    for (Path directory : directories) {
      ShardSet found = read(directory.resolve(NAME));
      missing |= found == null;
      if (found != null && (newest == null || found.index() > newest.index())) {
        newest = found;
      }
    }
    if (missing && newest != null) {
      try {
        write(newest);
      } catch (IOException e) {
        LOG.warn("group {}: its shard set has one copy until the next snapshot", group, e);
      }
    }
    return newest;
  }

  private @Nullable ShardSet read(Path file) throws IOException {
    if (!files.exists(file)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(LARGEST_BYTES, files.size(file)));
    try (ReadableFile in = files.open(file)) {
      in.read(0, bytes, IoClass.RECOVERY);
      return ShardSet.decode(group, bytes.array());
    } catch (IOException | EntryFormatException damaged) {
      LOG.warn("{} cannot be used: {}", file, damaged.getMessage());
      return null;
    }
  }

  /** Durable when it returns. */
  public void write(ShardSet shardSet) throws IOException {
    byte[] bytes = shardSet.encode();
    for (Path directory : directories) {
      files.createDirectories(directory);
      new AtomicFile(files, directory.resolve(NAME), directory.resolve(NEXT)).write(bytes);
    }
  }

  public void delete() throws IOException {
    for (Path directory : directories) {
      deleteIfThere(directory.resolve(NEXT));
      deleteIfThere(directory.resolve(NAME));
    }
  }

  private void deleteIfThere(Path file) throws IOException {
    if (files.exists(file)) {
      files.delete(file);
    }
  }
}

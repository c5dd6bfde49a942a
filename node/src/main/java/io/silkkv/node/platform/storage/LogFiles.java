package io.silkkv.node.platform.storage;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.node.platform.disk.DiskWatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What follows the Raft logs of a stopped node from directory to directory: all in {@code raft} and
 * {@code raft-removed}, which may be mount points, and the segments in {@code shards/N}.
 */
record LogFiles(FileSystem files, Path root) {
  private static final int COPY_BYTES = 1 << 20;

  boolean hasLogs() throws IOException {
    return !entries(root.resolve("raft")).isEmpty();
  }

  long bytes() throws IOException {
    return bytes(trees());
  }

  private long bytes(List<Path> paths) throws IOException {
    long sum = 0;
    for (Path path : paths) {
      List<Path> children = children(path);
      sum += children == null ? files.size(path) : bytes(children);
    }
    return sum;
  }

  /** Durably, to where none of them is. */
  void copyTo(Path target) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
    for (Path tree : trees()) {
      Path copy = target.resolve(root.relativize(tree));
      Path parent = Objects.requireNonNull(copy.getParent());
      files.createDirectories(parent);
      copy(tree, copy, buffer);
      files.syncDirectory(parent);
    }
  }

  private void copy(Path from, Path to, ByteBuffer buffer) throws IOException {
    List<Path> children = children(from);
    if (children != null) {
      files.createDirectories(to);
      for (Path child : children) {
        copy(child, to.resolve(child.getFileName()), buffer);
      }
      files.syncDirectory(to);
      return;
    }
    try (ReadableFile in = files.open(from);
        WritableFile out = files.create(to, IoClass.RECOVERY)) {
      for (long at = 0; at < in.size(); at += COPY_BYTES) {
        buffer.clear().limit((int) Math.min(COPY_BYTES, in.size() - at));
        in.read(at, buffer, IoClass.RECOVERY);
        out.write(buffer.flip());
      }
      out.sync();
    }
  }

  /** Durably deletes them from a data directory. May be repeated. */
  void deleteFromData() throws IOException {
    for (Path tree : trees()) {
      delete(tree);
    }
    // Also for what an earlier attempt has deleted.
    for (Path parent : parents()) {
      files.syncDirectory(parent);
    }
  }

  /** Durably gives a log directory up. May be repeated while it has its owner. */
  void deleteWithOwner() throws IOException {
    for (String name : List.of("raft", "raft-removed", "shards", DiskWatch.PROBE_FILE)) {
      if (files.exists(root.resolve(name))) {
        delete(root.resolve(name));
      }
    }
    files.syncDirectory(root);
    files.delete(root.resolve(LogOwner.FILE));
    files.syncDirectory(root);
  }

  private void delete(Path path) throws IOException {
    for (Path child : Objects.requireNonNullElse(children(path), List.<Path>of())) {
      delete(child);
    }
    files.delete(path);
  }

  /** The directories that hold {@link #trees}. */
  private List<Path> parents() throws IOException {
    List<Path> parents =
        new ArrayList<>(List.of(root.resolve("raft"), root.resolve("raft-removed")));
    parents.addAll(groups());
    return existing(parents);
  }

  private List<Path> groups() throws IOException {
    return entries(root.resolve("shards")).stream()
        .filter(path -> String.valueOf(path.getFileName()).matches("\\d+"))
        .toList();
  }

  private List<Path> trees() throws IOException {
    List<Path> trees = new ArrayList<>(entries(root.resolve("raft")));
    trees.addAll(entries(root.resolve("raft-removed")));
    for (Path group : groups()) {
      trees.addAll(List.of(group.resolve("damaged-log"), group.resolve("purged-log")));
    }
    return existing(trees);
  }

  private List<Path> existing(List<Path> paths) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path path : paths) {
      if (files.exists(path)) {
        found.add(path);
      }
    }
    return found;
  }

  /** Without the volume's own. The directory need not exist. */
  private List<Path> entries(Path directory) throws IOException {
    return files.exists(directory)
        ? files.list(directory).stream()
            .filter(DataDirectory.OF_THE_VOLUME.asMatchPredicate().negate())
            .map(directory::resolve)
            .toList()
        : List.of();
  }

  /** Null for a file. */
  private @Nullable List<Path> children(Path path) throws IOException {
    try {
      return files.list(path).stream().map(path::resolve).toList();
    } catch (NotDirectoryException file) {
      return null;
    }
  }
}

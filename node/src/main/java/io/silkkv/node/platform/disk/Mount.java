package io.silkkv.node.platform.disk;

import io.silkkv.engine.api.SyncCost;
import io.silkkv.engine.io.FileSystem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A file system, with what a node must know of the volumes behind it: locks, devices and space.
 * Thread-safe.
 */
public interface Mount extends FileSystem {
  /** The size of a volume, and how much of it this process may still fill. */
  record Usage(long totalBytes, long freeBytes) {}

  /** Asks the volume of a directory. Unlike {@link #freeBytes}, it fails if the volume does. */
  Usage usage(Path directory) throws IOException;

  /**
   * Locks a file, which is created if necessary, until the result is closed or the process ends.
   *
   * @return null when this or another process holds the lock
   */
  @Nullable Closeable tryLock(Path file) throws IOException;

  /** A value that is equal for all paths on one device, whatever their mount points. */
  Object device(Path path) throws IOException;

  /** What an fsync costs the volume of a directory. */
  default SyncCost syncCost(Path directory) throws IOException {
    return SyncCost.UNKNOWN;
  }

  /** Times the reads of the SST and blob files that are opened from now on, if this mount can. */
  default TableReads timeReads(LongSupplier nanoTime) {
    return new TableReads(nanoTime);
  }

  /** The calls that the volume of a directory has not answered yet. Never waits for it. */
  List<DiskCalls.Call> callsUnderWay(Path directory);

  boolean isDirectory(Path path);

  /** Resolves the symbolic links in a path that exists. */
  Path realPath(Path path) throws IOException;

  /** Whether two paths are equal, or lead to the same existing file or directory. */
  boolean isSame(Path one, Path other) throws IOException;

  /** Whether one of two existing directories contains the other. */
  default boolean overlap(Path one, Path other) throws IOException {
    return realPath(one).startsWith(realPath(other)) || realPath(other).startsWith(realPath(one));
  }

  /**
   * Appends to a file without an fsync. Creates the file and its directory, but no further parent.
   */
  void append(Path file, byte[] bytes) throws IOException;
}

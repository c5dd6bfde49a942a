package io.silkkv.node.platform.storage;

import io.silkkv.node.platform.disk.Mount;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A locked directory that keeps what was measured of its volume. */
public interface MeasuredDirectory extends AutoCloseable {
  Path root();

  /**
   * Null before the first measurement.
   *
   * @throws IllegalArgumentException when the file holds something else
   */
  @Nullable VolumeMeasurement readVolume() throws IOException;

  /** Durably. */
  void writeVolume(VolumeMeasurement facts) throws IOException;

  /** Releases the lock. */
  @Override
  void close() throws IOException;

  /**
   * Locks any volume of a stopped node.
   *
   * @throws DataDirectoryException when it is in use, or no node's
   */
  static MeasuredDirectory openStopped(Mount files, Path root) throws IOException {
    return files.exists(root.resolve(VolumeOwner.FILE))
        ? new TableDirectory(files, root)
        : DataDirectory.openStopped(files, root);
  }

  /** An existing directory that belongs to no node, and keeps only the measurement. */
  static MeasuredDirectory openPlain(Mount files, Path root) throws IOException {
    return new TableDirectory(files, root);
  }
}

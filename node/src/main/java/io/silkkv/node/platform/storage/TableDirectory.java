package io.silkkv.node.platform.storage;

import io.silkkv.node.platform.disk.Mount;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The locked directory of a volume that holds only tables.
 *
 * <pre>
 * LOCK, VOLUME       as in a {@link DataDirectory}
 * VOLUME_IDENTITY    see {@link VolumeOwner}
 * tables/            see {@link io.silkkv.engine.volume.Pool}; also has the DISK_PROBE
 * </pre>
 */
final class TableDirectory implements MeasuredDirectory {
  private final Mount files;
  private final Path root;
  private final Closeable lock;

  TableDirectory(Mount files, Path root) throws IOException {
    this.files = files;
    this.root = root;
    this.lock =
        DataDirectory.lock(files, "table", root, "stop that node, or give this one its own");
  }

  @Override
  public Path root() {
    return root;
  }

  @Override
  public @Nullable VolumeMeasurement readVolume() throws IOException {
    Path file = root.resolve(DataDirectory.VOLUME_FILE);
    return files.exists(file)
        ? VolumeMeasurement.parse(
            new String(DataDirectory.read(files, file), StandardCharsets.UTF_8))
        : null;
  }

  @Override
  public void writeVolume(VolumeMeasurement facts) throws IOException {
    byte[] text = facts.format().getBytes(StandardCharsets.UTF_8);
    DataDirectory.replace(files, root, DataDirectory.VOLUME_FILE, text);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}

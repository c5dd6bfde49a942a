package io.silkkv.node.platform.disk;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A small write with its sync, and a read of it past the page cache, as the log does them: what it
 * takes tells how the disk is. One file, that begins anew when it has {@value #MAX_BYTES} bytes.
 * Not thread-safe.
 */
final class DiskProbe implements AutoCloseable {
  private static final int BYTES = 4_096;
  static final int MAX_BYTES = 256 * BYTES;

  private final FileSystem files;
  private final Path path;
  private final ByteBuffer block = ByteBuffer.allocate(BYTES);
  private @Nullable WritableFile file;

  /**
   * @param path of a file that nobody else uses
   */
  DiskProbe(FileSystem files, Path path) {
    this.files = files;
    this.path = path;
  }

  private WritableFile begin() throws IOException {
    if (files.exists(path)) {
      files.delete(path);
    }
    return files.create(path, IoClass.METADATA);
  }

  void run() throws IOException {
    WritableFile open = file;
    if (open != null && open.size() >= MAX_BYTES) {
      close();
      open = null;
    }
    if (open == null) {
      open = begin();
      file = open;
    }
    long at = open.size();
    boolean done = false;
    try {
      open.write(block.clear());
      open.sync();
      done = true;
    } finally {
      if (!done) {
        // A file whose sync failed is not used again.
        close();
      }
    }
    try (ReadableFile written = files.openUncached(path)) {
      written.read(at, block.clear(), IoClass.METADATA);
    }
  }

  @Override
  public void close() throws IOException {
    WritableFile open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }
}

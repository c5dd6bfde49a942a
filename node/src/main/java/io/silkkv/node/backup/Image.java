package io.silkkv.node.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.transfer.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard of a cut. It begins as a view, which is quick to take while writes wait. Flushes and
 * compactions keep what a view sees, so a later checkpoint still has it. From then on hard links
 * keep the files, even if the shard leaves this node.
 *
 * <p>Thread-safe. The monitor is held during file I/O.
 */
final class Image implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Image.class);

  private final ShardReplica replica;
  private final ReadView view;
  private final FileSystem files;
  private final Path directory;

  /** Sizes by name; empty before the export. */
  @GuardedBy("this")
  private Map<String, Long> sizes = Map.of();

  /** Takes over the view. */
  Image(ShardReplica replica, ReadView view, FileSystem files, Path directory) {
    this.replica = replica;
    this.view = view;
    this.files = files;
    this.directory = directory;
  }

  long sequence() {
    return view.sequence();
  }

  /** The time by which its keys expire. */
  long clock() {
    return view.clock();
  }

  /** Returns the sizes of its files by name. May be repeated. */
  synchronized Map<String, Long> export() throws IOException {
    if (sizes.isEmpty()) {
      checkView();
      if (replica.engine().flushed().sequence() < sequence()) {
        var unused = replica.flush().join();
      }
      var unused = replica.engine().checkpoint(directory);
      checkView();
      view.close();
      Map<String, Long> found = new TreeMap<>();
      for (String name : files.list(directory)) {
        found.put(name, files.size(directory.resolve(name)));
      }
      sizes = found;
    }
    return sizes;
  }

  /** A repair swaps in an engine that never knew the view. That closes it, and then this throws. */
  private void checkView() {
    view.cursor(null, null).close();
  }

  synchronized Path file(String name) {
    if (!sizes.containsKey(name)) {
      throw new IllegalArgumentException("name is no file that Export has listed");
    }
    return directory.resolve(name);
  }

  /** Fills the rest of a buffer. */
  void read(String name, long offset, ByteBuffer target) throws IOException {
    try (ReadableFile file = files.openUncached(file(name))) {
      if (offset < 0 || offset > file.size() - target.remaining()) {
        throw new IllegalArgumentException(
            "offset and length must be within the " + file.size() + " bytes of " + name);
      }
      file.read(offset, target, IoClass.TRANSFER);
    }
  }

  /** The replica shares the image's tables, so it needs a repair. */
  void damaged(CorruptionException cause) {
    replica.damaged(cause);
  }

  @Override
  public synchronized void close() {
    view.close();
    try {
      Directories.delete(files, directory);
    } catch (IOException e) {
      LOG.warn("cannot remove {}; the next start will", directory, e);
    }
  }
}

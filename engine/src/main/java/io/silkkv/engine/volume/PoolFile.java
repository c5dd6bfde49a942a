package io.silkkv.engine.volume;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One copy of a table. All readers of the table share its descriptor, so that deleting the copy
 * frees its space. Thread-safe: reads hold the read lock, opening and closing the write lock.
 */
final class PoolFile {
  private static final Logger LOG = LoggerFactory.getLogger(PoolFile.class);

  private final TableVolume volume;
  private final Path path;
  private final RateMeter reads = new RateMeter();
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  // Both guarded by the lock.
  private @Nullable ReadableFile opened;
  private boolean deleted;

  PoolFile(TableVolume volume, UUID id) {
    this.volume = volume;
    this.path = volume.pool().table(id);
  }

  TableVolume volume() {
    return volume;
  }

  /** Counts the reads of clients. */
  RateMeter reads() {
    return reads;
  }

  /** False when this copy is gone or on a dead volume. */
  boolean read(long offset, ByteBuffer target, IoClass why) throws IOException {
    while (!volume.isDead()) {
      lock.readLock().lock();
      try {
        if (opened != null) {
          volume.read(opened, offset, target, why);
          reads.add(why == IoClass.CLIENT_READ ? 1 : 0);
          return true;
        }
      } finally {
        lock.readLock().unlock();
      }
      if (!open()) {
        break;
      }
    }
    return false;
  }

  private boolean open() throws IOException {
    lock.writeLock().lock();
    try {
      if (opened == null && !deleted) {
        opened = volume.files().openUncached(path);
      }
      return !deleted;
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** Gives the descriptor back, until the next read. */
  void close() {
    close(false);
  }

  private void close(boolean forGood) {
    lock.writeLock().lock();
    try {
      ReadableFile file = opened;
      opened = null;
      deleted |= forGood;
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      LOG.warn("cannot close {}: {}", path, e.toString());
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** The table is gone. Whoever has deleted it must not wait for a slow volume. */
  void discard(long bytes) {
    volume.whenQuick(() -> delete(bytes));
  }

  /** What cannot be deleted now goes at the next start. */
  void delete(long bytes) {
    close(true);
    try {
      if (!volume.isDead()) {
        volume.files().delete(path);
      }
    } catch (IOException e) {
      LOG.warn("cannot delete {}; the next start will: {}", path, e.toString());
    }
    volume.count(-1, -bytes);
  }
}

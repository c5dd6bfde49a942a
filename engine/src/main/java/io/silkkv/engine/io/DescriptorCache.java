package io.silkkv.engine.io;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the file descriptors of SST and blob files, over all engines and volumes of a node. Beyond
 * the limit, a file that was not read lately gives up its descriptor, and its next read opens it
 * again. Only reads in progress can exceed the limit.
 *
 * <p>A name may come to mean another file, as when a checkpoint replaces an engine's directory. So
 * a file that is renamed or deleted while it is open is <em>pinned</em>: it keeps a descriptor, and
 * is never opened by name again. Half of the limit can be pinned; further such files are closed.
 *
 * <p>Thread-safe. A file's lock comes before the cache's monitor, under which no I/O is done.
 */
public final class DescriptorCache {
  private static final Logger LOG = LoggerFactory.getLogger(DescriptorCache.class);

  private final long limit;
  private final LongAdder reopens = new LongAdder();

  /** The files that can be opened again, by absolute path. */
  @GuardedBy("this")
  private final NavigableMap<String, List<CachedFile>> byName = new TreeMap<>();

  /** The unpinned files with a descriptor, in the order of the clock algorithm's hand. */
  @GuardedBy("this")
  private final Set<CachedFile> evictable = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Set<CachedFile> pinned = new LinkedHashSet<>();

  public DescriptorCache(long limit) {
    this.limit = limit;
  }

  /**
   * Wraps a file system, so that the descriptors of {@link FileSystem#openUncached} are in this
   * cache.
   */
  public FileSystem over(FileSystem files) {
    return new ForwardingFileSystem(files) {
      @Override
      public ReadableFile openUncached(Path path) throws IOException {
        CachedFile file = new CachedFile(files, path);
        add(file);
        evictDownTo(limit);
        return file;
      }

      @Override
      public void rename(Path from, Path to) throws IOException {
        pinAllUnder(from);
        pinAllUnder(to);
        files.rename(from, to);
      }

      @Override
      public void delete(Path path) throws IOException {
        pinAllUnder(path);
        files.delete(path);
      }
    };
  }

  /** How often a file had to be opened again. */
  public long reopens() {
    return reopens.sum();
  }

  private static String nameOf(Path path) {
    return path.toAbsolutePath().normalize().toString();
  }

  private synchronized void add(CachedFile file) {
    byName.computeIfAbsent(file.name, name -> new ArrayList<>(1)).add(file);
    evictable.add(file);
  }

  private synchronized void remove(CachedFile file) {
    List<CachedFile> namesakes = byName.get(file.name);
    if (namesakes != null && namesakes.remove(file) && namesakes.isEmpty()) {
      byName.remove(file.name);
    }
    evictable.remove(file);
    pinned.remove(file);
  }

  private synchronized boolean tryPin(CachedFile file) {
    remove(file);
    return pinned.size() < limit / 2 && pinned.add(file);
  }

  private void pinAllUnder(Path path) {
    String name = nameOf(path);
    List<CachedFile> found;
    synchronized (this) {
      found = new ArrayList<>(byName.getOrDefault(name, List.of()));
      byName
          .subMap(name + File.separatorChar, name + (char) (File.separatorChar + 1))
          .values()
          .forEach(found::addAll);
    }
    for (CachedFile file : found) {
      file.pin();
      evictDownTo(limit);
    }
  }

  private void evictDownTo(long count) {
    for (CachedFile victim = lockVictim(count); victim != null; victim = lockVictim(count)) {
      try {
        victim.release();
      } catch (IOException e) {
        LOG.warn("cannot close {}: {}", victim.path, e.toString());
      } finally {
        victim.lock.writeLock().unlock();
      }
    }
  }

  /** Null within the count. Skips files that are being read, since their volume may be stalled. */
  private synchronized @Nullable CachedFile lockVictim(long count) {
    if (evictable.size() + pinned.size() <= count) {
      return null;
    }
    for (int steps = 2 * evictable.size(); steps > 0; steps--) {
      CachedFile file = evictable.iterator().next();
      evictable.remove(file);
      if (!file.readLately && file.lock.writeLock().tryLock()) {
        return file;
      }
      file.readLately = false;
      evictable.add(file);
    }
    return null;
  }

  private final class CachedFile implements ReadableFile {
    private final FileSystem files;
    private final Path path;
    private final String name;
    private final long size;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private volatile boolean readLately = true;

    // Both are guarded by the lock.
    private @Nullable ReadableFile descriptor;
    private boolean mayReopen = true;

    CachedFile(FileSystem files, Path path) throws IOException {
      this.files = files;
      this.path = path;
      this.name = nameOf(path);
      this.descriptor = files.openUncached(path);
      this.size = descriptor.size();
    }

    @Override
    public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
      readLately = true;
      lock.readLock().lock();
      try {
        if (descriptor != null) {
          descriptor.read(offset, target, why);
          return;
        }
      } finally {
        lock.readLock().unlock();
      }
      lock.writeLock().lock();
      try {
        reopen().read(offset, target, why);
      } finally {
        lock.writeLock().unlock();
        evictDownTo(limit);
      }
    }

    private ReadableFile reopen() throws IOException {
      if (descriptor != null) {
        return descriptor;
      }
      if (!mayReopen) {
        throw new ClosedChannelException();
      }
      ReadableFile opened = openByName();
      if (opened.size() != size) {
        opened.close();
        throw new FileSystemException(name, null, "its size changed while it was in use");
      }
      descriptor = opened;
      reopens.increment();
      synchronized (DescriptorCache.this) {
        evictable.add(this);
      }
      return opened;
    }

    /** A read that fails counts as damage, so it must not fail for lack of a descriptor. */
    private ReadableFile openByName() throws IOException {
      try {
        return files.openUncached(path);
      } catch (NoSuchFileException missing) {
        throw missing;
      } catch (IOException perhapsTooManyOpenFiles) {
        evictDownTo(limit / 2);
        return files.openUncached(path);
      }
    }

    void pin() {
      lock.writeLock().lock();
      try {
        if (mayReopen) {
          reopen();
          if (!tryPin(this)) {
            release();
          }
        }
      } catch (IOException e) {
        // A damaged file must not prevent its own replacement. Its reads fail.
        LOG.warn("cannot keep {} open: {}", path, e.toString());
      } finally {
        mayReopen = false;
        lock.writeLock().unlock();
      }
    }

    private void release() throws IOException {
      ReadableFile open = descriptor;
      descriptor = null;
      if (open != null) {
        open.close();
      }
    }

    @Override
    public long size() {
      return size;
    }

    @Override
    public void close() throws IOException {
      lock.writeLock().lock();
      try {
        mayReopen = false;
        remove(this);
        release();
      } finally {
        lock.writeLock().unlock();
      }
    }
  }
}

package io.silkkv.raftsm.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.v1.HistoryRecord;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of one shard on this node. They may have holes: while the shard was not watched,
 * where a checkpoint took the replica forward, or where a file failed. A read never crosses one.
 *
 * <p>A restart replays the log from the last flush and records it again in a new file, which
 * overrides older ones from its first sequence on.
 *
 * <p>Thread-safe. {@code writing} is held during file operations, and the monitor, a leaf, is not.
 */
final class ShardHistory implements ChangeRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(ShardHistory.class);

  /** Of all shards. Beyond, whoever records writes the file too, and so waits for the disk. */
  private static final long MEMORY_BYTES = 32 << 20;

  private static final long RECORD_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long shardId;
  private final HistoryFiles files;
  private final Object writing = new Object();

  /** Oldest first. Changed under {@code writing}. */
  private final List<HistoryFile> stored = new CopyOnWriteArrayList<>();

  /**
   * The newest records. Written ones stay for a tick, so that watchers who keep up read no file.
   */
  @GuardedBy("this")
  private final List<HistoryBlock> recent = new ArrayList<>();

  /** How many of them are in files. */
  @GuardedBy("this")
  private int written;

  @GuardedBy("writing")
  private @Nullable Tail tail;

  @GuardedBy("writing")
  private boolean failing;

  // Written by the store.
  private volatile long reached = NodeHistory.ABSENT;

  /** Written under the monitor. */
  private volatile int awaiting;

  /** The file that is being written. */
  private static final class Tail {
    private final HistoryFile file;
    private final WritableFile out;
    private final long createdNanos;
    private long upTo;
    private long syncedBytes;

    Tail(HistoryFile file, WritableFile out) {
      this.file = file;
      this.out = out;
      this.createdNanos = file.writtenNanos();
      this.upTo = file.after();
    }
  }

  ShardHistory(long shardId, HistoryFiles files) {
    this.shardId = shardId;
    this.files = files;
  }

  void found(HistoryFile file) {
    stored.add(file);
  }

  @Override
  public void record(HistoryRecord record) {
    HistoryBlock block = HistoryBlock.of(record);
    synchronized (this) {
      recent.add(block);
    }
    if (files.memoryBytes().addAndGet(block.size()) > MEMORY_BYTES) {
      write();
      forgetWritten();
    }
  }

  @Override
  public void reached(long sequence) {
    reached = sequence;
    if (awaiting > 0) {
      synchronized (this) {
        notifyAll();
      }
    }
  }

  long reached() {
    return reached;
  }

  @Override
  public void sync(long sequence) {
    awaitRecords(sequence);
    synchronized (writing) {
      write();
      Tail open = tail;
      try {
        if (open != null) {
          sync(open);
        }
      } catch (IOException e) {
        failed(e);
      }
    }
  }

  /** An ingest begins its own flush, just before it is recorded. */
  private synchronized void awaitRecords(long sequence) {
    long deadline = files.now() + RECORD_WAIT_NANOS;
    awaiting = awaiting + 1;
    try {
      while (reached >= 0 && reached < sequence && deadline - files.now() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - files.now());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      awaiting = awaiting - 1;
    }
  }

  @Override
  public void close() {
    reached(NodeHistory.ABSENT);
    synchronized (writing) {
      write();
      endFile();
    }
  }

  /** Writes what is new, and ends a file that has had its time. */
  void tick() {
    forgetWritten();
    synchronized (writing) {
      write();
      if (tail != null && files.now() - tail.createdNanos > files.options().fileNanos()) {
        endFile();
      }
    }
  }

  void delete(HistoryFile file) {
    synchronized (writing) {
      if (tail != null && tail.file == file) {
        abandon();
      }
      stored.remove(file);
      try {
        files.delete(file);
      } catch (IOException e) {
        LOG.warn("shard {}: {} stays until the next start", shardId, file.path(), e);
      }
    }
  }

  /** Whether nothing is left of it. */
  synchronized boolean isGone() {
    return reached == NodeHistory.ABSENT && stored.isEmpty() && recent.isEmpty();
  }

  /** What memory holds of the records behind a sequence, until they have so many bytes. */
  synchronized List<HistoryBlock> recent(long after, int bytes) {
    int first = recent.size() - 1;
    while (first >= 0 && recent.get(first).after() > after) {
      first--;
    }
    List<HistoryBlock> found = new ArrayList<>();
    long next = after;
    long capacity = bytes;
    for (int i = first; i >= 0 && i < recent.size() && capacity > 0; i++) {
      HistoryBlock block = recent.get(i);
      if (block.upTo() <= next || block.after() > next) {
        break;
      }
      found.add(block);
      next = block.upTo();
      capacity -= block.size();
    }
    return found;
  }

  /** Like {@link #recent}, from memory or else from a file. */
  List<HistoryBlock> read(long after, int bytes) {
    List<HistoryBlock> inMemory = recent(after, bytes);
    if (!inMemory.isEmpty()) {
      return inMemory;
    }
    HistoryFile newest = null;
    long overridden = Long.MAX_VALUE;
    for (HistoryFile file : stored) {
      if (file.after() <= after) {
        newest = file;
        overridden = Long.MAX_VALUE;
      } else {
        overridden = Math.min(overridden, file.after());
      }
    }
    long limit = overridden;
    try {
      return newest == null
          ? List.of()
          : newest.read(after, bytes).stream().filter(block -> block.after() < limit).toList();
    } catch (NoSuchFileException expired) {
      return List.of();
    } catch (IOException e) {
      files.failures().increment();
      LOG.warn("shard {}: its history behind version {} cannot be read", shardId, after, e);
      return List.of();
    }
  }

  private synchronized void forgetWritten() {
    if (written > 0) {
      List<HistoryBlock> old = recent.subList(0, written);
      files.memoryBytes().addAndGet(-old.stream().mapToLong(HistoryBlock::size).sum());
      old.clear();
      written = 0;
    }
  }

  private void write() {
    synchronized (writing) {
      List<HistoryBlock> fresh;
      synchronized (this) {
        if (written == recent.size()) {
          return;
        }
        fresh = List.copyOf(recent.subList(written, recent.size()));
      }
      try {
        int from = 0;
        while (from < fresh.size()) {
          from += append(fresh.subList(from, fresh.size()));
        }
        failing = false;
      } catch (IOException e) {
        failed(e);
      }
      synchronized (this) {
        written += fresh.size();
      }
    }
  }

  /** Appends the first blocks that belong in one file; returns how many. */
  @GuardedBy("writing")
  private int append(List<HistoryBlock> blocks) throws IOException {
    long after = blocks.get(0).after();
    long limit = files.options().fileBytes();
    if (tail != null && (tail.upTo != after || tail.file.size() >= limit)) {
      endFile();
    }
    Tail open = tail != null ? tail : beginFile(after);
    int count = 0;
    long size = open.file.size();
    do {
      open.upTo = blocks.get(count).upTo();
      size += blocks.get(count++).size();
    } while (count < blocks.size() && blocks.get(count).after() == open.upTo && size < limit);
    open.file.append(open.out, blocks.subList(0, count), files.now());
    return count;
  }

  @GuardedBy("writing")
  private Tail beginFile(long after) throws IOException {
    HistoryFile file = files.add(shardId, after);
    try {
      Tail open = new Tail(file, files.create(file));
      stored.add(file);
      tail = open;
      return open;
    } catch (IOException e) {
      files.delete(file);
      throw e;
    }
  }

  @GuardedBy("writing")
  private void endFile() {
    try {
      if (tail != null) {
        sync(tail);
        abandon();
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  private void sync(Tail open) throws IOException {
    if (open.syncedBytes < open.file.size()) {
      open.out.sync();
      if (open.syncedBytes == 0) {
        files.syncNames();
      }
      open.syncedBytes = open.file.size();
    }
  }

  /** The data is safe without its history, and other replicas have that too. */
  @GuardedBy("writing")
  private void failed(IOException cause) {
    files.failures().increment();
    if (!failing) {
      LOG.warn("shard {}: this node loses a part of its history for watchers", shardId, cause);
    }
    failing = true;
    abandon();
  }

  /** The file is neither written nor synced again. */
  @GuardedBy("writing")
  private void abandon() {
    Tail open = tail;
    tail = null;
    try {
      if (open != null) {
        open.out.close();
      }
    } catch (IOException e) {
      LOG.warn("shard {}: a file of its history cannot be closed", shardId, e);
    }
  }
}

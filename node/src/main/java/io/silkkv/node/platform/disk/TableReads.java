package io.silkkv.node.platform.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.ForwardingFileSystem.ForwardingReadableFile;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open SST and blob files of one volume. It times their reads beneath the I/O scheduler, whose
 * throttling so does not count, and probes them, since a follower may read nothing by itself.
 * Thread-safe; the lock is a leaf and not held during I/O.
 */
public final class TableReads {
  private static final Logger LOG = LoggerFactory.getLogger(TableReads.class);
  private static final int PROBE_BYTES = 4_096;

  private final LongSupplier nanoTime;
  private final ReadTimes times = new ReadTimes();

  // Confined to the thread that probes.
  private final ByteBuffer block = ByteBuffer.allocate(PROBE_BYTES);
  private final SplittableRandom offsets;

  /** In the order of their next probes. */
  @GuardedBy("this")
  private final Set<TimedFile> open = new LinkedHashSet<>();

  /** Of the latest slow read since the last probe began; written by any reader. */
  private volatile @Nullable TimedFile suspect;

  public TableReads(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.offsets = new SplittableRandom(nanoTime.getAsLong());
  }

  public ReadTimes times() {
    return times;
  }

  /** Takes over a file that was just opened. Other than SST and blob files stay as they are. */
  ReadableFile timed(Path path, ReadableFile file) {
    if (!path.toString().endsWith(".sst") || file.size() == 0) {
      return file;
    }
    TimedFile timed = new TimedFile(file);
    synchronized (this) {
      open.add(timed);
    }
    return timed;
  }

  /**
   * Reads a random block of the next file. A file that was slow comes first for as long as it is,
   * or a node with a few bad files would seem healthy once it has no clients. For one thread.
   */
  public void probe() {
    TimedFile file = next();
    if (file == null) {
      times.tableProbed(-1);
      return;
    }
    long offset = offsets.nextLong(file.size()) / PROBE_BYTES * PROBE_BYTES;
    block.clear().limit((int) Math.min(PROBE_BYTES, file.size() - offset));
    long began = nanoTime.getAsLong();
    try {
      file.read(offset, block, IoClass.METADATA);
    } catch (IOException e) {
      // It was closed meanwhile, or has a damage that its engine must find.
      LOG.debug("the probe of an SST file failed", e);
    }
    times.tableProbed(nanoTime.getAsLong() - began);
  }

  private synchronized @Nullable TimedFile next() {
    TimedFile file = suspect;
    suspect = null;
    if (open.isEmpty()) {
      return null;
    }
    if (file == null || !open.contains(file)) {
      file = open.iterator().next();
    }
    open.remove(file);
    open.add(file);
    return file;
  }

  private final class TimedFile extends ForwardingReadableFile {
    TimedFile(ReadableFile file) {
      super(file);
    }

    @Override
    public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
      int bytes = target.remaining();
      long began = nanoTime.getAsLong();
      int depth = times.begins();
      try {
        super.read(offset, target, why);
      } finally {
        if (times.ends(depth, bytes, nanoTime.getAsLong() - began) >= ReadTimes.HEALTHY_NANOS) {
          suspect = this;
        }
      }
    }

    @Override
    public void close() throws IOException {
      synchronized (TableReads.this) {
        open.remove(this);
      }
      super.close();
    }
  }
}

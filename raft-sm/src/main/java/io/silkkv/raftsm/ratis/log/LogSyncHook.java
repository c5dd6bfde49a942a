package io.silkkv.raftsm.ratis.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Runs SilkKV's own work between each fsync of a Ratis log and its acknowledgement. For a new
 * segment, it syncs the directory, which Ratis leaves out, and installs a {@link SegmentChannel}.
 * Then it moves the {@link LogEndMarker}.
 *
 * <p>Ratis has no callback for that moment. But its log thread asks for a future before an fsync or
 * a truncation, and calls {@code get()} on it right after. That call does the work. When it fails,
 * the log has failed.
 *
 * <p>Thread-safe. The lock is taken under that of Ratis' log, so nothing here calls Ratis.
 */
public final class LogSyncHook implements StateMachine.DataApi {
  /** What a sync writes beside its entries, on average: the rest of their first and last page. */
  private static final int SYNC_BYTES = 4096;

  /** Is told of each sync. */
  public interface Writes {
    /**
     * @param bytes an estimate of the segment's pages that it wrote
     * @param zeros those of them that only preallocate it
     * @param extended whether the file system had to commit metadata too
     */
    void accept(long bytes, long zeros, boolean extended);
  }

  /** Ratis' writer of the open segment. */
  public interface Output {
    /** Returns the channel that it uses from now on; null if the writer is not within reach yet. */
    @Nullable SegmentChannel takeOver(ZerosAhead zeros) throws IOException;
  }

  private final FileSystem files;
  private final Path log;
  private final LogEndMarker endMarker;
  private final LogSyncs syncs;
  private final Output output;
  private final Writes written;
  private final BiConsumer<String, Throwable> fatal;

  /** The segment that is being written, once its name is durable. */
  @GuardedBy("this")
  private @Nullable Path segment;

  @GuardedBy("this")
  private @Nullable SegmentChannel channel;

  private final ZerosAhead zeros = new ZerosAhead();

  /** Of all entries in that segment: Ratis rolls when the term changes. */
  @GuardedBy("this")
  private long term;

  /** Stands for the newest truncation while it is queued. Writes ahead of it may not stay. */
  @GuardedBy("this")
  private @Nullable Object truncation;

  /** Written under the lock, read without it. */
  private volatile boolean truncating;

  /** Null before the first sync. */
  private volatile @Nullable Thread logThread;

  /**
   * @param fatal told when the process has to end
   */
  public LogSyncHook(
      FileSystem files,
      Path log,
      LogEndMarker endMarker,
      LogSyncs syncs,
      Output output,
      Writes written,
      BiConsumer<String, Throwable> fatal) {
    this.files = files;
    this.log = log;
    this.endMarker = endMarker;
    this.syncs = syncs;
    this.output = output;
    this.written = written;
    this.fatal = fatal;
  }

  /** The last entry that may be acknowledged. */
  public long durableIndex() {
    return durableEnd().index();
  }

  /** That entry, with its term. */
  public LogEnd durableEnd() {
    return endMarker.end();
  }

  /**
   * Whether Ratis' flush index may still count entries that are removed: from a truncation to the
   * first sync after it. The request that truncates also brings an entry, so that sync comes.
   */
  public boolean isTruncating() {
    return truncating;
  }

  /** Whether the caller is the thread that syncs the log. */
  public boolean isOnLogThread() {
    return Thread.currentThread().equals(logThread);
  }

  @Override
  public CompletableFuture<Void> flush(long index) {
    logThread = Thread.currentThread();
    syncs.began();
    return new Afterwards(() -> {
      synced(index);
      syncs.ended(index);
    });
  }

  private synchronized void synced(long index) throws IOException {
    if (channel != null && channel.isOpen()) {
      SegmentChannel.Written sync = channel.lastSync();
      written.accept(sync.bytes() + SYNC_BYTES, sync.zeros(), sync.extended());
    } else {
      // It went through Ratis' own channel, so its size is unknown.
      written.accept(SYNC_BYTES, 0, true);
      channel = output.takeOver(zeros);
    }
    // It loses its name by a roll, or if somebody deletes it.
    if (segment == null || !files.exists(segment)) {
      Path open = Segment.open(files, log);
      if (open == null) {
        throw new IOException("the open segment in " + log + " was deleted");
      }
      files.syncDirectory(log);
      term = SegmentScan.firstTerm(files, open);
      segment = open;
    }
    if (truncation == null) {
      truncating = false;
      endMarker.advance(new LogEnd(term, index));
    }
  }

  @Override
  public synchronized CompletableFuture<Void> truncate(long firstRemoved) {
    try {
      endMarker.retreat(firstRemoved - 1);
    } catch (ClosedChannelException stopping) {
      throw new UncheckedIOException(stopping);
    } catch (IOException failure) {
      fatal.accept("cannot write in " + endMarker.directory(), failure);
      throw new UncheckedIOException(failure);
    }
    Object queued = new Object();
    truncation = queued;
    truncating = true;
    return new Afterwards(() -> truncated(queued));
  }

  private synchronized void truncated(Object done) {
    // The next segment may get the name of a deleted one.
    segment = null;
    if (done.equals(truncation)) {
      truncation = null;
    }
  }

  /** A durable checkpoint replaces the log. */
  public synchronized void installing(LogEnd checkpoint) {
    try {
      endMarker.advance(checkpoint);
    } catch (IOException failure) {
      fatal.accept("cannot write in " + endMarker.directory(), failure);
    }
  }

  private interface Action {
    void run() throws IOException;
  }

  /** Runs an action on the thread that waits for it. */
  private static final class Afterwards extends CompletableFuture<Void> {
    private final Action action;

    Afterwards(Action action) {
      this.action = action;
    }

    @Override
    public Void get() throws InterruptedException, ExecutionException {
      try {
        action.run();
        complete(null);
      } catch (IOException failure) {
        completeExceptionally(failure);
      }
      return super.get();
    }
  }
}

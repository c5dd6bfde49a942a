package io.silkkv.raftsm.apply;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.Split;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The engine of a replica and everything that must change together with it: the session table, and
 * the rule when the memtable is closed.
 *
 * <p>Locks: one mutex covers applying and rotating, so that the table stored with a flush describes
 * exactly the flushed position. It is the outermost lock: engine locks are taken inside it. Engine
 * callbacks never wait for it, because a thread that applies may itself wait for a flush to free
 * memory; they leave a wish instead, which whoever holds the mutex fulfils after releasing it.
 */
public final class ReplicaStore implements AutoCloseable {
  private final FileSystem files;
  private final Path directory;
  private final EngineOpener opener;
  private final SessionOptions sessionOptions;
  private final long unflushedLogBytesLimit;
  private final StoreListener listener;
  private final CheckpointSwap swap;
  private final EngineReference reference = new EngineReference();
  private final ReentrantLock mutex = new ReentrantLock();

  @GuardedBy("mutex")
  private @Nullable Open open;

  @GuardedBy("mutex")
  private long logBytesSinceRotation;

  /**
   * Applying failed half-way: the session table may describe commands that the engine does not
   * hold. It must never be stored; a restart starts from the last one that was.
   */
  @GuardedBy("mutex")
  private boolean broken;

  /**
   * Newest index that readers may have seen. An engine that is behind it, because it just took the
   * place of another one, is not shown before it has caught up: reads never go back in time.
   */
  @GuardedBy("mutex")
  private long seen = -1;

  @GuardedBy("mutex")
  private boolean shown;

  private volatile boolean rotationWanted;
  private volatile int sessionCount;
  private volatile LogPosition applied = LogPosition.NONE;

  /** The first key that was given to another shard, as far as readers may have seen it. */
  private volatile @Nullable Slice end;

  /** An engine in use. */
  private record Open(StorageEngine engine, ShardState state, CommandApplier applier) {}

  /**
   * @param directory the replica's own directory; those of other shards lie beside it and have
   *     their ids as names
   * @param unflushedLogBytesLimit bytes of applied log after which the memtable is closed however
   *     small it is, because a restart replays them and the log cannot be purged
   */
  public ReplicaStore(
      FileSystem files,
      Path directory,
      EngineOpener opener,
      SessionOptions sessionOptions,
      long unflushedLogBytesLimit,
      StoreListener listener) {
    this.files = files;
    this.directory = directory;
    this.opener = opener;
    this.sessionOptions = sessionOptions;
    this.unflushedLogBytesLimit = unflushedLogBytesLimit;
    this.listener = listener;
    this.swap = new CheckpointSwap(files, directory);
  }

  /** Whether there is data of a replica in its directory. */
  public static boolean hasData(FileSystem files, Path directory) throws IOException {
    return new CheckpointSwap(files, directory).exists();
  }

  /** Whether a replica was ever opened in a directory. */
  public static boolean wasOpened(FileSystem files, Path directory) throws IOException {
    return files.exists(new CheckpointSwap(files, directory).engine());
  }

  /**
   * Finishes a swap that a crash interrupted and opens the engine. One that is too damaged to be
   * opened is set aside and an empty one takes its place; the listener is told.
   *
   * @return the position after which the log must be replayed
   * @throws EngineException when the engine's files cannot be used
   */
  public LogPosition open() throws IOException {
    mutex.lock();
    try {
      if (open != null) {
        throw new IllegalStateException("already open: " + swap.engine());
      }
      swap.finish();
      try {
        return openEngine();
      } catch (CorruptionException damage) {
        swap.setAside();
        LogPosition empty = openEngine();
        listener.damaged(damage);
        return empty;
      }
    } finally {
      mutex.unlock();
    }
  }

  /**
   * Applies an entry.
   *
   * @param logBytes size of the entry, counted against the limit of un-flushed log
   * @return one result per command, in order; null when the engine holds the entry already, because
   *     it was replaced by one that is ahead: then nobody knows the results
   */
  public @Nullable List<CommandResult> apply(LogEntry entry, long term, long index, long logBytes) {
    mutex.lock();
    try {
      Open now = requireOpen();
      return index <= applied.index() ? null : applyNow(now, entry, term, index, logBytes);
    } catch (RuntimeException | Error failure) {
      broken = true;
      throw failure;
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  @GuardedBy("mutex")
  private List<CommandResult> applyNow(
      Open now, LogEntry entry, long term, long index, long logBytes) {
    Split wanted = entry.split();
    Split split = wanted != null && now.state().holds(wanted.at()) ? wanted : null;
    if (split != null) {
      divide(now, split);
    }
    List<CommandResult> results = now.applier().apply(entry, term, index);
    sessionCount = now.state().sessions().size();
    applied = now.engine().applied();
    show(now);
    logBytesSinceRotation += logBytes;
    if (split != null) {
      listener.split(split.newShardId());
    }
    // A split becomes durable at once, so that no restart repeats it.
    if (split != null
        || rotationWanted
        || logBytesSinceRotation >= unflushedLogBytesLimit
        || now.engine().wantsRotation()) {
      // A flush that fails is reported through the listener.
      CompletableFuture<LogPosition> unused = rotate(now);
    }
    return results;
  }

  /**
   * Makes the new shard's replica on this node: a checkpoint of this one, as the log before the
   * split left it, and so the same on all nodes. Whoever applies waits for the flush; the leader
   * has flushed just before it proposed the split, and the files are only linked.
   */
  @GuardedBy("mutex")
  private void divide(Open now, Split split) {
    Path sibling = directory.resolveSibling(Long.toString(split.newShardId()));
    try {
      LogPosition unused = rotate(now).join();
      new CheckpointSwap(files, sibling).begin(target -> now.engine().checkpoint(target));
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot make the new shard in " + sibling, failure);
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof EngineException cause ? cause : failure;
    }
    // Before the keys are deleted here: readers look at it after they have read.
    end = split.at().copy();
  }

  /** Notes an entry that holds no commands: Raft's own entries have indices too. */
  public void skip(long term, long index) {
    mutex.lock();
    try {
      Open now = requireOpen();
      if (index > applied.index()) {
        skipNow(now, term, index);
      }
    } catch (RuntimeException | Error failure) {
      broken = true;
      throw failure;
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  @GuardedBy("mutex")
  private void skipNow(Open now, long term, long index) {
    now.applier().skip(term, index);
    applied = now.engine().applied();
    show(now);
  }

  /** Makes everything that is applied now durable. The future completes with its position. */
  public CompletableFuture<LogPosition> flush() {
    mutex.lock();
    try {
      return rotate(requireOpen());
    } catch (EngineException failure) {
      return CompletableFuture.failedFuture(failure);
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  /** The engine, for readers; the same object for ever. */
  public StorageEngine engine() {
    return reference;
  }

  /** How far the log is applied; also known while the engine is closed. */
  public LogPosition applied() {
    return applied;
  }

  /**
   * The first key that this shard has given to another one; null when it never did. Whoever has
   * read a key asks this afterwards: from here on, what was found counts for nothing.
   */
  public @Nullable Slice end() {
    return end;
  }

  /** Number of clients whose writes are remembered. */
  public int sessionCount() {
    return sessionCount;
  }

  /** Frees the space of a checkpoint that nobody receives or waits for. */
  public void dropIncoming() throws IOException {
    swap.deleteDirectory(swap.incoming());
  }

  /** Where to receive a checkpoint. It may hold what an interrupted attempt left. */
  public Path incoming() {
    return swap.incoming();
  }

  /** The same for a checkpoint that is to replace a damaged engine. */
  public Path repairDirectory() {
    return swap.repair();
  }

  /** How far the engine in use is durable; asks it, so never too much when it was replaced. */
  public LogPosition flushed() {
    return reference.flushed();
  }

  /**
   * Puts the checkpoint of {@link #repairDirectory} in the place of the engine and applies the log
   * again from there to where the replica was. When the checkpoint is ahead of the replica, the
   * entries up to it will be passed over by {@link #apply} and {@link #skip}.
   *
   * @param offered what the checkpoint reflects
   * @return how many entries were applied again
   * @throws IOException when the log does not reach back to the checkpoint, or another checkpoint
   *     waits to be swapped in: nothing has changed. Any other failure leaves a replica that only a
   *     restart brings back
   */
  public long replace(LogPosition offered, LogTail tail) throws IOException {
    mutex.lock();
    try {
      if (tail.firstIndex() > offered.index() + 1) {
        throw new IOException(
            "the checkpoint ends at index "
                + offered.index()
                + ", and the log of this replica begins at "
                + tail.firstIndex());
      }
      long reached = applied.index();
      swap.commit(swap.repair());
      return replay(reached, tail);
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  @GuardedBy("mutex")
  private long replay(long reached, LogTail tail) {
    try {
      closeEngine();
      swap.finish();
      long from = openEngine().index();
      for (long index = from + 1; index <= reached; index++) {
        LogTail.Entry entry = tail.entry(index);
        LogEntry commands = entry.commands();
        if (commands == null) {
          skipNow(requireOpen(), entry.term(), index);
        } else {
          List<CommandResult> unused =
              applyNow(requireOpen(), commands, entry.term(), index, entry.bytes());
        }
      }
      return Math.max(0, reached - from);
    } catch (IOException failure) {
      broken = true;
      throw new UncheckedIOException(failure);
    } catch (RuntimeException | Error failure) {
      broken = true;
      throw failure;
    }
  }

  /**
   * Declares that the incoming files are complete and durable. From here on the checkpoint is used
   * at the next {@link #reopen} or {@link #open}, whichever comes first.
   *
   * @throws IOException also when an earlier checkpoint still waits for that
   */
  public void commitIncoming() throws IOException {
    // Not while an earlier checkpoint is being swapped in.
    mutex.lock();
    try {
      swap.commit(swap.incoming());
    } finally {
      mutex.unlock();
      rotateIfWanted();
    }
  }

  /**
   * Closes the engine, swaps in the committed checkpoint if there is one, and opens what is there.
   *
   * @return the position after which the log must be replayed
   */
  public LogPosition reopen() throws IOException {
    mutex.lock();
    try {
      closeEngine();
      swap.finish();
      return openEngine();
    } finally {
      mutex.unlock();
    }
  }

  /** Closes the engine without flushing: the log holds what is missing. Idempotent. */
  @Override
  public void close() {
    mutex.lock();
    try {
      closeEngine();
    } finally {
      mutex.unlock();
    }
  }

  @GuardedBy("mutex")
  private LogPosition openEngine() throws IOException {
    StorageEngine engine = opener.open(swap.engine(), new Callbacks());
    ShardState state;
    try {
      swap.syncNames();
      state = ShardState.decode(engine.attachment(), sessionOptions);
    } catch (IOException | RuntimeException | Error failure) {
      engine.close();
      throw failure;
    }
    Open opened = new Open(engine, state, new CommandApplier(engine, state));
    open = opened;
    sessionCount = state.sessions().size();
    logBytesSinceRotation = 0;
    broken = false;
    rotationWanted = false;
    applied = engine.applied();
    show(opened);
    return engine.flushed();
  }

  /** Lets readers see the engine, unless they have seen a later state than it holds. */
  @GuardedBy("mutex")
  private void show(Open now) {
    if (!shown && applied.index() >= seen) {
      shown = true;
      end = now.state().end();
      reference.set(now.engine());
    }
  }

  @GuardedBy("mutex")
  private void closeEngine() {
    if (open != null) {
      seen = Math.max(seen, applied.index());
      shown = false;
      reference.set(null);
      open.engine().close();
      open = null;
    }
  }

  @GuardedBy("mutex")
  private Open requireOpen() {
    if (open == null) {
      throw new EngineClosedException(swap.engine().toString());
    }
    if (broken) {
      throw new EngineClosedException(
          swap.engine() + " (a log entry could not be applied; restart the node)");
    }
    return open;
  }

  @GuardedBy("mutex")
  private CompletableFuture<LogPosition> rotate(Open now) {
    rotationWanted = false;
    logBytesSinceRotation = 0;
    return now.engine().rotate(now.state().encode());
  }

  /** The mutex must not be held: it is tried, and the holder looks again after releasing it. */
  private void rotateIfWanted() {
    while (rotationWanted && mutex.tryLock()) {
      try {
        if (rotationWanted && open != null && !broken) {
          CompletableFuture<LogPosition> unused = rotate(open);
        }
        rotationWanted = false;
      } finally {
        mutex.unlock();
      }
    }
  }

  private final class Callbacks implements EngineListener {
    @Override
    public void flushWanted() {
      rotationWanted = true;
      rotateIfWanted();
    }

    @Override
    public void flushed(LogPosition position) {
      listener.flushed(position);
    }

    @Override
    public void damaged(CorruptionException cause) {
      listener.damaged(cause);
    }

    @Override
    public void failed(EngineException cause) {
      listener.failed(cause);
    }
  }
}

package io.silkkv.raftsm.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges a replica's log as {@link LogRetention} says: after a start, after a snapshot, and when
 * the slowest member has caught up. Ratis' own purge counts entries, not bytes, and runs at a
 * snapshot only, so an idle shard would keep hundreds of MiB. Thread-safe, without locks.
 */
public final class LogPurger {
  private static final Logger LOG = LoggerFactory.getLogger(LogPurger.class);

  private final FileSystem files;
  private final RaftServer.Division division;
  private final long preservedEntries;
  private final BooleanSupplier allowed;

  /** Whether a task waits or runs. */
  private final AtomicBoolean underWay = new AtomicBoolean();

  /** What the last purge went by. Written by the task. */
  private volatile LogRetention done = new LogRetention(-1, -1, -1, 0);

  /**
   * @param preservedEntries flushed entries that stay for a member that lacks them
   * @param allowed whether flushed entries may go now; may block
   */
  public LogPurger(
      FileSystem files,
      RaftServer.Division division,
      long preservedEntries,
      BooleanSupplier allowed) {
    this.files = files;
    this.division = division;
    this.preservedEntries = preservedEntries;
    this.allowed = allowed;
  }

  /**
   * Purges on the executor if there may be something to purge. To be called now and then.
   *
   * @param flushed index of the snapshot that Ratis knows
   */
  public void tick(long flushed, Executor executor) {
    LogRetention before = done;
    boolean settled = before.flushed() == flushed && before.committedByAll() >= flushed;
    if (settled || !underWay.compareAndSet(false, true)) {
      return;
    }
    try {
      executor.execute(() -> purge(flushed));
    } catch (RejectedExecutionException busy) {
      underWay.set(false);
    }
  }

  private void purge(long flushed) {
    try {
      RaftLog log = division.getRaftLog();
      var now =
          new LogRetention(flushed, committedByAll(), log.getNextIndex() - 1, preservedEntries);
      boolean news = flushed != done.flushed() || now.committedByAll() > done.committedByAll();
      // A snapshot beyond the log is a checkpoint. Ratis installs it, and would drop a queued
      // purge.
      if (news && log.getTermIndex(flushed) != null && allowed.getAsBoolean()) {
        purge(log, now);
      }
    } catch (IllegalStateException | IllegalArgumentException closed) {
      LOG.debug("the log of {} is not open", division.getMemberId(), closed);
    } finally {
      underWay.set(false);
    }
  }

  private void purge(RaftLog log, LogRetention now) {
    Path directory = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    try {
      long index = now.purgeIndex(files, directory);
      if (index >= 0) {
        // Ratis reports a failure itself.
        var unused = log.purge(index);
      }
    } catch (NoSuchFileException rolled) {
      LOG.debug("a segment was renamed; the next tick looks again", rolled);
      return;
    } catch (IOException failure) {
      LOG.warn("cannot purge the log in {} until the next flush", directory, failure);
    }
    done = now;
  }

  /** -1 while that of some member is unknown. */
  private long committedByAll() {
    Collection<CommitInfoProto> known = division.getCommitInfos();
    return known.size() < division.getRaftConf().getAllPeers().size()
        ? -1
        : known.stream().mapToLong(CommitInfoProto::getCommitIndex).min().orElse(-1);
  }
}

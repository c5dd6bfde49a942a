package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges a group's log as {@link LogRetention} says: after a start, after a snapshot, and twice a
 * second while a member lags. Ratis' own purge counts entries, not bytes, and runs at a snapshot
 * only, so an idle group would keep hundreds of MiB. Thread-safe, without locks.
 */
public final class LogPurger {
  private static final Logger LOG = LoggerFactory.getLogger(LogPurger.class);
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final RaftServer.Division division;
  private final LogBudget budget;
  private final BooleanSupplier allowed;
  private final LogReclaimer reclaimer;

  /** Used by the task only. */
  private final LogRetention retention;

  /** Whether a task waits or runs. */
  private final AtomicBoolean underWay = new AtomicBoolean();

  /** Written by the task. */
  private volatile Round done = new Round(-1, false, 0);

  private record Round(long flushed, boolean repeat, long nanos) {}

  /**
   * @param garbage where purged segments wait to be freed, on the log's file system
   * @param budget shared by the groups of the node
   * @param allowed whether flushed entries may go now; may block
   */
  public LogPurger(
      FileSystem files,
      RaftServer.Division division,
      Path garbage,
      LogBudget budget,
      BooleanSupplier allowed) {
    Path directory = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    this.division = division;
    this.budget = budget;
    this.allowed = allowed;
    this.reclaimer = new LogReclaimer(files, directory, garbage);
    this.retention = new LogRetention(files, directory, budget);
  }

  /**
   * Purges on the executor if there may be something to purge. To be called every 100 ms or so.
   *
   * @param flushed index of the snapshot that Ratis knows
   */
  public void tick(long flushed, Executor executor) {
    reclaimer.tick(executor);
    Round before = done;
    boolean due =
        before.flushed() != flushed
            || (before.repeat() && budget.now() - before.nanos() >= PERIOD_NANOS);
    if (!due || !underWay.compareAndSet(false, true)) {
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
      // A snapshot beyond the log is a checkpoint. Ratis installs it, and would drop a queued
      // purge.
      if (log.getTermIndex(flushed) == null || !allowed.getAsBoolean()) {
        return;
      }
      long index = retention.purgeIndex(flushed, log.getNextIndex() - 1, committed());
      if (index >= 0) {
        reclaimer.keepUntilPurged(index);
        // Ratis reports a failure itself.
        var _ = log.purge(index);
      }
      done = new Round(flushed, retention.membersLag(), budget.now());
    } catch (NoSuchFileException rolled) {
      LOG.debug("a segment was renamed; the next tick tries again", rolled);
    } catch (IOException failure) {
      LOG.warn("cannot purge the log of {} until the next flush", division.getMemberId(), failure);
      done = new Round(flushed, false, budget.now());
    } catch (IllegalStateException | IllegalArgumentException closed) {
      LOG.debug("the log of {} is not open", division.getMemberId(), closed);
    } finally {
      underWay.set(false);
    }
  }

  /** The commit index of each member. A leader also knows those that are being added. */
  private Map<String, Long> committed() {
    Map<String, Long> indexes = new HashMap<>();
    for (RaftPeer peer : division.getRaftConf().getAllPeers()) {
      indexes.put(peer.getId().toString(), LogRetention.UNKNOWN);
    }
    for (CommitInfoProto known : division.getCommitInfos()) {
      indexes.put(known.getServer().getId().toStringUtf8(), known.getCommitIndex());
    }
    return indexes;
  }
}

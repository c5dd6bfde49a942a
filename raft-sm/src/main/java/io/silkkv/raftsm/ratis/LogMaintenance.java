package io.silkkv.raftsm.ratis;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.host.HostedGroup;
import io.silkkv.raftsm.ratis.log.LogBudget;
import io.silkkv.raftsm.ratis.log.LogPurger;
import io.silkkv.raftsm.ratis.log.SegmentChannel;
import io.silkkv.raftsm.ratis.log.ZerosAhead;
import io.silkkv.raftsm.ratis.transport.CacheEviction;
import io.silkkv.raftsm.ratis.transport.CachedEntries;
import io.silkkv.raftsm.ratis.transport.SegmentOutput;
import io.silkkv.raftsm.ratis.transport.SegmentSize;
import java.io.IOException;
import java.util.concurrent.Executor;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Maintains an open Ratis log: sizes its segments, evicts cached entries that nobody needs, and
 * purges what is flushed. One thread ticks.
 */
final class LogMaintenance {
  private final RaftLog log;
  private final SegmentSize segments;
  private final CachedEntries cached;
  private final LogPurger purger;

  LogMaintenance(
      RaftServer.Division division, FileSystem files, ReplicaFiles own, LogBudget budget) {
    this.log = division.getRaftLog();
    LogCalls.announce(division, files);
    this.segments = new SegmentSize(log);
    this.cached = new CachedEntries(division);
    this.purger = new LogPurger(files, division, own.purgedLog(), budget, own.members()::durable);
  }

  /**
   * Call it every 100 ms; never waits.
   *
   * @param snapshotIndex of the snapshot that Ratis knows
   */
  void tick(HostedGroup group, long snapshotIndex, Executor background) {
    GroupState state = group.state();
    segments.follow(state.passed(), group.replayed().loggedBytes());
    boolean expectsReplay = !state.isIntact() || !group.preparations().isEmpty();
    if (!expectsReplay) {
      cached.tick();
    }
    if (state.isCurrent()) {
      purger.tick(snapshotIndex, background);
    }
  }

  /** See {@link SegmentOutput}. */
  SegmentChannel takeOverSegment(ZerosAhead zeros) throws IOException {
    return SegmentOutput.takeOver(log, zeros);
  }

  /** Ratis is about to close the log. Any thread may call it. */
  void beforeClose() {
    CacheEviction.stop(log);
  }
}

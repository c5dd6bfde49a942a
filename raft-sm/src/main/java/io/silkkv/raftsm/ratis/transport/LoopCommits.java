package io.silkkv.raftsm.ratis.transport;

import io.netty.channel.EventLoop;
import io.silkkv.raftsm.command.EntryCompression;
import io.silkkv.raftsm.options.RaftSettings;
import java.util.Arrays;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits a leader's entries on the group's event loop, which has read their acknowledgements, and
 * {@linkplain LoopApplier applies} them there. Ratis would wake one thread to commit, and that
 * another to apply. One per group.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>An entry is committed only once this leader and a majority of the voters have synced it.
 *   <li>The loop commits only commands of the leader's own term, under a list of voters that is
 *       committed and not changing. So Ratis sees each entry of members being committed.
 *   <li>It commits no entry whose append is still under way. Ratis notes who waits for an entry
 *       only after it is in the log, and its applying thread would answer nobody before that.
 *   <li>Whatever the loop does not commit is left to Ratis, as is all during a transfer, which
 *       waits for Ratis to see an acknowledgement.
 *   <li>Ratis' applying thread passes over what the loop has applied, and only then frees its
 *       places for entries in flight. It is woken long before those run out.
 * </ol>
 *
 * <p>Confined to the loop, but for the methods that say otherwise.
 */
final class LoopCommits {
  private static final Logger LOG = LoggerFactory.getLogger(LoopCommits.class);

  /** More are applied before Ratis' thread is woken. Else it comes by itself, within 100 ms. */
  private static final int UNPASSED_ENTRIES = 16;

  private final RaftServer.Division division;
  private final RaftLog log;
  private final LoopApplier applier;
  private final EventLoop loop;
  private final Collection<Appender> appenders;
  private final CachedEntries cache;
  private final Object serverState;
  private final Runnable ratisCommits;
  private final AtomicInteger transfers = new AtomicInteger();
  private final AtomicInteger appends = new AtomicInteger();
  private final AtomicBoolean woken = new AtomicBoolean();

  private long unpassedEntries;
  private long unpassedBytes;

  /**
   * @param appenders a view of those that run
   * @param ratisCommits makes Ratis look for entries to commit, on its own thread
   */
  LoopCommits(
      RaftServer.Division division,
      LoopApplier applier,
      EventLoop loop,
      Collection<Appender> appenders,
      Runnable ratisCommits) {
    this.division = division;
    this.log = division.getRaftLog();
    this.applier = applier;
    this.loop = loop;
    this.appenders = appenders;
    this.ratisCommits = ratisCommits;
    this.cache = new CachedEntries(division);
    this.serverState = RatisMember.SERVER_STATE.get(division);
  }

  /** Leaves all commits to Ratis until a transfer has ended. For any thread. */
  <T> CompletableFuture<T> during(Supplier<CompletableFuture<T>> transfer) {
    transfers.incrementAndGet();
    return CompletableFuture.completedFuture(transfer)
        .thenCompose(Supplier::get)
        .whenComplete((_, _) -> transfers.decrementAndGet());
  }

  /** Runs the append of a leader's entry. For any thread. */
  void appending(Runnable append) {
    appends.incrementAndGet();
    try {
      append.run();
    } finally {
      appends.decrementAndGet();
    }
  }

  /** This node's log has synced. For the log's thread. */
  void synced() {
    if (!division.getInfo().isLeader()) {
      return;
    }
    if (!isInCharge()) {
      ratisCommits.run();
    } else if (durableIndex(division.getRaftConf()) > log.getLastCommittedIndex()
        && woken.compareAndSet(false, true)) {
      try {
        loop.execute(this::commitAfterSync);
      } catch (RejectedExecutionException stopped) {
        ratisCommits.run();
      }
    }
  }

  private void commitAfterSync() {
    woken.set(false);
    if (!commit()) {
      ratisCommits.run();
    }
  }

  private boolean isInCharge() {
    RaftConfiguration voters = division.getRaftConf();
    return transfers.get() == 0
        && division.getInfo().isLeaderReady()
        && voters.getLogEntryIndex() <= log.getLastCommittedIndex()
        && voters.getPreviousPeers().isEmpty();
  }

  /** The last entry that this node and a majority have synced; -1 if that is not known here. */
  private long durableIndex(RaftConfiguration voters) {
    long own = log.getFlushIndex();
    long[] synced = new long[voters.getCurrentPeers().size()];
    Arrays.fill(synced, RaftLog.INVALID_LOG_INDEX);
    int known = 0;
    if (voters.getPeer(division.getId()) != null) {
      synced[known++] = own;
    }
    for (Appender appender : appenders) {
      if (voters.getPeer(appender.getFollowerId()) != null && known < synced.length) {
        synced[known++] = appender.getFollower().getMatchIndex();
      }
    }
    Arrays.sort(synced);
    return Math.min(own, ofMajority(synced));
  }

  private static long ofMajority(long[] sorted) {
    return sorted[(sorted.length - 1) / 2];
  }

  /**
   * Commits and applies what a majority has. For any thread.
   *
   * @return false if that is left to Ratis
   */
  boolean commit() {
    // Before all else: it only grows, so what holds below holds in this term or proves it over.
    long term = division.getInfo().getCurrentTerm();
    RaftConfiguration voters = division.getRaftConf();
    if (!loop.inEventLoop() || !isInCharge()) {
      return false;
    }
    try {
      long committed = log.getLastCommittedIndex();
      long durable = durableIndex(voters);
      if (durable <= committed) {
        return true;
      }
      long bytes = commandBytes(term, committed + 1, durable);
      if (bytes < 0 || appends.get() > 0 || !isUnchanged(term, voters)) {
        return false;
      }
      if (log.updateCommitIndex(durable, term, true)) {
        apply(durable, durable - committed, bytes);
      }
      return true;
    } catch (RuntimeException failure) {
      LOG.debug("{}: Ratis commits, if its log is still open", division.getMemberId(), failure);
      return false;
    }
  }

  /** Of a run of entries; -1 unless all are cached commands of the term. */
  private long commandBytes(long term, long first, long last) {
    long bytes = 0;
    for (long index = first; index <= last; index++) {
      LogEntryProto entry = cache.find(term, index);
      if (entry == null || !entry.hasStateMachineLogEntry()) {
        return -1;
      }
      bytes +=
          EntryCompression.uncompressedBytes(
              entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }
    return bytes;
  }

  @SuppressWarnings("ReferenceEquality") // Each change makes a new list.
  private boolean isUnchanged(long term, RaftConfiguration voters) {
    return division.getRaftConf() == voters
        && division.getInfo().isLeader()
        && division.getInfo().getCurrentTerm() == term;
  }

  private void apply(long committed, long entries, long bytes) {
    boolean applied = false;
    try {
      applied = applier.applyUpTo(committed, this::isInLog);
    } finally {
      unpassedEntries += entries;
      unpassedBytes += bytes;
      if (!applied
          || unpassedEntries >= UNPASSED_ENTRIES
          || unpassedBytes >= RaftSettings.UNPASSED_BYTES) {
        unpassedEntries = 0;
        unpassedBytes = 0;
        RatisMember.WAKE_UPDATER.run(serverState);
      }
    }
    appenders.forEach(Appender::committed);
  }

  @SuppressWarnings("ReferenceEquality") // An entry whose append has failed may look the same.
  private boolean isInLog(LogEntryProto entry) {
    return cache.find(entry.getTerm(), entry.getIndex()) == entry;
  }
}

package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.ReadGate;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeoutExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The old leader's last steps in a transfer. Ratis already refuses writes, and the target has the
 * whole log.
 *
 * <ol>
 *   <li>The leader applies the entries in flight, so that no write ends with an unknown outcome,
 *       and tells the target to apply them too.
 *   <li>It stops sending to the target. A candidate's answer to a heartbeat would depose the leader
 *       before the request for its vote, at the price of another fsync. The other followers still
 *       confirm reads.
 *   <li>It suspends its lease, and only then tells the target to campaign.
 * </ol>
 *
 * <p>Only the last step is needed for safety. The others have a time limit, because a slow disk may
 * be the reason for the transfer. One per group. Thread-safe.
 */
final class TransferFinish {
  private static final Logger LOG = LoggerFactory.getLogger(TransferFinish.class);

  /** The target may win its election some time after Ratis gave up waiting for it. */
  private static final Duration LEASE_PAUSE = Duration.ofSeconds(15);

  /** Longer than the 100 ms for which Ratis' apply thread can miss a commit. */
  private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

  private record Candidate(RaftPeerId peer, long term) {}

  private final Supplier<ReadGate> gate;
  private final LongSupplier nanoTime;
  private final TransferTimer timer = new TransferTimer(TimeoutExecutor.getInstance());

  /** The running appenders, by follower. */
  private final Map<RaftPeerId, Appender> appenders = new ConcurrentHashMap<>();

  /** Who was last told to campaign. */
  private volatile @Nullable Candidate invited;

  TransferFinish(Supplier<ReadGate> gate, LongSupplier nanoTime) {
    this.gate = gate;
    this.nanoTime = nanoTime;
  }

  /** Called under Ratis' lock, and so before any transfer to this follower. */
  void started(Appender appender) {
    timer.install(appender.getServer());
    appenders.put(appender.getFollowerId(), appender);
  }

  Collection<Appender> appenders() {
    return appenders.values();
  }

  void stopped(Appender appender) {
    appenders.remove(appender.getFollowerId(), appender);
  }

  /**
   * Waits until a follower has synced what is committed now, while writes go on. Ratis would refuse
   * them for as long as it waits for a lagging or stalled target.
   *
   * @return false if the follower is still behind at the time limit
   */
  boolean awaitCaughtUp(RaftPeerId target) {
    Appender appender = appenders.get(target);
    if (appender == null) {
      // Ratis has the answer for a stranger, and for a node that does not lead.
      return true;
    }
    long committed = appender.getRaftLog().getLastCommittedIndex();
    BooleanSupplier caughtUp =
        () ->
            appender.getFollower().getMatchIndex() >= committed
                || !appender.equals(appenders.get(target));
    await(caughtUp, nanoTime.getAsLong() + CATCH_UP_NANOS);
    return caughtUp.getAsBoolean();
  }

  /**
   * Takes the steps; blocks. If the target cannot be reached, the transfer fails and writes go on.
   * That throws nothing: after a prompt exception Ratis would refuse writes for the rest of the
   * term.
   */
  StartLeaderElectionReplyProto order(StartLeaderElectionRequestProto request, PeerCalls peers) {
    RaftPeerId target = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
    Appender appender = appenders.get(target);
    if (appender == null) {
      return StartLeaderElectionReplyProto.getDefaultInstance();
    }
    RaftServer.Division division = appender.getServer();
    Runnable abort;
    // Ratis sets the timeout under this lock, after it has started this thread.
    synchronized (division) {
      abort = timer.abortOfNewest();
    }
    drain(appender, request.getLeaderLastEntry().getIndex());
    long term = request.getLeaderLastEntry().getTerm();
    gate.get().suspendLease(term, LEASE_PAUSE);
    invited = new Candidate(target, term + 1);
    try {
      return peers.startLeaderElection(request);
    } catch (IOException | RuntimeException failure) {
      LOG.warn(
          "{}: cannot tell {} to take over: {}",
          division.getMemberId(),
          target,
          failure.toString());
      appender.pauseFor(Duration.ZERO);
      abort.run();
      return StartLeaderElectionReplyProto.getDefaultInstance();
    }
  }

  private void drain(Appender appender, long lastIndex) {
    long deadline = nanoTime.getAsLong() + DRAIN_NANOS;
    await(() -> appender.appliedIndex() >= lastIndex, deadline);
    appender.tellCommitted();
    await(() -> appender.getFollower().getCommitIndex() >= lastIndex, deadline);
    // One heartbeat period: a target that does not campaign must not miss its leader.
    appender.pauseFor(Duration.ofMillis(appender.getServer().properties().minRpcTimeoutMs() / 2));
    await(appender::isAnswered, deadline);
  }

  /** Ratis signals none of these conditions. The longer the wait, the rarer the polls. */
  private void await(BooleanSupplier condition, long deadline) {
    long began = nanoTime.getAsLong();
    while (!condition.getAsBoolean() && nanoTime.getAsLong() - deadline < 0) {
      LockSupport.parkNanos(Math.max(POLL_NANOS, (nanoTime.getAsLong() - began) / 16));
    }
  }

  /** Whether this node has told the candidate to campaign in this election. */
  boolean hasInvited(RequestVoteRequestProto election) {
    RaftPeerId peer = RaftPeerId.valueOf(election.getServerRequest().getRequestorId());
    return !election.getPreVote()
        && new Candidate(peer, election.getCandidateTerm()).equals(invited);
  }
}

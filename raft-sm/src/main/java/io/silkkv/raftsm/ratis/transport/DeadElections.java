package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.metrics.RaftMetrics;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a follower of a candidate that has no election. When a candidate cannot write its vote,
 * because the disk is full, the library ends the election and leaves the replica a candidate: it
 * waits for others, for ever. If they are in the same state, the group would have no leader even
 * when there is free space again.
 *
 * <p>Such a replica is told of a candidate with an empty log, in its own name. It does not vote for
 * it, but becomes a follower, and campaigns again when no leader comes. It leaves the first turn of
 * its timer to the others: each of its pre-votes sets their timers back, so it could keep sound
 * replicas from campaigning.
 *
 * <p>Nothing polls, so each way into that state must end in {@link #check}: the end of an
 * election's thread, a forced election that fails before it has one, and the end of a ban on votes.
 * Thread-safe.
 */
final class DeadElections {
  private static final Logger LOG = LoggerFactory.getLogger(DeadElections.class);

  private final Predicate<RaftGroupId> banned;
  private final Executor blocking;

  /** By group, the term in which a replica is to skip a turn. */
  private final Map<RaftGroupId, Long> skipping = new ConcurrentHashMap<>();

  /**
   * @param banned whether a replica must not campaign, and so has no election on purpose
   * @param blocking starts each task at once
   */
  DeadElections(Predicate<RaftGroupId> banned, Executor blocking) {
    this.banned = banned;
    this.blocking = blocking;
  }

  /** Checks the present election of a replica that has started, and each later one at its end. */
  void follow(RaftServer.Division division) {
    RaftMetrics.afterElection(division.getMemberId(), () -> check(division));
    check(division);
  }

  /** Returns at once, and acts when the replica's election, if it has one, has ended. */
  void check(RaftServer.Division division) {
    if (!division.getInfo().isCandidate()) {
      return;
    }
    Thread election = Campaigns.thread(division);
    blocking.execute(() -> {
      try {
        if (election != null) {
          election.join();
        }
        // A later term would depose a leader of this one. Only a vote for another needs it.
        dismiss(division, 0);
        dismiss(division, 1);
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    });
  }

  /** Whether a replica must let this turn of its timer pass. True once after each failure. */
  boolean skipsTurn(RaftServer.Division division) {
    Long term = skipping.remove(division.getMemberId().getGroupId());
    return term != null && term == division.getInfo().getCurrentTerm();
  }

  void forget(RaftGroupId group) {
    skipping.remove(group);
  }

  private void dismiss(RaftServer.Division division, int termsAhead) {
    RaftGroupId group = division.getMemberId().getGroupId();
    long term;
    // The library changes the role and starts the thread under this lock.
    synchronized (division) {
      DivisionInfo info = division.getInfo();
      // One that was removed from its group may have ended as a candidate.
      if (!info.isCandidate()
          || !info.isAlive()
          || banned.test(group)
          || Campaigns.thread(division) != null) {
        return;
      }
      term = info.getCurrentTerm() + termsAhead;
      skipping.put(group, term);
    }
    LOG.warn("{}: its election failed, and begins again", division.getMemberId());
    try {
      division
          .getRaftServer()
          .requestVote(
              RequestVoteRequestProto.newBuilder()
                  .setServerRequest(
                      RaftRpcRequestProto.newBuilder()
                          .setRequestorId(division.getId().toByteString())
                          .setReplyId(division.getId().toByteString())
                          .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
                  .setCandidateTerm(term)
                  .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
                  .build());
    } catch (IOException stillFull) {
      // It is a follower all the same.
      LOG.warn("{}: its term cannot be written yet", division.getMemberId(), stillFull);
    }
  }
}

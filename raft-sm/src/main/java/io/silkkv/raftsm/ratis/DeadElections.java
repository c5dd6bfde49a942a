package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.ratis.transport.Campaigns;
import io.silkkv.raftsm.ratis.transport.RaftTransport;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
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
 * Finds candidates whose election is over without a result. When a candidate cannot write its vote,
 * because the disk is full, the library ends the election's thread and leaves the replica a
 * candidate: it waits for others, for ever. If they are in the same state, the group would have no
 * leader even when there is free space again.
 *
 * <p>Such a replica is told of a candidate of the next term with an empty log, in its own name. It
 * does not vote for it, but becomes a follower, as it would for any candidate of a later term, and
 * campaigns again when no leader comes.
 *
 * <p>Confined to the thread that polls; the executor is told the rest.
 */
final class DeadElections {
  private static final Logger LOG = LoggerFactory.getLogger(DeadElections.class);

  /** A second of polls: between two rounds an election does without its thread for a moment. */
  private static final int POLLS = 10;

  private final RaftServer server;
  private final RaftTransport transport;
  private final Executor executor;

  /** How often in a row a group was found to be a candidate. */
  private final Map<RaftGroupId, Integer> polls = new HashMap<>();

  DeadElections(RaftServer server, RaftTransport transport, Executor executor) {
    this.server = server;
    this.transport = transport;
    this.executor = executor;
  }

  /** To be called for each group, every 100 ms. */
  void poll(RaftServer.Division division) {
    RaftGroupId group = division.getMemberId().getGroupId();
    // A replica that must not campaign is a candidate without one on purpose. One that
    // was removed from its group may have ended as a candidate.
    DivisionInfo info = division.getInfo();
    if (!info.isCandidate() || !info.isAlive() || transport.votesForbidden(group)) {
      polls.remove(group);
    } else if (polls.merge(group, 1, Integer::sum) >= POLLS && !Campaigns.hasThread(division)) {
      polls.remove(group);
      try {
        executor.execute(() -> again(division));
      } catch (RejectedExecutionException later) {
        LOG.debug("{}: its election begins again later", division.getMemberId(), later);
      }
    }
  }

  private void again(RaftServer.Division division) {
    LOG.warn("{}: its election failed, and begins again", division.getMemberId());
    try {
      server.requestVote(
          RequestVoteRequestProto.newBuilder()
              .setServerRequest(
                  RaftRpcRequestProto.newBuilder()
                      .setRequestorId(division.getId().toByteString())
                      .setReplyId(division.getId().toByteString())
                      .setRaftGroupId(
                          ProtoUtils.toRaftGroupIdProtoBuilder(
                              division.getMemberId().getGroupId())))
              .setCandidateTerm(division.getInfo().getCurrentTerm() + 1)
              .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
              .build());
    } catch (IOException stillFull) {
      // It is a follower all the same.
      LOG.warn("{}: its term cannot be written yet", division.getMemberId(), stillFull);
    }
  }
}

package io.silkkv.raftsm.ratis.transport;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's message to its successor that its lease has ended for good. It proves as much as the
 * leader's vote, but needs no disk. Ratis has no such message, so it travels as a pre-vote.
 *
 * <pre>
 * notice = RequestVote(preVote, toLeader, candidateTerm = the lease's term, an empty log)
 * reply  = success if the peer has understood it
 * </pre>
 */
final class LeaseNotice {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseNotice.class);

  static final RequestVoteReplyProto UNDERSTOOD =
      RequestVoteReplyProto.newBuilder()
          .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(true))
          .build();

  private LeaseNotice() {}

  static boolean is(RequestVoteRequestProto request) {
    return request.getPreVote() && request.getServerRequest().getToLeader();
  }

  /** Returns whether the successor has understood it. Blocks. */
  static boolean send(
      PeerCalls calls, RaftServer.Division leader, long term, RaftPeerId successor) {
    RequestVoteRequestProto notice =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(header(leader, successor).setToLeader(true))
            .setPreVote(true)
            .setCandidateTerm(term)
            .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
            .build();
    try {
      return calls.requestVote(notice).getServerReply().getSuccess();
    } catch (IOException | RuntimeException failure) {
      LOG.debug("{}: the promises of its voters end by time", leader.getMemberId(), failure);
      return false;
    }
  }

  static RaftRpcRequestProto.Builder header(RaftServer.Division from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.getId().toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(from.getMemberId().getGroupId()));
  }
}

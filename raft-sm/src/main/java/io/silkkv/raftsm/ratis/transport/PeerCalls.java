package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Network;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Peer;
import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** The calls of an election, as they are, on the connection of control. They block. */
record PeerCalls(Network network, MarkExchange marks) {
  /** A peer may have to sync its disk for the answer. */
  static final Duration LIMIT = Duration.ofSeconds(5);

  RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftRpcRequestProto header = request.getServerRequest();
    var reply =
        RequestVoteReplyProto.parseFrom(call(Method.VOTE, header, marks.ask(request, header)));
    marks.hear(reply, header);
    return reply;
  }

  StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto order)
      throws IOException {
    return StartLeaderElectionReplyProto.parseFrom(
        call(Method.CAMPAIGN, order.getServerRequest(), order));
  }

  private byte[] call(Method method, RaftRpcRequestProto header, MessageLite request)
      throws IOException {
    Peer peer = network.peer(header.getReplyId().toStringUtf8());
    return peer.control().call(method, new Payload.Proto(request), LIMIT);
  }
}

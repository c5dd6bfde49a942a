package io.silkkv.raftsm.ratis.plain;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Answers for the peers of a {@link PlainRatis}, and keeps its requests. Thread-safe. */
final class ScriptedPeers implements AutoCloseable {
  /** How the peers answer entries and heartbeats. */
  enum Answer {
    ACCEPT,
    NONE,
    /**
     * They reject the sender as their leader. A real peer would also name a higher term; without
     * one the leader does not step down, so no test races with that.
     */
    NOT_LEADER
  }

  private final List<RequestVoteRequestProto> voteRequests = new CopyOnWriteArrayList<>();
  private final List<AppendEntriesRequestProto> appends = new CopyOnWriteArrayList<>();
  private final Server server;
  private volatile Predicate<RequestVoteRequestProto> granted = request -> false;
  private volatile Answer answer = Answer.ACCEPT;

  ScriptedPeers() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Service())
            .build()
            .start();
  }

  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  /** Other requests for a vote get no answer. */
  void grantVotes(Predicate<RequestVoteRequestProto> which) {
    granted = which;
  }

  void answerAppends(Answer how) {
    answer = how;
  }

  List<RequestVoteRequestProto> voteRequests() {
    return voteRequests;
  }

  List<AppendEntriesRequestProto> appends() {
    return appends;
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private static RaftRpcReplyProto.Builder replyTo(RaftRpcRequestProto request, boolean success) {
    return RaftRpcReplyProto.newBuilder()
        .setRequestorId(request.getRequestorId())
        .setReplyId(request.getReplyId())
        .setRaftGroupId(request.getRaftGroupId())
        .setCallId(request.getCallId())
        .setSuccess(success);
  }

  private static AppendEntriesReplyProto reply(AppendEntriesRequestProto request, boolean accept) {
    int count = request.getEntriesCount();
    long previous = request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1;
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(replyTo(request.getServerRequest(), accept))
        .setResult(accept ? AppendResult.SUCCESS : AppendResult.NOT_LEADER)
        .setTerm(request.getLeaderTerm())
        .setIsHearbeat(count == 0)
        .setMatchIndex(accept && count > 0 ? previous + count : -1)
        .setNextIndex(previous + count + 1)
        .setFollowerCommit(request.getLeaderCommit())
        .build();
  }

  private final class Service extends RaftServerProtocolServiceImplBase {
    @Override
    public void requestVote(
        RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
      voteRequests.add(request);
      if (granted.test(request)) {
        reply.onNext(
            RequestVoteReplyProto.newBuilder()
                .setServerReply(replyTo(request.getServerRequest(), true))
                .setTerm(request.getCandidateTerm())
                .build());
        reply.onCompleted();
      }
    }

    @Override
    public StreamObserver<AppendEntriesRequestProto> appendEntries(
        StreamObserver<AppendEntriesReplyProto> replies) {
      return new StreamObserver<>() {
        @Override
        public void onNext(AppendEntriesRequestProto request) {
          appends.add(request);
          Answer how = answer;
          if (how != Answer.NONE) {
            replies.onNext(reply(request, how == Answer.ACCEPT));
          }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
          replies.onCompleted();
        }
      };
    }
  }
}

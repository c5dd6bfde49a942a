package io.silkkv.raftsm;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;

/** Sends the replica n1 what its peers would, each request on a stream of its own. */
final class PlayedPeers implements AutoCloseable {
  private final ManagedChannel channel;
  private final RaftServerProtocolServiceStub n1;

  PlayedPeers(int raftPort) {
    channel = NettyChannelBuilder.forAddress("127.0.0.1", raftPort).usePlaintext().build();
    n1 = RaftServerProtocolServiceGrpc.newStub(channel);
  }

  /**
   * Commits nothing.
   *
   * @param previous null at the start of the log
   */
  CompletableFuture<AppendEntriesReplyProto> append(
      String leader, long term, LogEntryProto previous, LogEntryProto... entries) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(from(leader))
            .setLeaderTerm(term)
            .setLeaderCommit(-1)
            .addAllEntries(List.of(entries));
    if (previous != null) {
      request.setPreviousLog(position(previous));
    }
    Reply<AppendEntriesReplyProto> reply = new Reply<>();
    n1.appendEntries(reply).onNext(request.build());
    return reply;
  }

  CompletableFuture<InstallSnapshotReplyProto> offerCheckpoint(
      String leader, long term, LogEntryProto members) {
    Reply<InstallSnapshotReplyProto> reply = new Reply<>();
    n1.installSnapshot(reply)
        .onNext(
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setLastRaftConfigurationLogEntryProto(members)
                .setNotification(
                    NotificationProto.newBuilder().setFirstAvailableTermIndex(position(members)))
                .build());
    return reply;
  }

  CompletableFuture<RequestVoteReplyProto> askForVote(
      String candidate, long term, LogEntryProto last) {
    Reply<RequestVoteReplyProto> reply = new Reply<>();
    n1.requestVote(
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(from(candidate))
            .setCandidateTerm(term)
            .setCandidateLastEntry(position(last))
            .build(),
        reply);
    return reply;
  }

  CompletableFuture<StartLeaderElectionReplyProto> orderElection(
      String leader, LogEntryProto last) {
    Reply<StartLeaderElectionReplyProto> reply = new Reply<>();
    n1.startLeaderElection(
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(from(leader))
            .setLeaderLastEntry(position(last))
            .build(),
        reply);
    return reply;
  }

  private static RaftRpcRequestProto.Builder from(String sender) {
    RaftGroupId group = RaftGroupId.valueOf(new UUID(0x51, HostCluster.SHARD));
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(sender))
        .setReplyId(ByteString.copyFromUtf8("n1"))
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group));
  }

  private static TermIndexProto.Builder position(LogEntryProto entry) {
    return TermIndexProto.newBuilder().setTerm(entry.getTerm()).setIndex(entry.getIndex());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private static final class Reply<T> extends CompletableFuture<T> implements StreamObserver<T> {
    @Override
    public void onNext(T value) {
      complete(value);
    }

    @Override
    public void onError(Throwable failure) {
      completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }
}

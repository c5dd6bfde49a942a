package io.silkkv.raftsm;

import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Peer;
import io.silkkv.raftsm.ratis.net.TestPeer;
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
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.ProtoUtils;

/** Sends the replica n1 what its peers would, each request on a connection of its own. */
final class PlayedPeers implements AutoCloseable {
  private final TestPeer played = new TestPeer("played");
  private final Peer n1;

  PlayedPeers(int raftPort) {
    n1 = played.peer("n1", raftPort);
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
    return call(Method.APPEND, request.build(), AppendEntriesReplyProto.parser());
  }

  CompletableFuture<InstallSnapshotReplyProto> offerCheckpoint(
      String leader, long term, LogEntryProto members) {
    return call(
        Method.OFFER,
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(from(leader))
            .setLeaderTerm(term)
            .setLastRaftConfigurationLogEntryProto(members)
            .setNotification(
                NotificationProto.newBuilder().setFirstAvailableTermIndex(position(members)))
            .build(),
        InstallSnapshotReplyProto.parser());
  }

  CompletableFuture<RequestVoteReplyProto> askForVote(
      String candidate, long term, LogEntryProto last) {
    return call(
        Method.VOTE,
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(from(candidate))
            .setCandidateTerm(term)
            .setCandidateLastEntry(position(last))
            .build(),
        RequestVoteReplyProto.parser());
  }

  CompletableFuture<StartLeaderElectionReplyProto> orderElection(
      String leader, LogEntryProto last) {
    return call(
        Method.CAMPAIGN,
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(from(leader))
            .setLeaderLastEntry(position(last))
            .build(),
        StartLeaderElectionReplyProto.parser());
  }

  private <R> CompletableFuture<R> call(Method method, MessageLite request, Parser<R> replies) {
    return n1.separate()
        .call(method, new Payload.Proto(request))
        .thenApply(reply -> JavaUtils.callAsUnchecked(() -> replies.parseFrom(reply)));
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
    played.close();
  }
}

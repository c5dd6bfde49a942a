package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The library's follower n1; the test plays its leaders n2 and later n3. */
class AckReportingLeaderStateTest {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0x51, 2));

  @TempDir Path directory;
  private RaftServer follower;
  private long callId;

  @BeforeEach
  void start() throws IOException {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_MINUTE);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_MINUTE.multiply(2));
    GrpcConfigKeys.Server.setPort(properties, 0);
    List<RaftPeer> peers =
        Stream.of("n1", "n2", "n3")
            .map(id -> RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:1").build())
            .toList();
    follower =
        RaftServer.newBuilder()
            .setServerId(peers.get(0).getId())
            .setGroup(RaftGroup.valueOf(GROUP, peers))
            .setStateMachine(new BaseStateMachine())
            .setProperties(properties)
            .build();
    follower.start();
  }

  @AfterEach
  void stop() throws IOException {
    follower.close();
  }

  @Test
  void aHeartbeatDoesNotCommitWhatAnEarlierLeaderLeft() throws IOException {
    assertThat(append("n2", 5, -1, null, entry(5, 0))).isEqualTo(AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1, null)).isEqualTo(AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1, null, entry(6, 0), entry(6, 1))).isEqualTo(AppendResult.SUCCESS);
  }

  @Test
  void theFirstEntriesDoNotCommitTheOneBehindThem() throws IOException {
    assertThat(append("n2", 5, -1, null, entry(5, 0), entry(5, 1))).isEqualTo(AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1, null, entry(5, 0))).isEqualTo(AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1, entry(5, 0), entry(6, 1))).isEqualTo(AppendResult.SUCCESS);
  }

  private static LogEntryProto entry(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))
        .build();
  }

  private AppendResult append(
      String leader, long term, long commit, LogEntryProto previous, LogEntryProto... entries)
      throws IOException {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8(leader))
                    .setReplyId(ByteString.copyFromUtf8("n1"))
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()))
                    .setCallId(++callId))
            .setLeaderTerm(term)
            .setLeaderCommit(commit)
            .addAllEntries(List.of(entries));
    if (previous != null) {
      request.setPreviousLog(
          TermIndexProto.newBuilder().setTerm(previous.getTerm()).setIndex(previous.getIndex()));
    }
    return follower.appendEntries(AckReportingLeaderState.proven(request.build())).getResult();
  }
}

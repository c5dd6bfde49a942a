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
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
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

/** The library's follower n1; the test plays its leader n2. */
class GuardedServerTest {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0x51, 2));

  @TempDir Path directory;
  private RaftServer follower;
  private RaftServer.Division division;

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
    division = follower.getDivision(GROUP);
  }

  @AfterEach
  void stop() throws IOException {
    follower.close();
  }

  @Test
  void onlyCommandsThatContinueTheLogOfAKnownLeaderStayOnTheLoop() throws IOException {
    assertThat(isQuick(request(5, command(5, 0)))).as("the first of a leader").isFalse();
    assertThat(follower.appendEntries(request(5, command(5, 0))).getResult())
        .isEqualTo(AppendResult.SUCCESS);

    assertThat(isQuick(request(5, command(5, 1), command(5, 2)))).isTrue();

    assertThat(isQuick(request(6, command(6, 1)))).as("a term to store").isFalse();
    assertThat(isQuick(request(5, command(5, 0)))).as("a repeat").isFalse();
    assertThat(isQuick(request(5, command(5, 2)))).as("a gap").isFalse();
    LogEntryProto own =
        command(5, 1).toBuilder().setMetadataEntry(MetadataProto.getDefaultInstance()).build();
    assertThat(isQuick(request(5, own))).as("Raft's own entry").isFalse();
  }

  private boolean isQuick(AppendEntriesRequestProto request) {
    return GuardedServer.continuesLog(division, request);
  }

  private static LogEntryProto command(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance())
        .build();
  }

  private static AppendEntriesRequestProto request(long term, LogEntryProto... entries) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8("n2"))
                .setReplyId(ByteString.copyFromUtf8("n1"))
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString())))
        .setLeaderTerm(term)
        .setLeaderCommit(-1)
        .addAllEntries(List.of(entries))
        .build();
  }
}

package io.silkkv.raftsm.ratis.plain;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.awaitility.Awaitility;

/**
 * The server n1 of a group of three, built from Ratis alone. The test plays n2 and n3: it sends
 * their requests through this class, and {@link ScriptedPeers} answers for them. No election timer
 * fires unless the test shortens it.
 */
public final class PlainRatis implements AutoCloseable {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0x51, 2));
  private static final TimeDuration NEVER = TimeDuration.ONE_MINUTE.multiply(60);

  private final Path directory;
  private final RaftProperties properties = new RaftProperties();
  private final ScriptedPeers peers = new ScriptedPeers();
  private final AtomicLong callId = new AtomicLong();
  private RaftServer server;

  public PlainRatis(Path directory) throws IOException {
    this.directory = directory;
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, NEVER);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, NEVER);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, NEVER);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, NEVER);
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.ONE_KB);
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(properties, 0);
    // Event loops of its own would make each stop wait for two seconds.
    GrpcConfigKeys.Server.setWorkerGroupSize(properties, 0);
    GrpcConfigKeys.Client.setWorkerGroupSize(properties, 0);
  }

  /** To be changed before the start. */
  RaftProperties properties() {
    return properties;
  }

  ScriptedPeers peers() {
    return peers;
  }

  public void start() throws IOException {
    start(new BaseStateMachine());
  }

  /** Starts on the files that an earlier start has left. */
  void start(StateMachine machine) throws IOException {
    server =
        RaftServer.newBuilder()
            .setServerId(members().get(0).getId())
            .setGroup(RaftGroup.valueOf(GROUP, members()))
            .setStateMachine(machine)
            .setProperties(properties)
            .setOption(StartupOption.RECOVER)
            .build();
    server.start();
  }

  void stop() throws IOException {
    if (server != null) {
      server.close();
    }
  }

  RaftServer server() {
    return server;
  }

  /** Its monitor is the lock of the server. */
  RaftServer.Division division() throws IOException {
    return server.getDivision(GROUP);
  }

  /** The directory of the segments, {@code raft-meta} and {@code raft-meta.conf}. */
  Path storage() {
    return directory.resolve(GROUP.getUuid().toString()).resolve("current");
  }

  private List<RaftPeer> members() {
    return Stream.of("n1", "n2", "n3")
        .map(id -> RaftPeer.newBuilder().setId(id).setAddress(peers.address()).build())
        .toList();
  }

  public static LogEntryProto entry(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))
        .build();
  }

  LogEntryProto configuration(long term, long index) {
    RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
    members().forEach(peer -> configuration.addPeers(peer.getRaftPeerProto()));
    return entry(term, index).toBuilder().setConfigurationEntry(configuration).build();
  }

  /**
   * An AppendEntries request.
   *
   * @param previous null at the start of the log
   */
  public AppendEntriesRequestProto request(
      String leader, long term, long commit, LogEntryProto previous, LogEntryProto... entries) {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(from(leader))
            .setLeaderTerm(term)
            .setLeaderCommit(commit)
            .addAllEntries(List.of(entries));
    if (previous != null) {
      request.setPreviousLog(position(previous));
    }
    return request.build();
  }

  public AppendEntriesReplyProto send(AppendEntriesRequestProto request) throws IOException {
    return server.appendEntries(request);
  }

  /** Whether n1 accepts a {@link #request}. */
  boolean accepts(
      String leader, long term, long commit, LogEntryProto previous, LogEntryProto... entries)
      throws IOException {
    return send(request(leader, term, commit, previous, entries)).getServerReply().getSuccess();
  }

  boolean grantsVote(String candidate, long term, LogEntryProto last) throws IOException {
    return grants(voteRequest(candidate, term, last));
  }

  boolean grantsPreVote(String candidate, long term, LogEntryProto last) throws IOException {
    return grants(voteRequest(candidate, term, last).setPreVote(true));
  }

  private RequestVoteRequestProto.Builder voteRequest(
      String candidate, long term, LogEntryProto last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(from(candidate))
        .setCandidateTerm(term)
        .setCandidateLastEntry(position(last));
  }

  private boolean grants(RequestVoteRequestProto.Builder request) throws IOException {
    return server.requestVote(request.build()).getServerReply().getSuccess();
  }

  /** Makes a server with an empty log the leader of term 1. */
  void elect() throws IOException {
    peers.grantVotes(request -> true);
    campaign();
    Awaitility.await().until(division().getInfo()::isLeaderReady);
  }

  /** Makes a follower of term 0 with an empty log a candidate of term 1. */
  void campaign() throws IOException {
    server.startLeaderElection(
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(from("n2"))
            .setLeaderLastEntry(TermIndexProto.getDefaultInstance())
            .build());
  }

  /** A leader's notice that n1 needs a checkpoint. */
  void offerCheckpoint(String leader, long term, LogEntryProto members) throws IOException {
    server.installSnapshot(
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(from(leader))
            .setLeaderTerm(term)
            .setLastRaftConfigurationLogEntryProto(members)
            .setNotification(NotificationProto.getDefaultInstance())
            .build());
  }

  CompletableFuture<RaftClientReply> submit(RaftClientRequest.Type type) throws IOException {
    return server.submitClientRequestAsync(
        RaftClientRequest.newBuilder()
            .setClientId(ClientId.randomId())
            .setServerId(server.getId())
            .setGroupId(GROUP)
            .setCallId(callId.incrementAndGet())
            .setMessage(Message.valueOf("x"))
            .setType(type)
            .build());
  }

  private RaftRpcRequestProto.Builder from(String sender) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(sender))
        .setReplyId(ByteString.copyFromUtf8("n1"))
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()))
        .setCallId(callId.incrementAndGet());
  }

  private static TermIndexProto.Builder position(LogEntryProto entry) {
    return TermIndexProto.newBuilder().setTerm(entry.getTerm()).setIndex(entry.getIndex());
  }

  @Override
  public void close() throws IOException {
    try {
      stop();
    } finally {
      peers.close();
    }
  }
}

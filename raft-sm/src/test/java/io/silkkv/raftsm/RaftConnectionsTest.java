package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real replicas whose connections are replaced. */
@Tag("system")
class RaftConnectionsTest {
  private static final long SHARD = 2;
  @TempDir Path directory;
  private ReplicaCluster cluster;

  @BeforeEach
  void create() throws IOException {
    cluster =
        new ReplicaCluster(directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(SHARD));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aPeerIsReachedAgainThoughItsOldConnectionsStaySilent() throws Exception {
    List<Socket> silent = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> accepting;
    try (ServerSocket vanished =
        new ServerSocket(cluster.raftPort("n3"), 16, InetAddress.getLoopbackAddress())) {
      accepting = CompletableFuture.runAsync(() -> acceptUntilClosed(vanished, silent));
      cluster.start("n1");
      cluster.start("n2");
      cluster.put(SHARD, "key", new byte[1]);
    }
    accepting.get();
    assertThat(silent).isNotEmpty();
    cluster.start("n3");

    // A longer jump would look like a pause of the leader.
    cluster.skip(Duration.ofSeconds(4));

    cluster.awaitAllApplied(SHARD);
    assertThat(cluster.get("n3", SHARD, "key")).hasSize(1);
    for (Socket socket : silent) {
      socket.close();
    }
  }

  private static void acceptUntilClosed(ServerSocket server, List<Socket> accepted) {
    try {
      while (true) {
        accepted.add(server.accept());
      }
    } catch (IOException closed) {
      assertThat(server.isClosed()).isTrue();
    }
  }

  @Test
  void aRequestRepeatedOnANewConnectionIsNotAcknowledgedBeforeItIsDurable() throws Exception {
    CompletableFuture<Void> syncing = new CompletableFuture<>();
    CompletableFuture<Void> synced = new CompletableFuture<>();
    cluster.disk(real ->
        new ForwardingFileSystem(real) {
          @Override
          public void syncDirectory(Path path) throws IOException {
            if (exists(path.resolve("log_inprogress_0"))) {
              syncing.complete(null);
              synced.join();
            }
            super.syncDirectory(path);
          }
        });
    cluster.start("n1");
    try (PlayedPeers peers = new PlayedPeers(cluster.raftPort("n1"))) {
      CompletableFuture<AppendEntriesReplyProto> first = append(peers);
      syncing.get();

      assertThat(append(peers).get().getMatchIndex()).isNegative();

      synced.complete(null);
      assertThat(first.get().getMatchIndex()).isZero();
      assertThat(append(peers).get().getMatchIndex()).isZero();
    } finally {
      synced.complete(null);
    }
  }

  @ParameterizedTest
  @CsvSource({"n3, STARTING", "n1, RUNNING"})
  void aNewMemberRunsItsElectionTimerOnlyOnceItsLogListsIt(String listed, LifeCycle.State state)
      throws Exception {
    try (HostCluster hosts = new HostCluster(directory, HostCluster.fast())) {
      hosts.start("n1", new GroupSpec(hosts.spec().groupId(), List.of()));
      var members = RaftConfigurationProto.newBuilder();
      for (PeerSpec peer : hosts.spec().peers()) {
        if (List.of("n2", listed).contains(peer.peerId())) {
          members.addPeers(
              RaftPeer.newBuilder()
                  .setId(peer.peerId())
                  .setAddress(peer.raftAddress())
                  .build()
                  .getRaftPeerProto());
        }
      }
      try (PlayedPeers peers = new PlayedPeers(hosts.options("n1").raftPort())) {
        var entry = LogEntryProto.newBuilder().setConfigurationEntry(members);
        assertThat(append(peers, entry).get().getMatchIndex()).isZero();
        assertThat(hosts.division("n1").getInfo().getLifeCycleState()).isEqualTo(state);
      }
    }
  }

  private static CompletableFuture<AppendEntriesReplyProto> append(PlayedPeers peers) {
    return append(
        peers,
        LogEntryProto.newBuilder()
            .setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance()));
  }

  /** Sends entry 0. */
  private static CompletableFuture<AppendEntriesReplyProto> append(
      PlayedPeers peers, LogEntryProto.Builder entry) {
    return peers.append("n2", 5, null, entry.setTerm(5).build());
  }
}

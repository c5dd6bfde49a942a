package io.silkkv.raftsm;

import static io.silkkv.raftsm.ratis.plain.PlainRatis.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.options.EngineOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** The real replica n1, of which one thread stalls or one request comes late. */
@Tag("system")
class StalledThreadsTest {
  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final CompletableFuture<Void> stalled = new CompletableFuture<>();
  private final CompletableFuture<Void> goOn = new CompletableFuture<>();
  private final CompletableFuture<Void> postponed = new CompletableFuture<>();
  private final CompletableFuture<Void> campaignedAgain = new CompletableFuture<>();

  @TempDir private Path directory;
  private HostCluster hosts;
  private PlayedPeers peers;
  private RaftServer.Division n1;

  private void start() throws IOException {
    hosts = new HostCluster(directory, HostCluster.fast());
    hosts.start("n1");
    n1 = hosts.division("n1");
    peers = new PlayedPeers(hosts.options("n1").raftPort());
  }

  /** A request that deposes this candidate waits for its thread, after it has released the lock. */
  private void startAndStallItsElection() throws IOException {
    logging.addTurboFilter(
        new TurboFilter() {
          @Override
          public FilterReply decide(
              Marker marker, Logger logger, Level level, String text, Object[] of, Throwable t) {
            if (String.valueOf(text).contains("submit vote requests")) {
              if (stalled.complete(null)) {
                goOn.join();
              } else {
                campaignedAgain.complete(null);
              }
            } else if (String.valueOf(text).contains("caught an exception")) {
              postponed.complete(null);
            }
            return FilterReply.NEUTRAL;
          }
        });
    start();
    stalled.join();
  }

  @AfterEach
  void stop() {
    goOn.complete(null);
    logging.resetTurboFilterList();
    if (hosts != null) {
      peers.close();
      hosts.close();
    }
  }

  @Test
  void whileAnAppendStallsNoLaterTermGetsAnAcknowledgementOrAVote() throws Exception {
    startAndStallItsElection();
    var late = peers.append("n2", 2, null, entry(2, 0));
    await().until(() -> n1.getInfo().getCurrentTerm() == 2);

    for (var request : List.of(new LogEntryProto[] {entry(3, 0)}, new LogEntryProto[0])) {
      assertThatThrownBy(peers.append("n3", 3, null, request)::get)
          .hasMessageContaining("earlier requests still wait");
    }
    assertThatThrownBy(peers.askForVote("n3", 3, entry(1, 0))::get)
        .hasMessageContaining("earlier requests still wait");

    goOn.complete(null);
    assertThat(late.get().getMatchIndex()).isZero();
    assertThat(peers.append("n3", 3, null, entry(3, 0)).get().getMatchIndex()).isZero();
    assertThat(n1.getRaftLog().getTermIndex(0).getTerm()).isEqualTo(3);
  }

  @Test
  void noElectionBeginsWhileTheThreadOfTheLastOneStalls() throws Exception {
    startAndStallItsElection();
    // Its answer waits for that thread, but its handler does not.
    var _ = peers.append("n2", 2, entry(2, 7));
    await().until(n1.getInfo()::isFollower);

    assertThatThrownBy(peers.orderElection("n2", entry(2, 0))::get)
        .hasMessageContaining("last election has not ended");
    await().until(() -> postponed.isDone() || n1.getInfo().isCandidate());
    assertThat(n1.getInfo().isFollower()).isTrue();

    goOn.complete(null);
    campaignedAgain.join();
  }

  @Test
  void aReplicaDoesNotCampaignBeforeItsTruncationIsSynced() throws Exception {
    AtomicBoolean stalls = new AtomicBoolean();
    try (ReplicaCluster cluster =
            new ReplicaCluster(
                directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(HostCluster.SHARD));
        PlayedPeers leaders = new PlayedPeers(cluster.raftPort("n1"))) {
      cluster.disk(real ->
          new ForwardingFileSystem(real) {
            @Override
            public void syncDirectory(Path path) throws IOException {
              if (stalls.get() && exists(path.resolve("log_inprogress_0"))) {
                stalled.complete(null);
                goOn.join();
              }
              super.syncDirectory(path);
            }
          });
      cluster.start("n1");
      leaders.append("n2", 5, null, entry(5, 0), entry(5, 1)).get();
      leaders.append("n3", 6, null).get();
      stalls.set(true);
      var replacing = leaders.append("n3", 6, null, entry(6, 0));
      stalled.join();

      try {
        assertThatThrownBy(leaders.orderElection("n3", entry(6, 0))::get)
            .hasMessageContaining("still truncating");
      } finally {
        goOn.complete(null);
      }

      replacing.get();
      assertThat(leaders.orderElection("n3", entry(6, 0)).get().getServerReply().getSuccess())
          .isTrue();
    }
  }

  @Test
  void aRepeatedEntryLeavesTheMembersOfLaterOnes() throws Exception {
    start();
    peers.append("n2", 5, null, entry(5, 0), members(5, 1, "n4")).get();

    peers.append("n2", 5, null, entry(5, 0)).get();

    assertMembers("n1", "n2", "n4");
  }

  @Test
  void entriesThatReplaceOthersKeepTheirMembers() throws Exception {
    start();
    peers.append("n3", 5, null, entry(5, 0), entry(5, 1)).get();

    peers.append("n2", 6, null, entry(6, 0), members(6, 1, "n4")).get();

    assertMembers("n1", "n2", "n4");
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 6})
  void aLateCheckpointNoticeBringsNoOldMembersBack(long term) throws Exception {
    start();
    peers.append("n2", 6, null, members(5, 0, "n3"), members(6, 1, "n4")).get();

    peers.offerCheckpoint("n2", term, members(5, 0, "n3")).get();

    assertMembers("n1", "n2", "n4");
  }

  @Test
  void aNewLeadersCheckpointNoticeReplacesMembersThatItLacks() throws Exception {
    start();
    peers.append("n2", 5, null, entry(5, 0), entry(5, 1), members(5, 2, "n4")).get();

    peers.offerCheckpoint("n2", 6, members(6, 1, "n3")).get();

    assertMembers("n1", "n2", "n3");
  }

  /** An answer can leave before its handler has returned, but a later term waits for that. */
  private void assertMembers(String... expected) throws Exception {
    peers.append("n2", 7, null).get();
    assertThat(n1.getRaftConf().getCurrentPeers())
        .map(peer -> peer.getId().toString())
        .containsExactlyInAnyOrder(expected);
  }

  /** All at the address of n2, where nobody listens. */
  private LogEntryProto members(long term, long index, String third) {
    var members = RaftConfigurationProto.newBuilder();
    String address = hosts.spec().peers().get(1).raftAddress();
    for (String id : List.of("n1", "n2", third)) {
      members.addPeers(
          RaftPeer.newBuilder().setId(id).setAddress(address).build().getRaftPeerProto());
    }
    return entry(term, index).toBuilder().setConfigurationEntry(members).build();
  }
}

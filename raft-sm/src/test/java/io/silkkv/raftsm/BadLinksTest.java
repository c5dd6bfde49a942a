package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three replicas on Ratis, whose links carry heartbeats well and entries badly. */
@Tag("soak")
class BadLinksTest {
  private static final long GROUP = 2;

  /** By sender and receiver. */
  private final Map<List<String>, Relay> links = new HashMap<>();

  private ReplicaCluster cluster;
  private String leader;
  private long term;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new ReplicaCluster(directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of());
    cluster.startAll();
    GroupSpec direct = cluster.groupSpec(GROUP, cluster.names());
    for (String from : cluster.names()) {
      List<PeerSpec> peers = new ArrayList<>();
      for (String to : cluster.names()) {
        Relay link = new Relay(cluster.raftPort(to));
        links.put(List.of(from, to), link);
        peers.add(new PeerSpec(to, link.address()));
      }
      var _ = cluster.server(from).open(new GroupSpec(direct.groupId(), peers));
    }
    cluster.put(GROUP, "first", new byte[1]);
    cluster.awaitAllApplied(GROUP);
    leader = cluster.awaitLeader(GROUP);
    term = group(leader).state().term();
  }

  @AfterEach
  void stop() throws IOException {
    for (Relay link : links.values()) {
      link.close();
    }
    cluster.close();
  }

  private GroupReplica group(String name) {
    return cluster.server(name).group(GROUP);
  }

  private CompletableFuture<CommandResult> put(int bytes) {
    var batch = new WriteBatch().put(Slice.utf8("large"), Slice.wrap(new byte[bytes]));
    return cluster.replica(leader, GROUP).propose(Command.of(batch));
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().until(condition);
  }

  @Test
  void aLeaderThatLosesItsLargePacketsHandsOverInOneElection() throws Exception {
    cluster.others(leader).forEach(to -> links.get(List.of(leader, to)).loseLargePackets(true));

    CompletableFuture<CommandResult> stuck = put(4_000);

    await(stuck::isCompletedExceptionally);
    cluster.put(GROUP, "next", new byte[4_000]);
    String next = cluster.awaitLeader(GROUP);
    assertThat(next).isNotEqualTo(leader);
    assertThat(group(next).state().term()).isEqualTo(term + 1);
    await(() -> cluster.events().toString().contains("cause=replication"));
    cluster.awaitAllApplied(GROUP);
    assertThat(cluster.get(leader, GROUP, "large")).isNull();
  }

  @Test
  void aStuckConnectionIsReplacedOnceItsLinkWorksAgain() throws Exception {
    String follower = cluster.others(leader).get(0);
    Relay link = links.get(List.of(leader, follower));
    link.loseLargePackets(true);
    put(4_000).get();
    await(link::hasLostAPacket);

    link.loseLargePackets(false);

    cluster.awaitAllApplied(GROUP);
    assertThat(cluster.get(follower, GROUP, "large")).hasSize(4_000);
    assertThat(group(leader).state().term()).isEqualTo(term);
  }

  @Test
  void whenAllLinksLoseThemTheLeaderStaysAndReportsTheStall() throws Exception {
    links.values().forEach(link -> link.loseLargePackets(true));

    // More than the sockets and the flow control take.
    var stuck = List.of(put(2_000_000), put(2_000_000), put(2_000_000));

    await(() -> group(leader).stalled().toSeconds() >= 7 || !group(leader).leads());
    assertThat(group(leader).leads()).isTrue();
    assertThat(group(leader).state().term()).isEqualTo(term);
    assertThat(stuck).noneMatch(CompletableFuture::isDone);

    links.values().forEach(link -> link.loseLargePackets(false));
    await(() -> stuck.stream().allMatch(CompletableFuture::isDone));
    cluster.put(GROUP, "next", new byte[4_000]);
    await(() -> cluster.names().stream().allMatch(name -> group(name).stalled().isZero()));
  }

  @Test
  void aLargeEntryCrossesEquallySlowLinksUnderOneLeader() throws Exception {
    links.values().forEach(link -> link.limit(300_000));

    put(2_000_000).get();

    assertThat(group(leader).state().term()).isEqualTo(term);
  }

  @Test
  void followersWithFullDisksMoveNoLeader() throws Exception {
    cluster.others(leader).forEach(name -> cluster.server(name).receiveOnlyIf(bytes -> false));

    CompletableFuture<CommandResult> held = put(4_000);

    await(() -> !group(leader).stalled().isZero() || !group(leader).leads());
    cluster.others(leader).forEach(name -> cluster.server(name).receiveOnlyIf(bytes -> true));
    held.get();
    assertThat(group(leader).state().term()).isEqualTo(term);
  }
}

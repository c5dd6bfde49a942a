package io.silkkv.node.sim;

import static io.grpc.health.v1.HealthCheckResponse.ServingStatus.NOT_SERVING;
import static io.grpc.health.v1.HealthCheckResponse.ServingStatus.SERVING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.silkkv.router.Handovers;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.Event;
import io.silkkv.v1.GetEventsRequest;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.HandOverShardRequest;
import io.silkkv.v1.MergeShardsRequest;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.SplitShardRequest;
import io.silkkv.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What nodes say of themselves in their status and through gRPC's health service. */
class ReadinessTest extends SettingsFixture {
  private static final Duration LONG = Duration.ofMinutes(10);

  /** What a watch of each node's health has got. */
  private final Map<String, List<ServingStatus>> told = new TreeMap<>();

  /** The nodes after n3 have no replicas. */
  private void startWatched(int nodes) {
    create(nodes, 3, "placement.automatic=false");
    timeUntil(() -> cluster.running().size() == nodes);
    awaitService();
    for (SimulatedNode node : cluster.nodes) {
      List<ServingStatus> changes = new ArrayList<>();
      told.put(node.name, changes);
      contacts = List.of(node);
      stream(
              HealthGrpc.getWatchMethod(),
              HealthCheckRequest.getDefaultInstance(),
              answer -> changes.add(answer.getStatus()))
          .halfClose();
    }
    world.run(Duration.ofSeconds(1));
  }

  private <Q, R> R ask(SimulatedNode node, MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<Optional<R>> answer = new CompletableFuture<>();
    cluster.call(node, method, request, answer::complete);
    return await(answer).orElseThrow();
  }

  private NodeStatus statusOf(SimulatedNode node) {
    return ask(node, AdminGrpc.getGetNodeStatusMethod(), GetNodeStatusRequest.getDefaultInstance());
  }

  private SimulatedNode leaderOf(long group) {
    return cluster.leaderOf(group).orElseThrow();
  }

  private void assertOnlyTheseChanged(String... names) {
    told.keySet().removeAll(List.of(names));
    assertThat(told).allSatisfy((name, changes) -> assertThat(changes).containsExactly(SERVING));
  }

  private void move(String from, String to) {
    var request = ChangeReplicasRequest.newBuilder().setShardId(DATA);
    var _ =
        ask(
            leaderOf(ShardMap.META_SHARD_ID),
            AdminGrpc.getChangeReplicasMethod(),
            request.setRemoveNodeId(from).setAddNodeId(to).build());
    timeUntil(() -> cluster.map().byId(DATA).replicaOn(from) == null);
    world.run(Duration.ofSeconds(8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"both ways", "outwards", "inwards", "Raft port", "without replicas"})
  void aNodeThatIsCutOffIsNotReadyUntilItIsBack(String how) {
    startWatched(4);
    SimulatedNode victim = how.equals("without replicas") ? cluster.node("n4") : leader;
    for (SimulatedNode other : cluster.nodes) {
      if (how.equals("Raft port")) {
        world.cutRaft(victim.name, other.name);
        world.cutRaft(other.name, victim.name);
      } else if (!other.equals(victim)) {
        if (!how.equals("inwards")) {
          world.cut(victim.name, other.name);
        }
        if (!how.equals("outwards")) {
          world.cut(other.name, victim.name);
        }
      }
    }

    world.run(Duration.ofSeconds(10));
    assertThat(told.get(victim.name)).containsExactly(SERVING, NOT_SERVING);
    world.run(Duration.ofSeconds(20));
    NodeStatus status = statusOf(victim);
    assertThat(status.getReady()).isFalse();
    assertThat(status.getProblemsList())
        .singleElement()
        .asString()
        .contains("reaches no leader", how.equals("Raft port") ? "Raft port" : "no answer");

    world.mendLinks();
    world.run(Duration.ofSeconds(10));
    assertThat(told.get(victim.name)).containsExactly(SERVING, NOT_SERVING, SERVING);
    assertOnlyTheseChanged(victim.name);
  }

  @Test
  void aVoterThatReachesNoLeaderOnTheClientPortIsNotReady() {
    startWatched(3);
    SimulatedNode victim =
        cluster.nodes.stream()
            .filter(node -> !node.equals(leader) && !node.equals(leaderOf(ShardMap.META_SHARD_ID)))
            .findFirst()
            .orElseThrow();
    for (SimulatedNode other : cluster.nodes) {
      world.cutClientPort(victim.name, other.name);
    }

    world.run(Duration.ofSeconds(7));
    assertThat(told.get(victim.name)).containsExactly(SERVING, NOT_SERVING);
    assertThat(statusOf(victim).getProblemsList())
        .singleElement()
        .asString()
        .contains("no answer on the client port");

    world.mendLinks();
    world.run(Duration.ofSeconds(10));
    assertThat(told.get(victim.name)).containsExactly(SERVING, NOT_SERVING, SERVING);
    assertOnlyTheseChanged(victim.name);
  }

  @Tag("soak")
  @Test
  void aNodeWithoutReplicasFindsAnotherLeaderBeforeItIsNotReady() {
    startWatched(4);
    SimulatedNode coordinator = leaderOf(ShardMap.META_SHARD_ID);
    if (coordinator.equals(leader)) {
      String other = leader.name.equals("n2") ? "n3" : "n2";
      var transfer = TransferLeadershipRequest.newBuilder().setShardId(DATA).setTargetNodeId(other);
      var _ = ask(leader, AdminGrpc.getTransferLeadershipMethod(), transfer.build());
    }
    var state = cluster.node("n4").running().orElseThrow().core().state();
    // Each in turn, since the node chooses which one it watches.
    for (long group : new long[] {DATA, ShardMap.META_SHARD_ID, DATA}) {
      world.run(Duration.ofSeconds(5));
      world.cutClientPort("n4", leaderOf(group).name);
      assertThat(world.runUntil(() -> !state.health().ready(), Duration.ofSeconds(8))).isFalse();
      world.mendLinks();
    }
  }

  @Test
  void onlyANodeThatIsSilentForSecondsIsDownAndAPausedCoordinatorBlamesNobody() {
    startWatched(3);
    SimulatedNode coordinator = leaderOf(ShardMap.META_SHARD_ID);
    SimulatedNode other = cluster.node(coordinator.name.equals("n2") ? "n3" : "n2");
    world.run(Duration.ofSeconds(5));

    other.stop(false, Duration.ofMillis(1_500));
    world.run(Duration.ofSeconds(7));
    assertThat(absences()).isEmpty();

    other.running().orElseThrow().host().pause(Duration.ofSeconds(8));
    world.run(Duration.ofSeconds(12));
    assertThat(absences()).containsExactly("node_down " + other.name, "node_up " + other.name);

    coordinator.running().orElseThrow().host().pause(Duration.ofSeconds(10));
    world.run(Duration.ofSeconds(15));
    assertThat(absences())
        .containsExactlyInAnyOrder(
            "node_down " + other.name, "node_up " + other.name,
            "node_down " + coordinator.name, "node_up " + coordinator.name);
  }

  private List<String> absences() {
    List<String> found = new ArrayList<>();
    for (SimulatedNode node : cluster.nodes) {
      var answer = ask(node, AdminGrpc.getGetEventsMethod(), GetEventsRequest.getDefaultInstance());
      for (Event event : answer.getEventsList()) {
        if (event.getKind().matches("node_down|node_up")) {
          event.getDetailsList().stream()
              .filter(detail -> detail.getName().equals("node"))
              .forEach(detail -> found.add(event.getKind() + " " + detail.getValue()));
        }
      }
    }
    return found;
  }

  @Tag("soak")
  @Test
  void aClientPortThatIsDeadForAllIsNoCutLink() {
    startWatched(3);
    for (SimulatedNode victim : cluster.nodes) {
      world.run(Duration.ofSeconds(20));
      List<SimulatedNode> others =
          cluster.nodes.stream().filter(node -> !node.equals(victim)).toList();
      others.forEach(other -> world.cutClientPort(other.name, victim.name));

      world.run(Duration.ofSeconds(20));

      assertThat(others)
          .allSatisfy(
              other -> assertThat(statusOf(other).getHealth().getCutOffFromList()).isEmpty());
      world.mendLinks();
    }
  }

  @Test
  void noNodeFlapsInATransferAMoveASplitAHandoverAMergeOrAnElection() {
    startWatched(4);
    String follower = leader.name.equals("n2") ? "n3" : "n2";
    var transfer = TransferLeadershipRequest.newBuilder().setShardId(DATA);
    var unusedTransfer =
        ask(
            leader,
            AdminGrpc.getTransferLeadershipMethod(),
            transfer.setTargetNodeId(follower).build());
    move("n1", "n4");
    var split = SplitShardRequest.newBuilder().setShardId(DATA).setAt(ByteString.copyFromUtf8("m"));
    var unusedSplit =
        ask(leaderOf(ShardMap.META_SHARD_ID), AdminGrpc.getSplitShardMethod(), split.build());
    timeUntil(() -> cluster.map().shards().size() == 2);

    long right = cluster.map().shards().get(1).shardId();
    for (long group : new long[] {Handovers.NEW_GROUP, DATA}) {
      world.run(Duration.ofSeconds(5));
      var handover = HandOverShardRequest.newBuilder().setShardId(right).setTargetGroup(group);
      var _ =
          ask(
              leaderOf(ShardMap.META_SHARD_ID),
              AdminGrpc.getHandOverShardMethod(),
              handover.build());
      world.run(Duration.ofSeconds(1));
      timeUntil(() -> cluster.map().atRest(right));
    }
    var merge = MergeShardsRequest.newBuilder().setLeftShardId(DATA).setRightShardId(right);
    var unusedMerge =
        ask(leaderOf(ShardMap.META_SHARD_ID), AdminGrpc.getMergeShardsMethod(), merge.build());
    timeUntil(() -> cluster.map().shards().size() == 1);

    SimulatedNode stopped = leaderOf(DATA);
    stopped.stop(true, LONG);
    world.run(Duration.ofSeconds(20));

    assertOnlyTheseChanged(stopped.name);
  }

  @Test
  void theOutageOfOneGroupLeavesTheNodesReadyAlsoAfterARestart() {
    startWatched(5);
    move("n1", "n4");
    move("n2", "n5");
    SimulatedNode last = cluster.node("n5");

    cluster.node("n3").stop(false, LONG);
    cluster.node("n4").stop(false, LONG);
    world.run(Duration.ofSeconds(20));
    assertOnlyTheseChanged("n3", "n4");
    assertThat(statusOf(last).getGroups(0).getLeaderlessMillis()).isPositive();

    last.stop(false, Duration.ZERO);
    world.run(Duration.ofSeconds(10));
    assertThat(statusOf(last).getProblemsList()).containsExactly("shard 2: no leader known yet");
    world.run(Duration.ofSeconds(20));
    assertThat(statusOf(last).getReady()).isTrue();
  }

  @Test
  void nodesFindEachOtherWhenNoneIsReady() {
    startWatched(3);
    for (SimulatedNode one : cluster.nodes) {
      cluster.nodes.stream()
          .filter(other -> !other.equals(one))
          .forEach(other -> world.cut(one.name, other.name));
    }
    world.run(Duration.ofSeconds(15));
    assertThat(told.values()).containsOnly(List.of(SERVING, NOT_SERVING));

    world.mendLinks();
    world.run(Duration.ofSeconds(10));

    assertThat(told.values()).containsOnly(List.of(SERVING, NOT_SERVING, SERVING));
  }

  @Test
  void aNodeThatStopsSaysSo() {
    startWatched(3);

    leader.stopGracefully();
    world.run(Duration.ofSeconds(1));

    assertThat(told.get(leader.name)).containsExactly(SERVING, NOT_SERVING);
  }
}

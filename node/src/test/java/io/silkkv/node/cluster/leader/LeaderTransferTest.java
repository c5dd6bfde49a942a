package io.silkkv.node.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.LeaderRank;
import io.silkkv.v1.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Node a leads, and b has more of the log than c. */
class LeaderTransferTest {
  private static final long GROUP = 2;

  /** What a node may say of itself, from the best to the worst. */
  private static final List<String> STATES =
      List.of(
          "",
          "overloaded: true",
          "uptime_millis: 40000",
          "uptime_millis: 5000",
          "uptime_millis: 40000 health {probation: true}",
          "groups {apply_lag_millis: 1000}",
          "health {slow: 'cpu'}");

  private final Map<String, NodeStatus> statuses = new HashMap<>();

  private final World world = new World(1, line -> {});
  private final ShardMapHolder maps =
      new ShardMapHolder(
          ShardMap.initial(new UUID(1, 0), List.of(node("a"), node("b"), node("c")), List.of()),
          true);
  private final LeaderTransfer successors =
      new LeaderTransfer(
          maps,
          node ->
              CompletableFuture.completedFuture(Optional.ofNullable(statuses.get(node.nodeId()))),
          new ControlLoop(new Host(world, "a", 1)));

  private static NodeInfo node(String id) {
    return new NodeInfo(id, id + ":1", id + ":2", id + ":3");
  }

  private void says(String peerId, String state) throws IOException {
    var status = NodeStatus.newBuilder().setPeerId(peerId).setReady(true).setUptimeMillis(70_000);
    statuses.put(peerId, status.mergeFrom(TextFormat.parse(state, NodeStatus.class)).build());
  }

  private List<String> order() {
    return successors.ranked(GROUP, List.of("b", "c"), (node, rank) -> true).join();
  }

  @Test
  void theBetterNodeComesFirst() throws IOException {
    for (int i = 1; i < STATES.size(); i++) {
      says("b", STATES.get(i));
      says("c", STATES.get(i - 1));
      assertThat(order()).as(STATES.get(i)).containsExactly("c", "b");
    }
  }

  @Test
  void warmNodesKeepTheirOrder() throws IOException {
    says("b", "");
    says("c", "uptime_millis: 900000");
    assertThat(order()).containsExactly("b", "c");
  }

  @Test
  void aSilentOrDrainingNodeIsTheLastResort() throws IOException {
    says("c", "uptime_millis: 5000");
    assertThat(order()).containsExactly("c", "b");

    says("b", "");
    maps.update(Membership.drain(Membership.join(maps.map(), node("d")), "b", true));
    assertThat(order()).containsExactly("c", "b");
  }

  @Test
  void aNewLeaderWaitsToHearFromAVoterAndKeepsTheLeadershipIfNoneIsEligible() {
    FakeShard shard = new FakeShard(GROUP);
    shard.leader = "a";
    var choosy = successors.handOver(shard.groupOn("a"), (node, rank) -> rank != LeaderRank.UNFIT);
    var named = successors.handOver(shard.groupOn("a"), "c");
    world.after(Duration.ofMillis(500), () -> shard.successors = List.of("b", "c"));
    world.run(Duration.ofSeconds(1));

    assertThat(choosy).isCompletedWithValue(false);
    assertThat(named).isCompletedWithValue(true);
    assertThat(shard.transfers).containsExactly("c");
  }
}

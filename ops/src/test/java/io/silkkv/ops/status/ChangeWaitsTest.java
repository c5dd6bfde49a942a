package io.silkkv.ops.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.Group;
import io.silkkv.router.Handovers;
import io.silkkv.router.Membership;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.router.Splitting;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Three nodes, of which n1 leads all groups. Group 2 has shard 2, and group 3 shard 3. */
class ChangeWaitsTest {
  private final Map<String, NodeStatus.Builder> nodes = new HashMap<>();
  private ShardMap map;

  @Test
  void nothingWaitsInAClusterAtRest() {
    pending(cluster());
    assertThat(waits().notes()).isEmpty();
    assertThat(waits().ofAny(shard -> true)).isEmpty();
  }

  @Test
  void aSplitNamesEachConditionInTurn() {
    pending(Splitting.plan(cluster(), 2, ByteString.copyFromUtf8("a")));
    assertThat(waits().notes())
        .containsExactly("shard 2 waits for the replicas to write the files of shard 4");
    member("n1", 2).addHeld(4);
    member("n2", 2).addHeld(4);
    assertWaits("the coordinator n1 to record it in the shard map");
    nodes.get("n1").getHealthBuilder().addCutOffFrom("n2");
    assertWaits("the coordinator n1 to reach [n2]");
    member("n1", 2).setLeaderReady(false);
    assertWaits("n1, the leader of group 2, to commit and apply its log");
    member("n1", 2).setRole("FOLLOWER");
    nodes.remove("n3");
    assertWaits("a leader of group 2: [n3] do not answer");
    nodes.remove("n1");
    assertWaits("a leader of the meta shard: [n1, n3] do not answer");
  }

  @Test
  void aMergeAcrossGroupsWaitsForItsHandover() {
    pending(Merging.plan(cluster(), 2, 3));
    long moved = map.handovers().get(0).shardId();
    assertWaits("group " + map.handovers().get(0).to() + " to adopt and flush shard " + moved);

    pending(Handovers.done(map, map.handovers().get(0), 1, 1));
    nodes.get("n3").getDiskBuilder().setFull(true);
    assertWaits("free space on the full disk of n3");
  }

  @Test
  void aMoveFollowsItsNewReplica() {
    pending(Membership.replace(Membership.join(cluster(), node(4)), 2, "n3", "n4"));
    member("n1", 2).clearVoters().addAllVoters(List.of("n1", "n2", "n3"));
    assertThat(waits().notes()).containsExactly("group 2 waits for n4 to catch up with the log");
    member("n4", 2).setWhole(false).clearHeld();
    nodes.get("n4").addReplicasBuilder().setShardId(2).getRepairBuilder().setDetail("from n2");
    assertWaits("n4 to copy the data of shards [2] (from n2)");
    member("n4", 2).clearLeaderNodeId();
    assertWaits("n1, the leader of group 2, to reach the Raft port of n4");
    nodes.get("n4").setShardMapVersion(1);
    assertWaits("n4 to get the current shard map");
    nodes.get("n4").getDiskBuilder().setFull(true);
    assertWaits("free space on the full disk of n4");
    nodes.remove("n4");
    assertWaits("n4 to answer");
  }

  @Test
  void aRemovalWaitsForAMajorityOfThoseThatStay() {
    pending(Membership.remove(cluster(), 2, "n3"));
    nodes.remove("n2");
    assertWaits("a majority of group 2: [n2] are down or lack data");
  }

  private void assertWaits(String what) {
    assertThat(waits().ofAny(shard -> shard.shardId() == 2)).contains(what);
  }

  private ChangeWaits waits() {
    Map<NodeInfo, StatusOrFailure> answers = new HashMap<>();
    for (NodeInfo node : map.nodes()) {
      NodeStatus.Builder said = nodes.get(node.nodeId());
      answers.put(node, new StatusOrFailure(said == null ? null : said.build(), ""));
    }
    return new ChangeWaits(new ClusterStatus(map, answers));
  }

  private GroupStatus.Builder member(String nodeId, long group) {
    return nodes.get(nodeId).getGroupsBuilderList().stream()
        .filter(each -> each.getNumber() == group)
        .findAny()
        .orElseThrow();
  }

  /** All nodes have the map, and are well. */
  private void pending(ShardMap changed) {
    map = changed;
    for (NodeInfo node : map.nodes()) {
      NodeStatus.Builder said =
          NodeStatus.newBuilder()
              .setNodeId(node.nodeId())
              .setPeerId(node.peerId())
              .setShardMapVersion(map.version());
      for (Group group : map.groups()) {
        List<Long> ids = map.shardsOf(group.number()).stream().map(Shard::shardId).toList();
        said.addGroupsBuilder()
            .setNumber(group.number())
            .setRole(node.nodeId().equals("n1") ? "LEADER" : "FOLLOWER")
            .setLeaderNodeId("n1")
            .setLeaderReady(true)
            .setWhole(true)
            .addAllShards(ids)
            .addAllHeld(ids);
      }
      nodes.put(node.nodeId(), said);
    }
  }

  private static ShardMap cluster() {
    return ShardMap.initial(
        new UUID(1, 0), List.of(node(1), node(2), node(3)), SplitPoints.evenly(2), 2);
  }

  private static NodeInfo node(int n) {
    return new NodeInfo("n" + n, "h" + n + ":1", "h" + n + ":2", "h" + n + ":3");
  }
}

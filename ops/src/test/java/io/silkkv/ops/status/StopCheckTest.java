package io.silkkv.ops.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** n1 leads the meta group and the data group. Each sample finds the followers a little behind. */
class StopCheckTest {
  private final Map<String, NodeStatus.Builder> nodes = new HashMap<>();
  private ShardMap map;
  private ClusterStatus earlier;

  private void start(String... ids) {
    map =
        ShardMap.initial(
            new UUID(1, 0),
            Stream.of(ids).map(id -> new NodeInfo(id, id + ":1", id + ":2", id + ":3")).toList(),
            List.of());
    for (String id : ids) {
      NodeStatus.Builder node = NodeStatus.newBuilder().setNodeId(id).setPeerId(id).setReady(true);
      for (var group : map.groups()) {
        node.addGroupsBuilder()
            .setNumber(group.number())
            .setRole(id.equals("n1") ? "LEADER" : "FOLLOWER")
            .setLeaderReady(id.equals("n1"))
            .setLeaderNodeId("n1")
            .addAllVoters(List.of(ids))
            .setVotersSettled(true)
            .setWhole(true)
            .setCommittedIndex(100)
            .setAppliedIndex(90);
      }
      nodes.put(id, node);
    }
    earlier = sample();
    nodes.values().stream()
        .flatMap(node -> node.getGroupsBuilderList().stream())
        .forEach(group -> group.setCommittedIndex(200).setAppliedIndex(190));
  }

  private ClusterStatus sample() {
    Map<NodeInfo, StatusOrFailure> answers = new HashMap<>();
    for (NodeInfo node : map.nodes()) {
      NodeStatus.Builder said = nodes.get(node.nodeId());
      answers.put(node, new StatusOrFailure(said == null ? null : said.build(), ""));
    }
    return new ClusterStatus(map, answers);
  }

  private GroupStatus.Builder data(String node) {
    return nodes.get(node).getGroupsBuilder(1);
  }

  private StopCheck sparing(String node) {
    return new StopCheck(earlier, sample(), map.node(node));
  }

  private void assertOnlyN3CanBeSpared(String why) {
    assertThat(sparing("n1").obstacles()).contains("group 2 needs n1 for its majority: " + why);
    assertThat(sparing("n2").obstacles()).contains("group 2 needs n2 for its majority: " + why);
    assertThat(sparing("n3").obstacles()).isEmpty();
  }

  @Test
  void aHealthyClusterUnderLoadCanSpareAnyNode() {
    start("n1", "n2", "n3");

    assertThat(nodes.keySet()).allMatch(node -> sparing(node).obstacles().isEmpty());
    assertThat(sparing("n1").outages()).isEmpty();
  }

  @Test
  void besideAFlawedNodeOnlyThatOneCanBeSpared() {
    start("n1", "n2", "n3");

    data("n3").setWhole(false);
    assertOnlyN3CanBeSpared("n3 has not caught up");
    data("n3").setWhole(true).setAppliedIndex(99);
    assertOnlyN3CanBeSpared("n3 has not caught up");
    data("n3").clearLeaderNodeId();
    assertOnlyN3CanBeSpared("n3 does not follow the leader");
    nodes.get("n3").setReady(false);
    assertOnlyN3CanBeSpared("n3 is not ready");
    nodes.remove("n3");
    assertOnlyN3CanBeSpared("n3 does not answer");
  }

  @Test
  void aNewDiskCountsOnlyOnceItVotes() {
    start("n1", "n2", "n3");
    map = Membership.join(map, new NodeInfo("n3", "n3:1", "n3:2", "n3:3", "n3-b", false));
    nodes.get("n3").setPeerId("n3-b");
    assertOnlyN3CanBeSpared("n3 has lost its disk");

    data("n1").clearVoters().addAllVoters(List.of("n1", "n2"));
    assertThat(sparing("n2").obstacles()).contains("group 2 is changing its voters");
  }

  @Test
  void followersThatCannotReachEachOtherNeedTheirLeader() {
    start("n1", "n2", "n3");
    nodes.get("n2").getHealthBuilder().addCutOffFrom("n3");

    assertThat(sparing("n1").obstacles()).anyMatch(why -> why.endsWith("n2 cannot reach n3"));
    assertThat(sparing("n3").obstacles()).isEmpty();
  }

  @Test
  void aGroupThatDoesNotWorkSparesNobody() {
    start("n1", "n2", "n3");

    data("n1").setStalledMillis(4_000);
    assertThat(sparing("n2").obstacles()).containsExactly("group 2 commits nothing");
    data("n1").setRole("CANDIDATE");
    assertThat(sparing("n2").obstacles()).singleElement().asString().contains("has no leader");
  }

  @Test
  void aGroupOfTwoIsNotWaitedForInVain() {
    start("n1", "n2");

    assertThat(sparing("n2").obstacles()).isEmpty();
    assertThat(sparing("n2").outages()).hasSize(2);
  }
}

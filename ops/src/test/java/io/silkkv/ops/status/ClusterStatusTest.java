package io.silkkv.ops.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Group;
import io.silkkv.router.Handovers;
import io.silkkv.router.Membership;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What status says of two nodes: n1 leads everything, and n2 is three entries behind. */
class ClusterStatusTest {
  private static final NodeInfo N1 = new NodeInfo("n1", "h:1", "h:2", "h:3");
  private static final NodeInfo N2 = new NodeInfo("n2", "h:4", "h:5", "h:6");

  private final NodeStatus.Builder n1 = NodeStatus.newBuilder().setNodeId("n1");
  private final NodeStatus.Builder n2 = NodeStatus.newBuilder().setNodeId("n2");

  private ShardMap cluster(int shards, int groups) {
    return cluster(List.of(N1, N2), shards, groups);
  }

  private ShardMap cluster(List<NodeInfo> nodes, int shards, int groups) {
    ShardMap map = ShardMap.initial(new UUID(1, 0), nodes, SplitPoints.evenly(shards), groups);
    report(n1, map, "LEADER", 10);
    report(n2, map, "FOLLOWER", 7);
    return map;
  }

  private static void report(NodeStatus.Builder node, ShardMap map, String role, long index) {
    node.setReady(true).setSupportedFeatureLevel(FeatureLevel.CURRENT);
    for (Group group : map.groups()) {
      List<Long> ids = map.shardsOf(group.number()).stream().map(Shard::shardId).toList();
      node.addGroups(
          GroupStatus.newBuilder()
              .setNumber(group.number())
              .setRole(role)
              .setLeaderNodeId("n1")
              .setCommittedIndex(index)
              .setAppliedIndex(index)
              .setWhole(true)
              .addAllShards(ids)
              .addAllHeld(ids));
      for (long id : ids) {
        node.addReplicas(
            ReplicaStatus.newBuilder()
                .setShardId(id)
                .setGroup(group.number())
                .setRole(role)
                .setCommittedIndex(index)
                .setAppliedIndex(index)
                .setMemtableBytes(1024));
      }
    }
  }

  private ClusterStatus status(ShardMap map) {
    return new ClusterStatus(
        map,
        Map.of(
            N1, new StatusOrFailure(n1.build(), ""),
            N2, new StatusOrFailure(n2.build(), "")));
  }

  private List<String> lines(ShardMap map, boolean all) {
    return StatusText.of(status(map), all, List.of()).replaceAll(" +", " ").lines().toList();
  }

  @Test
  void aSmallClusterShowsItsGroupsAndEveryShard() {
    assertThat(lines(cluster(2, 1), false))
        .contains(
            "g2 2 n1 0 10 n2:3 2.0KiB 0B n1, n2",
            "2 - i n1 0 10 n2:3 1.0KiB - g2",
            "3 i - n1 0 10 n2:3 1.0KiB - g2");
  }

  @Test
  void aSlowNodeAndACutLinkAreNamedWithoutChangingTheExitCode() {
    ShardMap map = cluster(2, 1);
    n1.getHealthBuilder().addCutOffFrom("n2");
    n2.getHealthBuilder().setSlow("cpu").setDetail("timers are late");

    assertThat(text(map))
        .contains(
            "ready, slow cpu",
            "ready, cut link",
            "n2 is slow and gives up its leaderships: timers are late",
            "n1 cannot reach n2");
    assertThat(json(map)).contains("timers are late", "cut_off_from");
    assertThat(status(map).healthy()).isTrue();
  }

  @Test
  void aNodeOfTooOldAReleaseIsUnhealthyThoughItIsReady() {
    ShardMap map = cluster(2, 1);
    n2.setVersion("0.6.0+5f3a91c7");
    assertThat(status(map).healthy()).isTrue();

    n2.setVersion("0.5.0+5f3a91c7");
    assertThat(status(map).healthy()).isFalse();
    assertThat(lines(map, false)).anyMatch(line -> line.contains("n2 runs a release before 0.6.0"));
  }

  @Test
  void aNodeThatIsNotReadyIsNamedWithItsCause() {
    ShardMap map = cluster(2, 1);
    n2.setReady(false).addProblems("contact: reaches no leader");

    assertThat(status(map).healthy()).isFalse();
    assertThat(lines(map, false)).contains("n2 is not ready: contact: reaches no leader");
    assertThat(json(map)).contains("\"not ready\"", "reaches no leader");
  }

  @Test
  void aVoterThatDoesNotHearALeaderIsNamedUnlessAnElectionExplainsIt() {
    ShardMap map = cluster(2, 1);
    n2.getGroupsBuilder(1).clearLeaderNodeId();
    assertThat(status(map).healthy()).isTrue();

    n2.getGroupsBuilder(1).setLeaderlessMillis(6_000);
    assertThat(status(map).healthy()).isFalse();
    assertThat(lines(map, false))
        .contains("n2 does not hear the leader of group 2; check the Raft ports between it and n1");
  }

  @Test
  void damageIsNotHealthyAlsoWhereTheNodeIsReady() {
    ShardMap map = cluster(2, 1);
    n2.getReplicasBuilder(1).getRepairBuilder().setDamage("bad block");

    assertThat(status(map).healthy()).isFalse();
  }

  @Test
  void anOverloadedNodeIsNamedWithoutChangingTheExitCode() {
    ShardMap map = cluster(2, 1);
    n1.setOverloaded(true);

    assertThat(text(map)).containsOnlyOnce("ready, overloaded");
    assertThat(json(map)).containsOnlyOnce("\"overloaded\": true");
    assertThat(status(map).healthy()).isTrue();
  }

  @Test
  void ofAThousandShardsOnlyThoseThatNeedAttentionAreShown() {
    ShardMap map = Merging.plan(cluster(1000, 1), 5, 6);
    n2.getReplicasBuilder(699).getRepairBuilder().setDamage("bad block");

    assertThat(lines(map, false))
        .filteredOn(line -> line.endsWith(" g2"))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .containsExactly("5", "6", "700");
    assertThat(text(map))
        .contains("1000 data shards: 1000KiB in memtables", "merges with shard 6", "bad block");
    assertThat(lines(map, true)).filteredOn(line -> line.endsWith(" g2")).hasSize(1000);
    assertThat(JsonParser.parseString(json(map)).getAsJsonObject().getAsJsonArray("shards"))
        .hasSize(1001);
  }

  @Test
  void theTextStaysShortWhenEveryShardIsAffected() {
    ShardMap map =
        Membership.join(
            cluster(List.of(N1, N2, new NodeInfo("n3", "h:7", "h:8", "h:9")), 1000, 1),
            new NodeInfo("n2", "h:4", "h:5", "h:6", "n2-b", false));
    n2.getGroupsBuilder(1).setWhole(false).clearHeld();
    n2.getReplicasBuilderList().forEach(each -> each.getRepairBuilder().setDamage("bad block"));

    assertThat(lines(map, false))
        .hasSizeLessThan(120)
        .allMatch(line -> line.length() < 120)
        .contains("pending in group 2: n1, n3, n2 (learner)")
        .anyMatch(line -> line.endsWith("(+990 more)"));
  }

  @Test
  void onlyGroupsWithShardsNeedALeader() {
    ShardMap map = Handovers.plan(cluster(2, 1), 3, Handovers.NEW_GROUP);
    assertThat(status(map).healthy()).isTrue();
    n1.getGroupsBuilder(1).setRole("CANDIDATE");
    assertThat(status(map).healthy()).isFalse();
  }

  @Test
  void aGroupThatCommitsNothingIsNamedAndIsNotHealthy() {
    ShardMap map = cluster(2, 1);
    n2.getGroupsBuilder(1).setRole("LEADER").setStalledMillis(90_000);
    n1.getGroupsBuilder(1).setTerm(1);
    assertThat(status(map).healthy()).as("a deposed leader does not count").isTrue();

    n1.getGroupsBuilder(1).setStalledMillis(12_300);

    assertThat(status(map).healthy()).isFalse();
    assertThat(lines(map, false))
        .anyMatch(line -> line.startsWith("g2 2 n1, stalled 1 "))
        .anyMatch(
            line -> line.startsWith("group 2 is stalled: its leader n1") && line.contains("12s"));
    assertThat(json(map)).contains("\"stalled_millis\": 12300");
  }

  @Test
  void lagIsToldInSeconds() {
    ShardMap map = cluster(2, 1);
    n2.getGroupsBuilder(1).setApplyLagMillis(12_300);

    assertThat(lines(map, false)).anyMatch(line -> line.matches("g2 .* n2:[0-9]+[(]12.3s[)] .*"));
    assertThat(json(map)).containsOnlyOnce("\"lag_seconds\": 12.3");
  }

  @Test
  void garbageIsSummedByNode() {
    ShardMap map = cluster(2, 1);
    assertThat(text(map)).doesNotContain("garbage");

    n2.getReplicasBuilder(1).setBlobGarbageBytes(1 << 20);
    n2.getReplicasBuilder(2).setBlobGarbageBytes(2 << 20);

    assertThat(text(map)).contains("garbage in blob files: 3.0MiB on n2\n");
  }

  @Test
  void aFullDiskIsNamedAndIsNotHealthy() {
    ShardMap map = cluster(2, 1);
    n2.getDiskBuilder().setFull(true).setFreeBytes(1 << 20).setReservedBytes(8 << 20);

    assertThat(status(map).healthy()).isFalse();
    assertThat(text(map))
        .contains("the shards on n2 take only deletes", "1.0MiB free and a reserve of 8.0MiB");
  }

  @Test
  void theAgeOfBackupsComesFromTheNodeWithTheNewestCopy() {
    ShardMap map = cluster(2, 1);
    assertThat(lines(map, false)).noneMatch(line -> line.startsWith("last"));

    n1.setUnixMillis(7_500_000)
        .getBackupsBuilder()
        .setVersion(2)
        .setBackupUnixMillis(60_000)
        .setPointUnixMillis(7_460_000);
    assertThat(lines(map, false))
        .contains(
            "last backup 2h4m ago, at 1970-01-01T00:01:00Z",
            "last restore point 40s ago, at 1970-01-01T02:04:20Z");
    assertThat(json(map)).contains("last_restore_point", "\"age_seconds\": 40");
    assertThat(status(map).healthy()).isTrue();

    n2.getBackupsBuilder().setVersion(3).setBackupUnixMillis(60_000);
    assertThat(json(map)).contains("last_backup").doesNotContain("last_restore");
  }

  private String text(ShardMap map) {
    return StatusText.of(status(map), false, List.of());
  }

  private String json(ShardMap map) {
    return StatusJson.of(status(map), List.of());
  }
}

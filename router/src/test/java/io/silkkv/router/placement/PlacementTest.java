package io.silkkv.router.placement;

import static io.silkkv.router.placement.SimulatedCluster.MIB;
import static io.silkkv.router.placement.SimulatedCluster.founded;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.Group;
import io.silkkv.router.KeepTogether;
import io.silkkv.router.ManualPlacements;
import io.silkkv.router.Membership;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.Splitting;
import io.silkkv.router.placement.SimulatedData.Heat;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule of the planner by itself. */
class PlacementTest {
  private static final Duration HOUR = Duration.ofHours(1);

  static PlacementSettings settings(boolean automatic, int maxShards) {
    return settings(automatic, PlacementSettings.DEFAULT.splitLoad(), maxShards);
  }

  private static PlacementSettings settings(boolean automatic, double splitLoad, int maxShards) {
    PlacementSettings usual = PlacementSettings.DEFAULT;
    return new PlacementSettings(
        automatic,
        usual.splitBytes(),
        splitLoad,
        usual.deadAfter(),
        usual.window(),
        usual.rest(),
        usual.mergeAfter(),
        usual.leaderStableTime(),
        usual.groups(),
        maxShards);
  }

  private static Duration minutes(int count) {
    return Duration.ofMinutes(count);
  }

  private static List<Step> withoutLeadershipTransfers(List<Step> steps) {
    return steps.stream().filter(step -> !(step instanceof Step.TransferLeadership)).toList();
  }

  private static String notes(SimulatedCluster cluster) {
    return cluster.plan.notes().stream().map(Note::text).collect(Collectors.joining("\n"));
  }

  private static SimulatedCluster grown(int nodes) {
    SimulatedCluster cluster = founded(3, 8 * nodes, 300 * MIB, 1);
    for (int i = 4; i <= nodes; i++) {
      cluster.join("n" + i, "");
    }
    cluster.run(HOUR);
    return cluster;
  }

  @Test
  void oneNodeBecomesThreeByJoiningButNeverTwo() {
    SimulatedCluster cluster = founded(1, 2, MIB, 1);
    cluster.join("n2", "");
    assertThat(cluster.run(minutes(20))).isEmpty();
    assertThat(notes(cluster)).contains("group 1 has 1 replica of 3, and grows when more nodes");

    cluster.join("n3", "");
    cluster.run(minutes(3));

    cluster.assertReplicated(3);
  }

  @Test
  void aLargeShardIsSplitInTheMiddleUntilAllAreSmallEnough() {
    SimulatedCluster cluster = founded(3, 1, 2_000 * MIB, 1);

    List<Step> steps = withoutLeadershipTransfers(cluster.run(minutes(5)));

    assertThat(steps.get(0))
        .hasToString("split shard 2 at \"t/80\": it has 2.0 GiB, more than 512 MiB");
    assertThat(cluster.map.shards())
        .hasSize(4)
        .noneMatch(shard -> cluster.map.keepsCut(shard.shardId()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "none", "1:/", "prefix:1"})
  void withoutARuleAndWithinOneFamilyALargeShardIsSplitToo(String rule) {
    SimulatedCluster cluster = founded(3, 1, 2_000 * MIB, 1);
    cluster.map =
        cluster.map.withPolicy(cluster.map.policy().withKeepTogether(KeepTogether.parse(rule)));

    cluster.run(minutes(5));

    assertThat(cluster.map.shards()).hasSize(4);
    assertThat(notes(cluster)).isEmpty();
  }

  @Test
  void aBusyFamilyIsPartedOnlyIfNoCutBetweenFamiliesSpreadsTheCalls() {
    long family = 1 << 16;
    SimulatedCluster two = founded(3, 1, MIB, 1);
    two.data.heat.add(new Heat(family, 2 * family, 2_400));
    two.data.heat.add(new Heat(2 * family, 3 * family, 1_200));
    two.run(minutes(10));
    assertThat(two.map.shards())
        .extracting(shard -> shard.start().toStringUtf8())
        .containsExactly("", "t/00000002");

    SimulatedCluster one = founded(3, 1, MIB, 1);

    one.data.heat.add(new Heat(family, 2 * family, 3_600));
    one.run(minutes(10));
    assertThat(one.map.shards()).hasSize(2).allMatch(shard -> one.data.load(shard) < 2_500);
  }

  @Test
  void onANearlyFullDiskAShardIsSplitOnlyIfAHalfCanLeave() {
    SimulatedCluster cluster = founded(3, 1, 600 * MIB, 1);
    cluster.capacities.put("n3", 700 * MIB);
    assertThat(withoutLeadershipTransfers(cluster.run(minutes(5)))).isEmpty();
    assertThat(notes(cluster)).contains("is not split: a disk that holds it is nearly full");

    cluster.join("n4", "");
    cluster.run(minutes(5));
    assertThat(cluster.map.shards()).hasSize(2);
  }

  @Test
  void aBusyShardThatKeepsCpusUnusedIsNamedWithItsRemedy() {
    SimulatedCluster cluster = founded(3, 1, MIB, 1);
    cluster.processors = 16;
    cluster.settings = settings(true, 0, ShardMap.MAX_SHARDS);
    cluster.run(minutes(2));
    assertThat(notes(cluster)).isEmpty();

    cluster.data.heat.add(new SimulatedData.Heat(0, SimulatedData.END, 60_000));
    cluster.run(minutes(2));
    assertThat(notes(cluster))
        .contains("shard 2 limits the cluster: the nodes could run 12 Raft groups")
        .contains("only 1; set placement.split-load above 0");

    cluster.settings = PlacementSettings.DEFAULT;
    cluster.run(HOUR);
    assertThat(notes(cluster)).doesNotContain("limits the cluster");
    assertThat(cluster.map.groups()).hasSize(1 + 12);
  }

  @Test
  void shardsGrowLargerAsTheMapFills() {
    SimulatedCluster cluster = founded(3, 1, 100_000 * MIB, 1);
    cluster.settings = settings(true, 64);

    cluster.run(HOUR);

    assertThat(cluster.map.shards().size()).isBetween(33, 64);
    assertThat(notes(cluster)).contains("more than half full, which raises the limit to");
  }

  @Test
  void aHotRangeIsSplitAndSpreadButAHotKeyIsNot() {
    SimulatedCluster cluster = grown(6);
    cluster.data.heat.add(new Heat(0, SimulatedData.END / 1000, 30_000));
    cluster.run(HOUR.multipliedBy(2));
    for (String node : cluster.live()) {
      double load =
          cluster.map.shards().stream()
              .filter(shard -> shard.replicaOn(node) != null)
              .mapToDouble(cluster.data::load)
              .sum();
      assertThat(load).as(node).isBetween(10_000.0, 20_000.0);
    }

    SimulatedCluster other = founded(3, 1, MIB, 1);
    other.data.heat.add(new Heat(1L << 40, (1L << 40) + 1, 30_000));
    assertThat(withoutLeadershipTransfers(other.run(minutes(5)))).isEmpty();
    assertThat(notes(other))
        .contains("30,000 calls/s and is not split: most calls are for one key");
  }

  @Test
  void smallColdShardsMergeAfterAnHourEvenAcrossNodesButNotOverACutByHand() {
    SimulatedCluster cluster = grown(5);
    Shard first = cluster.map.shards().get(0);
    cluster.map = Splitting.plan(cluster.map, first.shardId(), SimulatedCluster.cut(1, 1000));
    cluster.round();
    cluster.map.shards().forEach(shard -> cluster.data.resize(shard, 1));
    assertThat(cluster.run(minutes(59))).noneMatch(step -> step instanceof Step.Merge);

    cluster.run(HOUR.multipliedBy(9));
    assertThat(cluster.map.shards()).hasSize(2);

    cluster.map = ManualPlacements.release(cluster.map, cluster.map.shards().get(1).shardId());
    cluster.run(HOUR.multipliedBy(2));
    assertThat(cluster.map.shards()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSilentNodeOrABrokenReplicaIsReplacedAfterTheSetTime(boolean silent) {
    SimulatedCluster cluster = founded(4, 2, MIB, 1);
    (silent ? cluster.down : cluster.broken).add("n1");
    assertThat(withoutLeadershipTransfers(cluster.run(minutes(10)))).isEmpty();

    List<Step> steps = withoutLeadershipTransfers(cluster.run(minutes(2)));

    assertThat(steps.get(0).toString())
        .isEqualTo(
            "move group 1 from n1 to n4: "
                + (silent
                    ? "n1 has been silent for 10 min"
                    : "the replica on n1 has not worked for 10 min"));
    cluster.assertReplicated(3);
  }

  @Test
  void manySilentNodesRaiseAnAlarmAndMoveNothingUntilOneIsDrained() {
    SimulatedCluster cluster = founded(3, 2, 1_000 * MIB, 1);
    cluster.map = cluster.map.withPolicy(cluster.map.policy().withReplicas(5));
    List.of("n4", "n5").forEach(id -> cluster.join(id, ""));
    cluster.run(minutes(10));
    cluster.down.addAll(List.of("n1", "n2"));
    cluster.run(minutes(1));
    cluster.join("n6", "");

    assertThat(withoutLeadershipTransfers(cluster.run(HOUR))).isEmpty();
    assertThat(cluster.plan.alarms())
        .singleElement()
        .asString()
        .startsWith("2 of 6 nodes are silent (n1, n2)");

    cluster.join("n7", "");
    cluster.map = Membership.drain(cluster.map, "n1", true);
    cluster.run(minutes(20));
    assertThat(cluster.plan.alarms()).isEmpty();
    cluster.assertReplicated(5);
  }

  @Test
  void aMoveWhoseTargetDiesIsWithdrawn() {
    SimulatedCluster cluster = founded(3, 8, 300 * MIB, 1);
    cluster.join("n4", "");
    while (cluster.map.groups().stream().noneMatch(Group::changing)) {
      cluster.round();
    }
    cluster.down.add("n4");

    assertThat(cluster.run(minutes(3))).anyMatch(step -> step instanceof Step.Withdraw);

    cluster.assertReplicated(3);
    assertThat(cluster.map.groups()).hasSize(2);
  }

  @Test
  void replicasMoveApartOnceAllNodesHaveZones() {
    SimulatedCluster cluster = founded(5, 4, MIB, 1);
    Map.of("n1", "a", "n2", "a", "n3", "a", "n4", "b").forEach(cluster::join);
    assertThat(withoutLeadershipTransfers(cluster.run(minutes(5))))
        .allMatch(step -> step instanceof Step.Zone);

    cluster.join("n5", "c");
    cluster.run(minutes(5));

    cluster.assertReplicated(3);
  }

  @Test
  void replicasAndCutsFromBeforeThePlannerStayUntilReleased() {
    SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.firstMap(5, 3), 1);
    for (String node : List.of("n4", "n5")) {
      for (Shard shard : cluster.map.all()) {
        cluster.map = Membership.add(cluster.map, shard.shardId(), node);
      }
      cluster.run(minutes(5));
    }

    assertThat(withoutLeadershipTransfers(cluster.run(HOUR.multipliedBy(2)))).isEmpty();
    cluster.assertReplicated(5);

    cluster.map = ManualPlacements.releaseAll(cluster.map);
    cluster.run(HOUR.multipliedBy(3));
    cluster.assertReplicated(3);
    assertThat(cluster.map.shards()).hasSize(1);
  }

  @Test
  void aShardPlacedByHandStaysThroughSplitsAndBalance() {
    SimulatedCluster cluster = founded(4, 2, 100 * MIB, 1);
    cluster.map = Membership.remove(cluster.map, 2, "n3");
    cluster.data.resize(cluster.map.shards().get(0), 2_000 * MIB);

    cluster.run(HOUR);

    assertThat(cluster.map.shards().subList(0, 4))
        .allMatch(shard -> cluster.map.held(shard.shardId()))
        .allMatch(shard -> shard.wanted().equals(Set.of("n1", "n2")));
    assertThat(notes(cluster)).contains("has 2 replicas of 3, as placed by hand");
  }

  @ParameterizedTest
  @ValueSource(strings = {"is off", "is paused"})
  void withoutAutomaticPlacementOnlyDrainsGoOn(String why) {
    ShardMap map = SimulatedCluster.planned(SimulatedCluster.firstMap(5, 8));
    SimulatedCluster cluster =
        new SimulatedCluster(map.withPolicy(map.policy().withPaused(why.endsWith("paused"))), 1);
    cluster.settings = settings(!why.endsWith("off"), ShardMap.MAX_SHARDS);
    cluster.map.shards().forEach(shard -> cluster.data.resize(shard, 600 * MIB));
    assertThat(withoutLeadershipTransfers(cluster.run(minutes(20)))).isEmpty();
    assertThat(notes(cluster)).contains("600 MiB and is not split: automatic placement " + why);

    cluster.map = Membership.drain(cluster.map, "n1", true);

    assertThat(cluster.run(minutes(10))).allMatch(step -> !(step instanceof Step.MoveShard));
    cluster.assertReplicated(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void aFullNodeGivesAwayEvenItsOnlyShardAndEmptyOnes(int shards) {
    SimulatedCluster cluster = founded(3, shards, 1, 1);
    cluster.capacities.put("n3", 0L);
    assertThat(withoutLeadershipTransfers(cluster.run(minutes(2)))).isEmpty();
    assertThat(notes(cluster))
        .contains("the disk of n3 is full, so its shards take only deletes", "add a node");

    cluster.join("n4", "");
    cluster.run(minutes(2));

    assertThat(cluster.map.shards()).noneMatch(shard -> shard.replicaOn("n3") != null);
    cluster.assertReplicated(3);
  }

  @Test
  void aNodeThatJoinsAFullClusterRelievesAllOthers() {
    SimulatedCluster cluster = founded(3, 20, 300 * MIB, 1);
    cluster.join("n4", "");
    cluster.live().forEach(node -> cluster.capacities.put(node, 6_000 * MIB));

    cluster.run(HOUR);

    assertThat(cluster.bytesByNode().values()).allMatch(bytes -> bytes < 5_400 * MIB);
    cluster.assertReplicated(3);
  }

  @Test
  void aDrainEndsOnceTheFactorIsLoweredEvenWhilePlacementIsPaused() {
    SimulatedCluster cluster = founded(3, 4, MIB, 1);
    cluster.map = Membership.drain(Membership.drain(cluster.map, "n3", true), "n2", true);
    assertThat(withoutLeadershipTransfers(cluster.run(minutes(2)))).isEmpty();

    cluster.map = cluster.map.withPolicy(cluster.map.policy().withReplicas(1).withPaused(true));

    assertThat(withoutLeadershipTransfers(cluster.run(minutes(5))).get(0).toString())
        .matches("remove the replica of group 1 on n.: n. is being drained");
    assertThat(cluster.map.all()).allMatch(shard -> shard.wanted().equals(Set.of("n1")));
  }

  @Test
  void aSmallDiskKeepsItsReserveAndIsRelievedWhenItFills() {
    SimulatedCluster cluster = founded(3, 40, 250 * MIB, 1);
    cluster.join("n4", "");
    cluster.capacities.put("n4", 4_000 * MIB);
    cluster.run(HOUR);
    assertThat(cluster.bytesByNode().get("n4")).isBetween(2_900 * MIB, 3_200 * MIB);

    cluster.map.shards().forEach(shard -> cluster.data.resize(shard, 320 * MIB));

    assertThat(cluster.run(HOUR)).anyMatch(s -> s.reason().equals("the disk of n4 is nearly full"));
    assertThat(cluster.bytesByNode().get("n4")).isLessThanOrEqualTo(3_600 * MIB);
    assertThat(cluster.run(HOUR)).isEmpty();
  }

  @Test
  void leadersSpreadWhileANodeIsDead() {
    SimulatedCluster cluster = grown(4);
    cluster.down.add("n4");
    cluster.leaders.replaceAll(
        (group, leader) -> cluster.map.group(group).replicaOn("n1") == null ? leader : "n1");

    cluster.run(minutes(5));
    assertThat(cluster.leaders.entrySet())
        .filteredOn(led -> led.getKey() != ShardMap.META_SHARD_ID && led.getValue().equals("n1"))
        .hasSizeLessThanOrEqualTo(2);
  }

  @Test
  void aNewNodeLeadsOnlyOnceItIsFilled() {
    SimulatedCluster cluster = founded(3, 32, 300 * MIB, 1);
    cluster.join("n4", "");
    for (int round = 0; round < 120; round++) {
      cluster.round();
      if (cluster.map.groups().stream().anyMatch(group -> !group.learners().isEmpty())) {
        assertThat(cluster.plan.steps())
            .noneMatch(
                step -> step instanceof Step.TransferLeadership lead && lead.to().equals("n4"));
      }
    }
    assertThat(cluster.leaders).containsValue("n4");
  }
}

package io.silkkv.router;

import static io.silkkv.router.TestMaps.grouped;
import static io.silkkv.router.TestMaps.handedOver;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegroupingTest {
  private int handovers;

  private ShardMap rest(ShardMap start, int wanted) {
    ShardMap map = Regrouping.next(start, wanted, group -> true);
    while (!map.handovers().isEmpty()) {
      assertThat(map.handovers()).hasSizeLessThanOrEqualTo(Regrouping.MAX_PENDING_HANDOVERS);
      assertThat(++handovers).isLessThan(1_000);
      map =
          Regrouping.next(Handovers.done(map, map.handovers().get(0), 1, 1), wanted, group -> true);
    }
    for (Shard shard : start.all()) {
      assertThat(map.byId(shard.shardId()).wanted()).isEqualTo(shard.wanted());
    }
    return map;
  }

  private static List<Integer> sizes(ShardMap map) {
    return map.groups().stream().skip(1).map(group -> map.shardsOf(group.number()).size()).toList();
  }

  @ParameterizedTest
  @CsvSource({"3, 1, 1", "3, 6, 6", "5, 2, 5", "5, 10, 10"})
  void anUpgradedClusterGathersAsFarAsGroupsShareNodes(int nodes, int wanted, int reached) {
    assertThat(sizes(rest(grouped(nodes, 60, 60), wanted)))
        .hasSize(reached)
        .containsOnly(60 / reached);
    assertThat(handovers).as("no shard moves twice").isEqualTo(60 - reached);
  }

  @Test
  void shardsSpreadToTheWantedNumberOfGroups() {
    assertThat(sizes(rest(grouped(3, 64, 1), 4))).hasSize(4).allMatch(n -> n >= 14 && n <= 18);
    assertThat(handovers).isLessThanOrEqualTo(48);
    assertThat(sizes(rest(grouped(3, 3, 1), 8))).containsExactly(1, 1, 1);
  }

  @Test
  void onlyClearlyUnevenGroupsAreEvenedOut() {
    ShardMap map = grouped(3, 2, 2);
    for (String at : List.of("5", "4", "3")) {
      assertThat(rest(map, 2)).isEqualTo(map);
      map = Splitting.done(Splitting.plan(map, 2, TestMaps.key(at)), 2);
    }
    assertThat(sizes(rest(map, 2))).containsExactly(3, 2);
  }

  @Test
  void aManualHandoverStays() {
    ShardMap isolated = handedOver(Handovers.plan(grouped(3, 16, 1), 5, Handovers.NEW_GROUP));
    assertThat(rest(isolated, 1)).isEqualTo(isolated);
    assertThat(sizes(rest(Merging.plan(isolated, 4, 5), 1))).containsExactly(14, 2);
    ShardMap together = handedOver(Handovers.plan(grouped(3, 3, 3), 3, 2));
    assertThat(rest(together, 3)).isEqualTo(together);
  }

  @Test
  void nothingMovesBetweenUnhealthyGroups() {
    assertThat(Regrouping.next(grouped(3, 3, 3), 1, group -> group.number() != 3).handovers())
        .extracting(Handover::shardId)
        .containsExactly(4L);
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "3, 2, 1", "5, 2, 2", "10, 2, 4", "3, 16, 12", "50, 64, 128"})
  void theNumberOfGroupsFollowsTheHardware(int count, int processors, int groups) {
    List<NodeInfo> nodes =
        IntStream.range(0, count)
            .mapToObj(i -> new NodeInfo("n" + i, "host" + i + ":1", "", ""))
            .toList();
    assertThat(GroupCount.wanted(0, nodes, node -> processors)).isEqualTo(groups);
    assertThat(GroupCount.wanted(7, nodes, node -> processors)).isEqualTo(7);
    ShardMap map = ShardMap.initial(TestMaps.CLUSTER, nodes, SplitPoints.evenly(200), groups);
    assertThat(map.shards().stream().flatMap(shard -> shard.wanted().stream()).distinct())
        .hasSize(count);
    assertThat(map.groups())
        .allMatch(group -> map.byId(group.number()).groupNumber() == group.number());
  }

  @Test
  void nodesOnOneHostShareItsProcessors() {
    assertThat(GroupCount.wanted(0, TestMaps.nodes(3), node -> 8)).isEqualTo(1);
  }
}

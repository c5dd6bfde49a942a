package io.silkkv.node.cluster.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.router.Group;
import io.silkkv.router.KeyText;
import io.silkkv.router.Limits;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Regrowing;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.v1.ShardCopy;
import io.silkkv.v1.Survivor;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecoveryPlannerTest {
  /** Shards 2 and 3, cut at m, in group 2. */
  static final ShardMap MAP =
      ShardMap.initial(
          new UUID(1, 1),
          IntStream.rangeClosed(1, 5)
              .mapToObj(i -> new NodeInfo("n" + i, "h:1" + i, "h:2" + i, "h:3" + i))
              .toList(),
          SplitPoints.parse(List.of("m")),
          1);

  private static ShardCopy.Builder copy(
      long shardId, String start, String end, long term, long index) {
    var at = ShardCopy.Position.newBuilder().setTerm(term).setIndex(index);
    return ShardCopy.newBuilder()
        .setShardId(shardId)
        .setStart(KeyText.parse(start))
        .setEnd(end.isEmpty() ? Limits.BEHIND_ALL_KEYS : KeyText.parse(end))
        .setSequence(index)
        .setClock(at)
        .setGroup(2)
        .setLogEnd(at);
  }

  private static Survivor node(String id, ShardCopy.Builder... copies) {
    var survivor =
        Survivor.newBuilder()
            .setClusterId(MAP.clusterId().toString())
            .setNodeId(id)
            .setPeerId(id)
            .setMap(MAP.toProto());
    Stream.of(copies).forEach(survivor::addCopies);
    return survivor.build();
  }

  private static List<String> chosen(Survivor one, Survivor other) {
    RecoveryPlan plan = RecoveryPlanner.plan(List.of(one, other));
    assertThat(RecoveryPlanner.plan(List.of(other, one, other))).isEqualTo(plan);
    return plan.after().shards().stream()
        .map(shard -> {
          SurvivingCopy source = plan.sources().get(shard.shardId());
          return shard.start().toStringUtf8()
              + ":"
              + (source == null ? "lost" : source.nodeId() + "/" + source.copy().getShardId());
        })
        .toList();
  }

  @Test
  void aLaterTermBeatsALongerLogAndItsUncommittedSplit() {
    assertThat(
            chosen(
                node("n1", copy(2, "", "f", 3, 90), copy(4, "f", "m", 3, 90)),
                node("n2", copy(2, "", "m", 4, 50))))
        .containsExactly(":n2/2", "m:lost");
  }

  @Test
  void aSplitOrMergeThatTheMapLacksIsFollowed() {
    Survivor behind = node("n1", copy(2, "", "m", 1, 5), copy(3, "m", "", 1, 5));
    assertThat(chosen(behind, node("n2", copy(2, "", "f", 1, 9), copy(4, "f", "m", 1, 9))))
        .containsExactly(":n2/2", "f:n2/4", "m:n1/3");
    assertThat(
            chosen(behind, node("n2", copy(2, "", "m", 1, 6).clearGroup(), copy(4, "", "", 1, 9))))
        .containsExactly(":n2/4", "m:n2/4");
  }

  @Test
  void aCopyWithAnIngestedTableBeatsALongerOneWithout() {
    Survivor lacking =
        node(
            "n1",
            copy(2, "", "m", 1, 9).setMissingTable(8),
            copy(3, "m", "", 1, 9).setMissingTable(9));
    assertThat(chosen(lacking, node("n2", copy(2, "", "m", 1, 8), copy(3, "m", "", 1, 8))))
        .containsExactly(":n2/2", "m:n1/3");
  }

  @Test
  void aParentStandsInForAChildThatNobodyHas() {
    assertThat(chosen(node("n1", copy(2, "", "", 1, 5)), node("n2")))
        .containsExactly(":n1/2", "m:n1/2");
  }

  @Test
  void acrossGroupsTheShardsClockDecidesAndOfEqualsTheIntactCopy() {
    assertThat(
            chosen(
                node("n1", copy(2, "", "m", 3, 90), copy(3, "m", "", 3, 90).setFlawed(true)),
                node(
                    "n2",
                    copy(2, "", "m", 4, 60).setGroup(7).clearLogEnd(),
                    copy(3, "m", "", 3, 90))))
        .containsExactly(":n2/2", "m:n2/3");
  }

  @Test
  void oldMembersNeitherJoinNorTakeTheNewMapAndGroupsGrowBackOnce() {
    ShardMap after = RecoveryPlanner.plan(List.of(node("n4"), node("n5"))).after();
    MAP.nodes()
        .forEach(old ->
            assertThatThrownBy(() -> Membership.join(after, old))
                .hasMessageContaining("taken out"));
    assertThatThrownBy(() -> new ShardMapHolder(MAP, true).update(after))
        .hasMessageContaining("recovery");

    ShardMap two = grown(after, "n4", "n5");
    assertThat(two.groups()).allMatch(group -> group.replicas().size() == 2);
    ShardMap three =
        grown(Membership.join(two, new NodeInfo("n6", "h:1", "h:2", "h:3")), "n4", "n5", "n6");
    assertThat(three.groups()).allMatch(group -> group.replicas().size() == 3);
    assertThat(three.regrowTo()).isZero();
    assertThat(ShardMap.fromProto(three.toProto()).recoveries()).isOne();
  }

  private static ShardMap grown(ShardMap map, String... able) {
    ShardMap next = Regrowing.next(map, Set.of(able), group -> true);
    for (Group group : next.groups()) {
      next = Membership.settled(next, group, group.wanted());
    }
    return next.equals(map) ? map : grown(next, able);
  }

  @Test
  void reportsThatDoNotBelongTogetherAreRefused() {
    Map.of(
            "one cluster",
            node("n2").toBuilder().setClusterId("other").build(),
            "two different",
            node("n1", copy(2, "", "m", 1, 1)),
            "one incarnation",
            node("n2").toBuilder().setMap(MAP.foundedAs(new UUID(5, 5)).toProto()).build(),
            "no member",
            node("n9"),
            "earlier recovery",
            node("n2").toBuilder()
                .setMap(RecoveryPlanner.plan(List.of(node("n2"))).after().toProto())
                .build())
        .forEach((why, other) ->
            assertThatThrownBy(() -> RecoveryPlanner.plan(List.of(node("n1"), other)))
                .hasMessageContaining(why));
  }

  @Test
  void everyDamageToAReportIsNoticed() {
    byte[] whole = SurvivorReports.encode(List.of(node("n1")));
    for (int at = 0; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 4;
      for (byte[] bad : List.of(flipped, Arrays.copyOf(whole, at))) {
        assertThatThrownBy(() -> SurvivorReports.decode(Path.of("n1.report"), bad))
            .hasMessageStartingWith("n1.report is damaged");
      }
    }
  }
}

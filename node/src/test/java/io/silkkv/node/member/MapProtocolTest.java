package io.silkkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.Draining;
import io.silkkv.router.Feature;
import io.silkkv.router.Group;
import io.silkkv.router.Handover;
import io.silkkv.router.Handovers;
import io.silkkv.router.Membership;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Regrouping;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.router.Splitting;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random commands, outages and lost disks against simulated groups. {@code -Dsilkkv.seeds=N} runs
 * more histories.
 */
class MapProtocolTest {
  private final Set<Long> retiredShards = new HashSet<>();
  private final Set<Long> retiredGroups = new HashSet<>();
  private Random random;
  private SimulatedGroups cluster;
  private ShardMap map;
  private int wanted;

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("silkkv.seeds", 12));
  }

  private void start(long seed, int shards, int groups) {
    random = new Random(seed);
    cluster = new SimulatedGroups(random);
    List<NodeInfo> nodes =
        IntStream.rangeClosed(1, 5).mapToObj(i -> node("n" + i, "n" + i)).toList();
    map =
        ShardMap.initial(new UUID(1, 0), nodes, SplitPoints.evenly(shards), groups)
            .withFeatureLevel(Feature.SHARED_GROUPS.level());
    wanted = 1 + (int) (seed % 7);
    cluster.step(map);
  }

  private static NodeInfo node(String nodeId, String peerId) {
    return new NodeInfo(nodeId, nodeId + ":1", nodeId + ":2", nodeId + ":3", peerId, false);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyShardHasOneOwnerAndAllOperationsEnd(long seed) {
    start(seed, 12, seed % 3 == 0 ? 12 : (int) (seed % 3));
    for (int i = 0; i < 400; i++) {
      if (random.nextBoolean()) {
        command();
      }
      if (random.nextInt(25) == 0) {
        fault();
      }
      round();
    }
    cluster.down.clear();
    rest();
    assertThat(ShardMap.fromProto(map.toProto())).isEqualTo(map);
    assertThat(cluster.owners())
        .isEqualTo(
            map.all().stream().collect(Collectors.toMap(Shard::shardId, Shard::groupNumber)));
    assertThat(map.groups()).noneMatch(group -> map.shardsOf(group.number()).isEmpty());
  }

  @Test
  void aShardThatComesBackWaitsForTheReplicasThatMissedItsLeaving() {
    start(0, 3, 1);
    take(Handovers.plan(map, 4, Handovers.NEW_GROUP));
    long other = map.handover(4).to();
    for (int i = 0; i < 1_500; i++) {
      if (map.atRest(3)) {
        take(Handovers.plan(map, 3, map.byId(3).groupNumber() == 2 ? other : 2));
      }
      round();
    }
    assertThat(map.version()).isGreaterThan(100);
  }

  @Test
  void shardsLeaveADeadNodeOneByOneAndEndInOneGroup() {
    start(0, 40, 1);
    cluster.down.add("n3");
    for (Shard shard : map.shards()) {
      take(Membership.replace(map, shard.shardId(), "n3", "n4"));
    }
    rest();
    assertThat(map.groups()).hasSize(2);
    assertThat(map.shards()).allMatch(shard -> shard.wanted().equals(Set.of("n1", "n2", "n4")));
  }

  private void rest() {
    int unchanged = 0;
    for (int i = 0; unchanged < 100; i++) {
      assertThat(i).as("the map comes to rest").isLessThan(3_000);
      long before = map.version();
      round();
      unchanged = map.version() == before ? unchanged + 1 : 0;
    }
    assertThat(map.all()).allMatch(shard -> map.atRest(shard.shardId()));
  }

  private void round() {
    cluster.step(map);
    Census census = Census.take(cluster, map.nodes()).join();
    take(Progress.noted(map, census));
    take(Regrouping.next(map, wanted, census::isHealthy));
    Draining.next(map, census.withRoom(), cluster.down, shard -> census.obstacle(shard).isEmpty())
        .ifPresent(this::take);
  }

  private void command() {
    Shard shard = any(map.shards());
    long id = shard.shardId();
    String held = any(shard.replicas()).nodeId();
    String other = any(map.nodes()).nodeId();
    ShardMap next;
    try {
      next =
          switch (random.nextInt(10)) {
            case 0 ->
                Splitting.plan(
                    map,
                    id,
                    shard.start().concat(ByteString.copyFromUtf8("" + random.nextInt(99))));
            case 1, 2 -> Merging.plan(map, map.findBefore(shard.start()).shardId(), id);
            case 3, 4 -> Handovers.plan(map, id, any(map.groups()).number());
            case 5 -> Handovers.plan(map, id, Handovers.NEW_GROUP);
            case 6 -> Membership.replace(map, id, held, other);
            case 7 ->
                shard.replicas().size() > 3
                    ? Membership.remove(map, id, held)
                    : Membership.add(map, id, other);
            default -> Membership.withdraw(map, id);
          };
    } catch (IllegalArgumentException refused) {
      assertThat(refused.getMessage())
          .doesNotContain("there is no", "no shard holds", "two replicas");
      return;
    }
    if (!map.groupOf(shard).changing()) {
      assertThat(map.all())
          .as("other shards keep their replicas")
          .allMatch(
              each ->
                  each.shardId() == id
                      || each.replicas().equals(next.byId(each.shardId()).replicas()));
    }
    take(next);
  }

  private void fault() {
    String nodeId = any(map.nodes()).nodeId();
    cluster.down.clear();
    switch (random.nextInt(4)) {
      case 0 -> cluster.down.add(nodeId);
      case 1 ->
          take(Membership.drain(map, nodeId, map.nodes().stream().noneMatch(NodeInfo::draining)));
      case 2 -> {
        if (map.groups().stream().allMatch(g -> !g.changing() && g.replicas().size() >= 3)) {
          take(Membership.join(map, node(nodeId, nodeId + "-" + map.version())));
        }
      }
      default -> map.nodes().forEach(node -> take(Membership.drain(map, node.nodeId(), false)));
    }
  }

  /** Checks what must hold between any two maps. */
  private void take(ShardMap next) {
    if (next.version() == map.version()) {
      return;
    }
    Map<Long, Long> owners = cluster.owners();
    for (Shard shard : next.shards()) {
      Shard old = map.find(shard.start());
      if (old.shardId() != shard.shardId()) {
        assertThat(retiredShards).doesNotContain(shard.shardId());
        assertThat(owners).containsEntry(shard.shardId(), shard.groupNumber());
        assertThat(shard.epoch().rangeVersion()).isGreaterThan(old.epoch().rangeVersion());
        assertThat(old.split() != null || cluster.isDurable(shard)).as("merged durably").isTrue();
      } else if (old.groupNumber() != shard.groupNumber()) {
        assertThat(cluster.isDurable(shard)).as("handed over durably").isTrue();
        assertThat(cluster.term(next, shard)).isGreaterThan(cluster.term(map, old));
      }
    }
    for (Handover handover : next.handovers()) {
      assertThat(next.group(handover.to()).wanted())
          .isEqualTo(next.group(handover.from()).wanted());
      assertThat(retiredGroups).doesNotContain(handover.to());
    }
    owners.forEach(
        (id, number) ->
            assertThat(next.group(number).wanted()).allMatch(peer -> next.keeps(peer, id)));
    map.shards().stream()
        .map(Shard::shardId)
        .filter(id -> next.byId(id) == null)
        .forEach(retiredShards::add);
    map.groups().stream()
        .map(Group::number)
        .filter(n -> next.group(n) == null)
        .forEach(retiredGroups::add);
    map = next;
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}

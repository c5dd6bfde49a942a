package io.silkkv.node.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.MapBootstrap;
import io.silkkv.node.cluster.map.MapWriter;
import io.silkkv.node.cluster.map.MetaStore;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.Peers;
import io.silkkv.node.cluster.placement.Journal;
import io.silkkv.node.cluster.placement.Placer;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The coordinator with a meta shard of its own and a cluster that does what it is told. */
class CoordinatorTest {
  private static final Duration CALM = Duration.ofSeconds(5);

  private final FakeShard meta = new FakeShard(ShardMap.META_SHARD_ID);
  private final AtomicLong clock = new AtomicLong();
  private final FakePeers cluster = new FakePeers();
  private Map<String, NodeStatus> reported = Map.of();
  private ShardMapHolder maps;
  private MapWriter writer;
  private Coordinator coordinator;

  private static NodeInfo node(int number) {
    return new NodeInfo("n" + number, "h:" + number, "h:1" + number, "h:2" + number);
  }

  @BeforeEach
  void start() {
    start(2);
  }

  private void start(int shards) {
    ShardMap map =
        Membership.join(
            ShardMap.initial(
                new UUID(1, 0), List.of(node(1), node(2), node(3)), SplitPoints.evenly(shards)),
            node(4));
    meta.leader = "n1";
    meta.engine.apply(
        new WriteBatch()
            .put(
                Slice.wrap(MapBootstrap.MAP_KEY.toByteArray()),
                Slice.wrap(map.toProto().toByteArray())));
    maps = new ShardMapHolder(map, false);
    maps.update(map);
    writer = new MapWriter(new FakeReplicas().add(meta.on("n1")).metaStore(), maps, Runnable::run);
    coordinator = coordinator(cluster);
    map.all().forEach(shard -> cluster.leaders.put(shard.shardId(), "n1"));
    cluster.follow(map);
  }

  private Coordinator coordinator(Peers peers) {
    Placer placer =
        new Placer(
            (node, what) -> CompletableFuture.completedFuture(Optional.empty()),
            new Journal((kind, shardId, details) -> {}, InstantSource.fixed(Instant.EPOCH)),
            _ -> OptionalLong.empty(),
            _ -> false,
            CALM,
            0,
            clock::get);
    return new Coordinator(maps, writer, peers, () -> reported, placer, Runnable::run, clock::get);
  }

  private void round() {
    coordinator.tick().join();
    clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void aChangeIsOverWhenTheGroupHasMadeIt() {
    writer.change(map -> Membership.replace(map, 2, "n2", "n4")).join();
    round();
    assertThat(maps.map().byId(2).changing()).isTrue();
    assertThat(cluster.hinted).containsExactly("n1", "n2", "n3", "n4");
    cluster.follow(maps.map());
    round();
    assertThat(maps.map().byId(2).replicas())
        .extracting(ReplicaRef::nodeId)
        .containsExactly("n1", "n3", "n4");
    assertThat(maps.map().byId(2).changing()).isFalse();
  }

  @Test
  void leadersAreMovedWhenAllIsCalmAlsoWhileANodeIsDown() {
    cluster.down.add("n4");
    for (int i = 0; i < CALM.toSeconds(); i++) {
      round();
    }
    assertThat(cluster.transfers).isEmpty();
    for (int i = 0; i < 40; i++) {
      round();
    }
    assertThat(cluster.transfers).hasSize(1);
    assertThat(dataLeaders()).doesNotHaveDuplicates();
  }

  private void allReport() {
    reported = StatusSnapshot.take(cluster, maps.map().nodes()).join().statuses();
  }

  @Test
  void aCalmClusterIsNotAsked() {
    for (int i = 0; i < 60; i++) {
      allReport();
      round();
    }
    allReport();
    cluster.statusCalls = 0;

    rounds(60);

    assertThat(dataLeaders()).doesNotHaveDuplicates();
    assertThat(cluster.statusCalls).isZero();
  }

  @Test
  void nothingIsDoneByReportsThatAreOutdated() {
    allReport();
    cluster.slow.addAll(List.of("n2", "n3"));

    rounds(60);

    assertThat(cluster.statusCalls).as("the reports call for a transfer").isGreaterThan(4);
    assertThat(cluster.transfers).isEmpty();
  }

  private List<String> dataLeaders() {
    return maps.map().shards().stream().map(shard -> cluster.leaders.get(shard.shardId())).toList();
  }

  private void rounds(int count) {
    for (int i = 0; i < count; i++) {
      round();
    }
  }

  @Test
  void aColdNodeGetsItsShareOfLeadershipsOnceItIsWarm() {
    start(3);
    cluster.cold.add("n2");
    rounds(40);
    assertThat(cluster.leaders.values()).contains("n3").doesNotContain("n2");
    cluster.cold.clear();
    rounds(40);
    assertThat(dataLeaders()).doesNotHaveDuplicates();
  }

  @Test
  void noLeadershipMovesWhileAllNodesAreOverloaded() {
    cluster.overloaded.addAll(List.of("n1", "n2", "n3"));
    rounds(40);
    assertThat(cluster.transfers).isEmpty();
  }

  @Test
  void aClusterThatHasJustStartedIsBalanced() {
    cluster.cold.addAll(List.of("n1", "n2", "n3", "n4"));
    rounds(40);
    assertThat(dataLeaders()).doesNotHaveDuplicates();
  }

  @Test
  void leadershipsThatMustLeaveGoToAColdNodeOnlyIfNoWarmOneIsThere() {
    cluster.cold.add("n2");
    drain("n1");
    round();
    assertThat(cluster.leaders.values()).containsOnly("n3");
    drain("n3");
    round();
    assertThat(cluster.leaders.values()).containsOnly("n2");
  }

  @Test
  void aLeadershipStaysWhileAColdLearnerOfItsGroupCatchesUp() {
    writer.change(map -> Membership.replace(map, 2, "n2", "n4")).join();
    cluster.cold.add("n4");
    drain("n1");
    rounds(3);
    assertThat(cluster.transfers).isNotEmpty().noneMatch(transfer -> transfer.startsWith("2 "));
  }

  @Test
  void aNodeIsEmptiedLeadersFirst() {
    writer.change(map -> Membership.drain(map, "n1", true)).join();
    cluster.stuck.add(2L);
    for (int i = 0; i < 3; i++) {
      round();
      assertThat(maps.map().all()).noneMatch(Shard::changing);
    }
    cluster.stuck.clear();
    round();
    assertThat(maps.map().all()).noneMatch(Shard::changing);
    assertThat(cluster.leaders.values()).doesNotContain("n1");
    for (int i = 0; i < 12; i++) {
      round();
      cluster.follow(maps.map());
    }
    assertThat(maps.map().all())
        .noneMatch(Shard::changing)
        .allMatch(shard -> shard.replicaOn("n1") == null && shard.replicas().size() == 3);
  }

  @Test
  void aSlowNodeGetsNoLeadershipsAndHandsItsOwnOverItself() {
    cluster.slow.add("n1");
    rounds(60);
    assertThat(cluster.transfers).isEmpty();

    cluster.leaders.replaceAll((shard, leader) -> "n2");
    rounds(60);
    assertThat(cluster.leaders.values()).contains("n3").doesNotContain("n1");
  }

  private void drain(String nodeId) {
    writer.change(map -> Membership.drain(map, nodeId, true)).join();
  }

  @Test
  void manyLeadersLeaveADrainedNodeTogetherHoweverLongEachTakes() {
    start(20);
    drain("n1");
    cluster.slowHandOver = new CompletableFuture<>();
    CompletableFuture<Void> first = coordinator.tick();
    assertThat(cluster.transfers).hasSize(8);
    assertThat(coordinator.tick()).as("rounds do not overlap").isDone();
    assertThat(cluster.transfers).hasSize(8);
    cluster.slowHandOver.complete(null);
    assertThat(first).isDone();
    cluster.slowHandOver = null;
    round();
    round();
    assertThat(cluster.leaders.values()).doesNotContain("n1");
    for (int i = 0; i < 60; i++) {
      round();
    }
    assertThat(cluster.transfers).as("none moves twice").hasSize(21);
    assertThat(cluster.leaders.values().stream().filter("n2"::equals)).hasSizeBetween(10, 11);
  }

  @Test
  void leadersThatDoNotLeaveADrainedNodeDoNotKeepTheOthersThere() {
    start(20);
    drain("n1");
    cluster.leaders.keySet().stream().sorted().limit(12).forEach(cluster.stuck::add);
    for (int i = 0; i < 6; i++) {
      round();
    }
    assertThat(cluster.leaders.values().stream().filter("n1"::equals)).hasSize(12);
    cluster.stuck.clear();
    for (int i = 0; i < 4; i++) {
      round();
    }
    assertThat(cluster.leaders.values()).doesNotContain("n1");
  }

  @Test
  void elsewhereItRests() {
    meta.leader = "n2";
    round();
    assertThat(cluster.hinted).isEmpty();
    assertThat(writer.change(map -> map))
        .failsWithin(Duration.ofMinutes(3))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(MetaStore.NotHereException.class);
  }

  @Test
  void aWithdrawnReplicaIsKeptUntilTheLeaderHasHaltedForThatMap() {
    cluster.haltedAt = writer.change(map -> Membership.add(map, 2, "n4")).join().version();
    writer.change(map -> Membership.withdraw(map, 2)).join();
    round();
    assertThat(maps.map().byId(2).replicaOn("n4")).as("it may still get its vote").isNotNull();
    cluster.haltedAt = maps.map().version();
    round();
    assertThat(maps.map().byId(2).replicaOn("n4")).isNull();
  }

  @Test
  void aDrainWhoseTargetDiesGoesOnWithAnother() {
    writer.change(map -> Membership.drain(Membership.join(map, node(5)), "n3", true)).join();
    round();
    assertThat(maps.map().meta().replicaOn("n4")).isNotNull();
    cluster.down.add("n4");
    round();
    assertThat(maps.map().byId(2).replicaOn("n5")).as("other shards do not wait").isNotNull();
    assertThat(maps.map().meta().withdrawing()).as("n4 may only be restarting").isFalse();
    for (int i = 0; i < 12; i++) {
      maps.map().all().stream()
          .filter(shard -> shard.replicaOn("n4") == null)
          .forEach(shard -> cluster.voters.put(shard.shardId(), Membership.wanted(shard)));
      cluster.haltedAt = maps.map().meta().withdrawing() ? maps.map().version() : 0;
      round();
    }
    assertThat(maps.map().all())
        .allSatisfy(shard ->
            assertThat(shard.replicas())
                .extracting(ReplicaRef::describe)
                .containsOnly("n1", "n2", "n5"));
  }

  @Test
  void aLearnerThatLacksAShardIsNotDone() {
    cluster.follow(writer.change(map -> Membership.add(map, 2, "n4")).join());
    cluster.lacking.add("n4");
    round();
    assertThat(maps.map().byId(2).changing()).isTrue();
    cluster.lacking.clear();
    coordinator.quickTick().join();
    assertThat(maps.map().byId(2).changing()).isFalse();
  }

  @Test
  void quickRoundsAskOnlyLiveNodesWhileSomethingIsPendingAndBackOff() {

    cluster.down.add("n4");

    round();
    cluster.statusCalls = 0;
    quickTick(100);
    assertThat(cluster.statusCalls).isZero();
    writer.change(map -> Membership.add(map, 2, "n4")).join();
    quickTick(5);
    assertThat(cluster.statusCalls).isEqualTo(3 * 5);
    quickTick(3_000);
    assertThat(cluster.statusCalls).isLessThan(3 * 60);
  }

  private void quickTick(int times) {
    for (int i = 0; i < times; i++) {
      coordinator.quickTick().join();
      clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }
}

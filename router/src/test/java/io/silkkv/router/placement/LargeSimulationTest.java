package io.silkkv.router.placement;

import static io.silkkv.router.placement.Histories.comeToRest;
import static io.silkkv.router.placement.Histories.history;
import static io.silkkv.router.placement.Histories.report;
import static io.silkkv.router.placement.Histories.spread;
import static io.silkkv.router.placement.Histories.zone;
import static io.silkkv.router.placement.SimulatedCluster.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardEpoch;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.SimulatedData.Heat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many histories, and one of the largest cluster. */
@Tag("soak")
class LargeSimulationTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void manyClustersHealAndComeToRest() {
    for (int seed = 100; seed < 124; seed++) {
      history(seed, 10 + seed % 4 * 10);
    }
  }

  @Test
  void twoHundredNodesWithAHundredThousandShards() {
    Random random = new Random(1);
    SimulatedCluster cluster = new SimulatedCluster(largeMap(198, 100_000, random), 1);
    IntStream.range(0, 198).forEach(i -> cluster.join("n" + i, zone(i, 3)));
    for (Shard shard : cluster.map.shards()) {
      cluster.data.resize(shard, (random.nextInt(10) == 0 ? 500 : 70) * MIB);
    }
    cluster.settings = PlacementTest.settings(true, 400_000);
    cluster.tick = Duration.ofMinutes(6);
    cluster.round();
    Follower follower = new Follower(cluster.map, false);
    cluster.observer = follower;
    cluster.clients =
        () -> {
          for (int i = 0; i < 10; i++) {
            Shard shard = cluster.map.shards().get(random.nextInt(100_000));
            cluster.data.resize(shard, cluster.data.bytes(shard) + 450 * MIB);
          }
        };

    cluster.join("n198", zone(198, 3));
    cluster.join("n199", zone(199, 3));
    cluster.down.add("n7");
    cluster.map = Membership.drain(cluster.map, "n20", true);
    for (int i = 0; i < 2; i++) {
      long from = random.nextLong(SimulatedData.END / 2);
      cluster.data.heat.clear();
      cluster.data.heat.add(new Heat(from, from + SimulatedData.END / 50_000, 20_000));
      cluster.run(HOUR.dividedBy(2));
    }
    cluster.clients = () -> {};
    comeToRest(cluster, 16);
    checkAndReport(cluster, follower);
  }

  /**
   * The run behind docs/operate/sizing.md: 10 TB in a full shard map, while nodes join, die and
   * drain.
   */
  @Test
  void aHundredNodesWithAllShardsThatAMapHolds() {
    SimulatedCluster cluster =
        new SimulatedCluster(largeMap(99, ShardMap.MAX_SHARDS, new Random(1)), 1);
    IntStream.range(0, 99).forEach(i -> cluster.join("n" + i, zone(i, 3)));
    cluster.map.shards().forEach(shard -> cluster.data.resize(shard, 2_328 * MIB));
    cluster.processors = 16;
    cluster.tick = Duration.ofMinutes(1);
    cluster.round();
    Follower follower = new Follower(cluster.map, false);
    cluster.observer = follower;

    IntStream.range(99, 102).forEach(i -> cluster.join("n" + i, zone(i, 3)));
    cluster.down.add("n7");
    cluster.map = Membership.drain(cluster.map, "n20", true);
    comeToRest(cluster, 16);

    checkAndReport(cluster, follower);
    assertThat(cluster.live()).hasSize(100);
    assertThat(cluster.map.toProto().getSerializedSize()).isLessThan(1 << 20);
  }

  private static void checkAndReport(SimulatedCluster cluster, Follower follower) {

    cluster.assertReplicated(3);
    assertThat(follower.known).isEqualTo(cluster.map);
    LongSummaryStatistics bytes = spread(cluster);
    assertThat((double) bytes.getMin()).isGreaterThan(0.85 * bytes.getAverage());
    List<Long> nanos = cluster.planningNanos.stream().sorted().toList();
    report(
        "%d shards in %d groups, %d steps in %d rounds, nodes hold %d to %d GiB",
        cluster.map.shards().size(),
        cluster.map.groups().size() - 1,
        cluster.steps.size(),
        nanos.size(),
        bytes.getMin() >> 30,
        bytes.getMax() >> 30);
    report(
        "planning: median %d ms, slowest %d ms",
        nanos.get(nanos.size() / 2) / 1_000_000, nanos.getLast() / 1_000_000);
    report(
        "map: %d bytes; changes of a round: mean %.0f bytes, largest %d",
        cluster.map.toProto().getSerializedSize(),
        follower.sizes.getAverage(),
        follower.sizes.getMax());
  }

  /** Each node is in twelve groups, as in a cluster that has grown; each group in three zones. */
  private static ShardMap largeMap(int nodes, int shards, Random random) {
    List<List<ReplicaRef>> groups = new ArrayList<>();
    for (int layer = 0; layer < 12; layer++) {
      List<List<ReplicaRef>> zones = new ArrayList<>();
      for (int zone = 0; zone < 3; zone++) {
        List<ReplicaRef> members = new ArrayList<>();
        for (int i = zone; i < nodes; i += 3) {
          members.add(new ReplicaRef("n" + i, "n" + i));
        }
        Collections.shuffle(members, random);
        zones.add(members);
      }
      IntStream.range(0, nodes / 3)
          .forEach(i -> groups.add(zones.stream().map(members -> members.get(i)).toList()));
    }
    List<Shard> all = new ArrayList<>();
    ByteString start = ByteString.EMPTY;
    for (int i = 0; i < shards; i++) {
      ByteString end = i + 1 < shards ? SimulatedCluster.cut(i + 1, shards) : ByteString.EMPTY;
      int group = i % groups.size();
      all.add(shard(i + 2, start, end, groups.get(group), group + 2));
      start = end;
    }
    Shard meta = shard(1, ByteString.EMPTY, ByteString.EMPTY, groups.get(0), 1);
    List<NodeInfo> members =
        IntStream.range(0, nodes).mapToObj(i -> SimulatedCluster.node("n" + i)).toList();
    return SimulatedCluster.planned(new ShardMap(1, SimulatedCluster.ID, meta, all, members));
  }

  private static Shard shard(
      long id, ByteString start, ByteString end, List<ReplicaRef> replicas, long group) {
    return new Shard(
        id, start, end, ShardEpoch.FIRST, replicas, ShardMap.groupId(SimulatedCluster.ID, group));
  }
}

package io.silkkv.ops.it;

import static io.silkkv.ops.it.TestCluster.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvEntry;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.local.NodeProcess;
import io.silkkv.router.Group;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes and replicas come and go under load. One cluster of four processes, a meta shard and four
 * data shards in two groups with three replicas each, short logs and small memtables for all tests.
 */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MembershipIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** Shares its group with shard 2. */
  private static final long MOVED = 3;

  private TestCluster cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster =
        TestCluster.start(
            dir.resolve("cluster"),
            4,
            4,
            List.of(
                "placement.automatic=false",
                "cluster.groups=2",
                "raft.keep-log-entries=10",
                "engine.memtable-bytes=1MiB"));
  }

  @AfterAll
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  private SteadyLoad load(Duration deadline) {
    return new SteadyLoad(cluster.local().spec().endpoints(), deadline);
  }

  private ShardMap map() {
    return cluster.admin().map().shards();
  }

  /**
   * Waits until no shard changes and a shard's members are as wanted. That nothing changes would
   * not do alone: the node that is asked for the map may not have heard of the change yet.
   */
  private void awaitMembers(Predicate<Shard> expected) {
    within(LIMIT)
        .until(() -> map().all().stream().allMatch(s -> !s.changing() && expected.test(s)));
  }

  private static void awaitCalls(SteadyLoad load, long more) {
    long target = load.calls() + more;
    within(LIMIT).until(() -> load.calls() >= target);
  }

  /** Everything that was acknowledged is there, whichever replica leads. */
  private void assertHolds(Map<String, String> acknowledged) {
    Set<Long> groups = new HashSet<>();
    for (Shard shard : map().shards()) {
      if (!groups.add(shard.groupNumber())) {
        continue;
      }
      for (ReplicaRef replica : shard.replicas()) {
        cluster.lead(replica.nodeId(), shard.shardId());
        Map<String, String> found = new HashMap<>();
        try (KvScan scan = cluster.client().scan(ScanOptions.all())) {
          while (scan.hasNext()) {
            KvEntry entry = scan.next();
            found.put(
                new String(entry.key(), StandardCharsets.UTF_8),
                new String(entry.value(), StandardCharsets.UTF_8));
          }
        }
        assertThat(found).as("led by %s", replica.nodeId()).containsAllEntriesOf(acknowledged);
      }
    }
  }

  @Test
  @Order(1)
  void leadershipsSpreadOverTheNodes() {
    within(LIMIT)
        .untilAsserted(() -> {
          Map<String, Integer> counts = new TreeMap<>();
          for (Group group : map().groups()) {
            if (group.number() != ShardMap.META_SHARD_ID) {
              counts.merge(cluster.leader(group.number()), 1, Integer::sum);
            }
          }
          assertThat(counts.values()).as("%s", counts).allMatch(count -> count == 1);
        });
  }

  @Test
  @Order(2)
  void aNodeThatLostItsDiskIsReplacedUnderLoadAndNothingAcknowledgedIsLost() throws Exception {
    try (SteadyLoad load = load(Duration.ofSeconds(60))) {
      awaitCalls(load, 200);
      NodeProcess lost = cluster.node("n1");
      lost.kill();
      cluster.local().wipe("n1");
      awaitCalls(load, 200);
      assertThatThrownBy(() -> cluster.restart("n1"))
          .hasMessageContaining("cluster.bootstrap=true");

      cluster.rejoin("n1");

      within(LIMIT).until(() -> map().node("n1").peerId().startsWith("n1-"));
      // The lost peer has left, the new one has come.
      awaitMembers(shard -> shard.replicaOf("n1") == null && shard.replicaOn("n1") != null);
      awaitCalls(load, 100);
      Map<String, String> acknowledged = load.stop();
      assertThat(load.failures()).isEmpty();
      assertHolds(acknowledged);
    }
  }

  @Test
  @Order(3)
  void aReplicaMovesUnderLoadAndItsFilesAreDeleted() throws Exception {
    try (SteadyLoad load = load(Duration.ofSeconds(60))) {
      awaitCalls(load, 50);
      // The leader: it has to hand over before it can be removed.
      String from = cluster.leader(MOVED);
      String to =
          cluster.local().spec().nodeIds().stream()
              .filter(id -> map().byId(MOVED).replicaOn(id) == null)
              .findFirst()
              .orElseThrow();

      cluster.admin().changeReplicas(MOVED, to, from);

      awaitMembers(shard ->
          shard.shardId() != MOVED
              || (shard.replicaOn(to) != null && shard.replicaOn(from) == null));
      assertThat(map().byId(MOVED).replicas())
          .extracting(ReplicaRef::nodeId)
          .contains(to)
          .doesNotContain(from)
          .hasSize(3);
      assertThat(map().byId(2).replicas())
          .as("its neighbour stays")
          .extracting(ReplicaRef::nodeId)
          .containsOnly("n1", "n2", "n3");
      Path files = cluster.local().directory().dataDirectory(from).resolve("shards/" + MOVED);
      within(LIMIT).untilAsserted(() -> assertThat(files).doesNotExist());
      assertThat(cluster.status(from).getReplicasList())
          .noneMatch(replica -> replica.getShardId() == MOVED);
      cluster.admin().changeReplicas(MOVED, to, null);
      assertThat(map().byId(MOVED).changing()).as("after a request for what is so").isFalse();
      Map<String, String> acknowledged = load.stop();
      assertThat(load.failures()).isEmpty();
      assertHolds(acknowledged);
      // A node that gave a replica up starts again without it.
      cluster.node(from).requestStop();
      assertThat(cluster.node(from).awaitExit(Duration.ofSeconds(30))).isTrue();
      cluster.restart(from);
      assertThat(files).doesNotExist();
    }
  }

  @Test
  @Order(4)
  void aDrainedNodeLeadsNothingAndHoldsNothing() throws Exception {
    try (SteadyLoad load = load(Duration.ofSeconds(60))) {
      awaitCalls(load, 50);

      cluster.admin().setDraining("n3", true);

      awaitMembers(shard -> shard.replicaOn("n3") == null);
      within(LIMIT).until(() -> cluster.status("n3").getGroupsCount() == 0);
      // All groups are on the same nodes now, so the one that the move left over is gathered.
      within(LIMIT).until(() -> map().groups().size() == 3);
      Map<String, String> acknowledged = load.stop();
      assertThat(load.failures()).isEmpty();
      cluster.admin().setDraining("n3", false);
      assertHolds(acknowledged);
    }
  }

  @Test
  @Order(5)
  void aRollingRestartFailsNoCall() throws Exception {
    Duration deadline = Duration.ofSeconds(Long.getLong("silkkv.rolling.deadline-seconds", 15));
    try (SteadyLoad load = load(deadline)) {
      awaitCalls(load, 100);
      for (String id : cluster.local().spec().nodeIds()) {
        NodeProcess node = cluster.node(id);
        node.requestStop();
        assertThat(node.awaitExit(Duration.ofSeconds(30))).isTrue();
        assertThat(node.exitCode()).isZero();
        cluster.restart(id);
        awaitCalls(load, 50);
      }
      Map<String, String> acknowledged = load.stop();
      System.out.println(
          "rolling restart: " + load.calls() + " pairs, slowest " + load.slowestMillis() + " ms");
      assertThat(load.failures()).isEmpty();
      assertHolds(acknowledged);
    }
  }

  @Test
  @Order(6)
  void aNodeThatWasAwayWhileItsMetaReplicaMovedHearsOfIt() throws Exception {
    long meta = ShardMap.META_SHARD_ID;
    String away = cluster.followers(meta).get(0);
    String to =
        cluster.local().spec().nodeIds().stream()
            .filter(id -> map().byId(meta).replicaOn(id) == null)
            .findFirst()
            .orElseThrow();
    cluster.node(away).kill();
    cluster.admin().changeReplicas(meta, to, away);
    awaitMembers(shard ->
        shard.shardId() != meta || (shard.replicaOn(to) != null && shard.replicaOn(away) == null));

    cluster.restart(away);

    // Its replica belongs to a group that does not answer it any more.
    Path files = cluster.local().directory().dataDirectory(away).resolve("shards/" + meta);
    within(LIMIT).untilAsserted(() -> assertThat(files).doesNotExist());
  }
}

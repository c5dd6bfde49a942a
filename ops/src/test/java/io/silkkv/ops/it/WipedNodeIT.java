package io.silkkv.ops.it;

import static io.silkkv.ops.it.TestCluster.DATA_SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.v1.Event;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node has no trace of its replicas left, and must not vote before it has caught up. */
@Tag("soak")
class WipedNodeIT {
  @Test
  void itIsANewPeerOrItsShardMapTellsItWhatItHad(@TempDir Path dir) throws Exception {
    ClusterRequest request = ClusterRequest.exactly(3, TestPorts.inARow(30), 1);
    try (TestCluster cluster = TestCluster.inThisJvm(dir, request, "cluster.bootstrap=true")) {
      cluster.client().put("key", "acknowledged");
      replaceDisk(cluster, "n3");

      cluster.admin().splitShard(DATA_SHARD, ByteString.copyFromUtf8("k"));
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> cluster.admin().map().shards().shards().size() == 2);
      long version = cluster.admin().map().shards().version();
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> cluster.status("n2").getShardMapVersion() >= version);
      loseAndRecover(cluster, "n2", "raft", "shards", "witness");
    }
  }

  /** With the configuration of its first start. */
  private static void replaceDisk(TestCluster cluster, String node) throws Exception {
    cluster.embedded().stop(node);
    LocalCluster.deleteTree(cluster.local().directory().dataDirectory(node));
    cluster.embedded().start(List.of(node));

    String peer = cluster.status(node).getPeerId();
    assertThat(peer).isNotEqualTo(node);
    TestCluster.within(TestCluster.START_LIMIT)
        .until(() ->
            cluster.admin().map().shards().groups().stream()
                .allMatch(group ->
                    group.replicaOf(node) == null
                        && group.replicas().size() == 3
                        && group.replicas().stream()
                            .noneMatch(replica -> replica.role() == ReplicaRef.Role.LEARNER)));
    cluster.lead(node, DATA_SHARD);
    assertThat(cluster.client().get("key").orElseThrow().valueText()).isEqualTo("acknowledged");
  }

  private static void loseAndRecover(TestCluster cluster, String node, String... lost)
      throws Exception {
    cluster.embedded().stop(node);
    for (String name : lost) {
      LocalCluster.deleteTree(cluster.local().directory().dataDirectory(node).resolve(name));
    }
    cluster.embedded().start(List.of(node));

    for (Shard shard : cluster.admin().map().shards().shards()) {
      cluster.lead(node, shard.shardId());
      assertThat(cluster.admin().events(cluster.local().spec().address(node)))
          .filteredOn(event -> event.getShardId() == shard.groupNumber())
          .extracting(Event::getKind)
          .containsSubsequence("vote_banned", "votes_again");
    }
    assertThat(cluster.client().get("key").orElseThrow().valueText()).isEqualTo("acknowledged");
  }
}

package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static io.silkkv.ops.it.TestCluster.DATA_SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script that places replicas by hand, beside a planner that is quicker. */
@Tag("soak")
class PlannerRaceIT {
  @Test
  void aScriptGetsWhatItAsksForWhateverThePlannerHasBegun(@TempDir Path dir) throws Exception {
    ClusterRequest request = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
    try (TestCluster cluster =
        TestCluster.inThisJvm(
            dir, request, "raft.keep-log-entries=1", "raft.transfer-rate=256KiB/s")) {
      // Seconds' worth of copying, so that the script meets the planner's steps.
      byte[] value = new byte[1 << 20];
      new SplittableRandom(1).nextBytes(value);
      cluster.client().put(new byte[] {'k'}, value);
      cluster.admin().flush(cluster.local().spec().address("n1"));
      cluster.embedded().join(List.of("n2", "n3"));
      TestCluster.within(TestCluster.START_LIMIT).until(() -> shard(cluster).replicas().size() > 1);
      String last = shard(cluster).replicaOn("n2") == null ? "n2" : "n3";

      silkkv("shard", "add-replica", DATA_SHARD, last, cluster).ends(0, "done");
      for (String node : List.of("n2", "n3")) {
        silkkv("shard", "add-replica", 1, node, cluster).ends(0, "done");
        silkkv("shard", "add-replica", DATA_SHARD, node, cluster).ends(0, "done");
      }
      assertThat(shard(cluster).replicas())
          .extracting(ReplicaRef::describe)
          .containsOnly("n1", "n2", "n3");
      assertThat(cluster.admin().map().shards().held(DATA_SHARD)).isTrue();

      for (int time = 0; time < 2; time++) {
        silkkv("shard", "split", DATA_SHARD, "m", cluster).ends(0, "the new shard is 3");
        silkkv("shard", "remove-replica", 1, "n3", cluster)
            .ends(0, time == 0 ? "would keep 2 of 3 replicas" : "done");
      }
      silkkv("shard", "remove-replica", 1, "n9", cluster).ends(ExitCode.BAD_INPUT, "no node 'n9'");
    }
  }

  private static Shard shard(TestCluster cluster) {
    return cluster.admin().map().shards().byId(DATA_SHARD);
  }
}

package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static io.silkkv.ops.it.TestCluster.DATA_SHARD;
import static io.silkkv.ops.it.TestCluster.START_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.node.boot.StartException;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.resp.RespServer;
import io.silkkv.v1.ReplicaStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All nodes start on empty disks, with the same files. Then n3 gets its old disk back. */
@Tag("system")
class RefoundingIT {
  private static final List<String> MAJORITY = List.of("n1", "n2");

  @TempDir Path dir;

  @Test
  void commandsUseNeitherOfTwoClusters() throws Exception {
    try (TestCluster one =
            TestCluster.inThisJvm(
                dir.resolve("a"), ClusterRequest.exactly(1, TestPorts.inARow(10), 1));
        TestCluster two =
            TestCluster.inThisJvm(
                dir.resolve("b"), ClusterRequest.exactly(1, TestPorts.inARow(10), 1))) {
      String both = address(one, "n1") + "," + address(two, "n1");

      silkkv("status", "--endpoint", both).ends(2, "different clusters");
      silkkv("kv", "put", "--if-absent", "seat", "ada", "--endpoint", both)
          .ends(2, "different clusters");
      assertThat(one.client().get("seat")).isEmpty();
      assertThat(two.client().get("seat")).isEmpty();
    }
  }

  @Test
  void theMajorityGoesOnAndTheOldNodeKeepsItsData() throws Exception {
    ClusterRequest request = ClusterRequest.exactly(3, TestPorts.inARow(30), 1);
    try (TestCluster cluster =
            TestCluster.inThisJvm(dir.resolve("cluster"), request, "cluster.bootstrap=true");
        RespServer gateway = gateway(cluster)) {
      cluster.client().put("balance", "old");
      TestCluster.within(START_LIMIT).until(() -> gateway.isReady().join());

      foundAgain(cluster);
      TestCluster.within(START_LIMIT)
          .until(() -> gateway.obstacle().join().orElseThrow().contains("another cluster"));
      meetOneByOne(cluster);

      assertThatThrownBy(() -> cluster.embedded().start(List.of("n3")))
          .isInstanceOfSatisfying(
              StartException.class,
              refusal -> assertThat(refusal.exitCode()).isEqualTo(StartException.BAD_INPUT))
          .hasMessageContainingAll("founded twice", "n1 and n2", "Keep this directory");
    }
  }

  private void foundAgain(TestCluster cluster) throws Exception {
    List<String> all = cluster.local().spec().nodeIds();
    Together.forEach(all, cluster.embedded()::stop);
    for (String node : all) {
      Files.move(cluster.local().directory().dataDirectory(node), dir.resolve(node));
    }
    cluster.embedded().start(all);
    cluster.embedded().stop("n3");
    Path third = cluster.local().directory().dataDirectory("n3");
    LocalCluster.deleteTree(third);
    Files.move(dir.resolve("n3"), third);
  }

  /** At first each incarnation has one node, and neither may give up. */
  private static void meetOneByOne(TestCluster cluster) throws Exception {
    Together.forEach(MAJORITY, cluster.embedded()::stop);
    cluster.embedded().launch("n3");
    cluster.embedded().start(MAJORITY);

    TestCluster.within(START_LIMIT).until(() -> cluster.embedded().hasExited("n3"));
    assertThat(cluster.embedded().takeExitCode("n3")).isEqualTo(FaultHandler.EXIT_CODE);

    // In this JVM the node runs on, as one would whose check is late.
    try (KvClient client = KvClient.builder().endpoint(address(cluster, "n1")).build()) {
      client.withDeadline(START_LIMIT).put("balance", "new");
      assertThat(client.withDeadline(START_LIMIT).get("balance").orElseThrow().valueText())
          .isEqualTo("new");
    }
    String old = address(cluster, "n3");
    try (AdminClient admin = new AdminClient(List.of(old), START_LIMIT)) {
      assertThat(admin.status(old).getReplicasList())
          .filteredOn(replica -> replica.getShardId() == DATA_SHARD)
          .extracting(ReplicaStatus::getLeaderNodeId)
          .containsExactly("");
    }
    cluster.embedded().stop("n3");
  }

  private static String address(TestCluster cluster, String node) {
    return cluster.local().spec().address(node);
  }

  private static RespServer gateway(TestCluster cluster) throws Exception {
    return RespServer.builder(() -> KvClient.builder().endpoint(address(cluster, "n1")))
        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .start();
  }
}

package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.ops.local.Launcher;
import io.silkkv.router.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients of the {@link Baseline} beside those of this build. */
@Tag("long")
class UpgradeIT {
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  @TempDir private Path dir;

  @Test
  void aClusterIsUpgradedNodeByNodeUnderLoadAndOldClientsGoOn() throws Exception {
    Launcher old = Baseline.launcher();
    Launcher current = TestCluster.launcher();
    ClusterWish wish = ClusterWish.exactly(3, TestPorts.inARow(30), 1);
    try (TestCluster cluster =
            TestCluster.start(dir.resolve("cluster"), wish, install(old), List.of());
        SteadyLoad load = new SteadyLoad(cluster.local().spec().endpoints(), DEADLINE)) {
      SampleData.write(cluster);
      install(current);
      for (String node : cluster.local().spec().nodeIds()) {
        cluster.node(node).requestStop();
        assertThat(cluster.node(node).awaitExit(DEADLINE)).isTrue();
        cluster.restart(node);
        leadAndServeAShortLivedClient(cluster, node);
        SampleData.assertWhole(cluster);
      }
      Map<String, String> acknowledged = load.stop();
      assertThat(load.failures()).isEmpty();
      assertThat(acknowledged)
          .isNotEmpty()
          .allSatisfy(
              (key, value) ->
                  assertThat(cluster.client().get(key).orElseThrow().valueText()).isEqualTo(value));
      assertOldClientWorks(cluster);
    }
  }

  /** Nodes that start from now on are of this build. */
  private Launcher install(Launcher build) throws IOException {
    Path link = dir.resolve("silkkv");
    Files.deleteIfExists(link);
    return new Launcher(Files.createSymbolicLink(link, build.script()), build.javaHome());
  }

  /** An old follower would end at a log entry that it does not know. */
  private static void leadAndServeAShortLivedClient(TestCluster cluster, String node) {
    for (Shard shard : cluster.admin().map().shards().all()) {
      cluster.lead(node, shard.shardId());
    }
    try (KvClient client =
        KvClient.builder()
            .endpoints(cluster.local().spec().endpoints())
            .deadline(DEADLINE)
            .build()) {
      client.put("led-by", node);
    }
  }

  private void assertOldClientWorks(TestCluster cluster) throws Exception {
    Path file = Files.writeString(dir.resolve("old.tsv"), "old/a\t1\nold/b\t2\n");
    oldClient(cluster, "load", file.toString());
    oldClient(cluster, "kv", "put", "old/c", "3");
    oldClient(cluster, "kv", "del", "old/a");
    assertThat(oldClient(cluster, "kv", "get", "old/b")).isEqualTo("2\n");
    assertThat(oldClient(cluster, "kv", "scan", "--prefix=old/")).isEqualTo("old/b\t2\nold/c\t3\n");
    assertThat(oldClient(cluster, "digest")).contains(cluster.digest().hex());
    assertThat(oldClient(cluster, "status")).contains("n1", "n2", "n3");
  }

  private static String oldClient(TestCluster cluster, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--endpoint=" + cluster.local().spec().address("n1"));
    all.add("--deadline=" + DEADLINE.toSeconds());
    return Programs.output(Baseline.launcher().command(all));
  }
}

package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.router.ShardMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of automatic placement, and how it is steered. */
@Tag("system")
class PlacementCommandsIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static TestCluster start(Path dir, String rule) throws Exception {
    return TestCluster.inThisJvm(
        dir,
        ClusterRequest.exactly(1, TestPorts.inARow(10), 2),
        "io.probe-millis=0",
        "node.zone=east",
        "cluster.keep-together=" + rule,
        "placement.split-bytes=256KiB",
        "placement.window-millis=1s",
        "placement.rest-millis=0",
        "placement.merge-after-millis=1s");
  }

  private static void fill(TestCluster cluster, int orders, int items) {
    for (int i = 0; i < orders * items; i++) {
      String key = OrderLoad.key(i / items, "item" + i);
      cluster.client().put(key.getBytes(UTF_8), OrderLoad.item(key));
    }
  }

  private static void awaitText(String text, Object... command) {
    TestCluster.within(LIMIT).untilAsserted(() -> silkkv(command).ends(0, text));
  }

  private static void awaitMap(TestCluster cluster, Predicate<ShardMap> wanted) {
    TestCluster.within(LIMIT).until(() -> cluster.admin().map().shards(), wanted);
  }

  @Test
  void withoutARuleALargeShardIsSplit(@TempDir Path dir) throws Exception {
    try (TestCluster cluster = start(dir, "unset")) {
      fill(cluster, 300, 1);
      awaitMap(cluster, map -> map.shards().size() > 2);
    }
  }

  @Test
  void aSettingIsWeakenedOnlyAfterItsLossIsAccepted(@TempDir Path dir) throws Exception {
    try (TestCluster cluster = start(dir, "2:/")) {
      awaitText("2:/", "settings", cluster);
      silkkv("settings", "cluster.replica=1", cluster).ends(2, "no setting 'cluster.replica'");
      silkkv("settings", "cluster.replicas=1", cluster).ends(2, "one lost disk loses data");
      assertThat(cluster.admin().map().shards().policy().replicas()).isEqualTo(3);

      silkkv("settings", "cluster.replicas=1", "--yes", cluster).ends(0, "cluster.replicas");
      awaitMap(cluster, map -> map.policy().replicas() == 1);
      silkkv("settings", "placement.split-bytes=1GiB", cluster).ends(0, "1GiB");
      awaitText("stays 1GiB, although it is configured as 256KiB on n1", "status", cluster);
    }
  }

  @Test
  void aPauseHoldsSplitsBackAndAReleaseAllowsAMerge(@TempDir Path dir) throws Exception {
    try (TestCluster cluster = start(dir, "2:/")) {
      awaitText("paused", "placement", "pause", cluster);
      fill(cluster, 3, 100);
      awaitText("would come next:\n  split shard 3 at", "placement", "explain", cluster);
      silkkv("status", cluster).ends(0, "automatic placement is paused");
      silkkv("placement", "explain", "--shards", cluster).ends(0, "east");
      silkkv("placement", "explain", "--json", cluster).ends(0, "\"paused\": true");
      assertThat(cluster.admin().map().shards().shards()).hasSize(2);

      silkkv("placement", "resume", cluster).ends(0, "resumed");
      awaitMap(cluster, map -> map.shards().size() == 3);
      assertThat(cluster.admin().map().shards().shards().get(2).start().toStringUtf8())
          .startsWith("order/")
          .doesNotContain("item");
      silkkv("events", cluster).ends(0, "step=split action=split shard 3 at");

      long first = cluster.admin().map().shards().shards().get(0).shardId();
      silkkv("shard", "split", first, "a", cluster).ends(0, "done");
      awaitText("by hand", "placement", "explain", cluster);
      silkkv("placement", "release", cluster).ends(2, "either shards or --all");
      silkkv("placement", "release", 99, cluster).ends(2, "99");
      assertThat(cluster.admin().map().shards().byId(first)).isNotNull();
      silkkv("placement", "release", "--all", cluster).ends(0, "released");
      awaitMap(cluster, map -> map.byId(first) == null);
    }
  }
}

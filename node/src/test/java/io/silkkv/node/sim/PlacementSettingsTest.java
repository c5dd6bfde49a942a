package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.ReplicaRef;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The effects of {@code placement.*}, {@code cluster.replicas} and {@code node.zone}. */
class PlacementSettingsTest extends SettingsFixture {

  private static final String SHORT_WINDOW = "placement.window-millis=2s";
  private static final String LOW_LOAD = "placement.split-load=5";

  @Test
  void aShardIsSplitOnceItHasHadTheSplitLoadForAWindow() {
    assertThat(shardsUnderLoad(SHORT_WINDOW)).isOne();
    assertThat(shardsUnderLoad(LOW_LOAD)).isOne();
    assertThat(shardsUnderLoad(SHORT_WINDOW, LOW_LOAD)).isGreaterThan(1);
  }

  /** After 20 seconds of 50 calls each. */
  private int shardsUnderLoad(String... settings) {
    startOne(settings);
    store(100, i -> "value");
    world.every(
        () -> Duration.ofMillis(200),
        () -> sendTogether(10, i -> getOf(key(world.random().nextInt(100)))));
    world.run(Duration.ofSeconds(20));
    return cluster.map().shards().size();
  }

  @Test
  void splitsStopAtMaxShards() {
    String small = "placement.split-bytes=16KiB";
    assertThat(shardsOf256KiB(SHORT_WINDOW, small)).isGreaterThan(2);
    assertThat(shardsOf256KiB(SHORT_WINDOW, small, "placement.max-shards=2")).isEqualTo(2);
  }

  private int shardsOf256KiB(String... settings) {
    startOne(settings);
    store(512, i -> noise(512));
    flush();
    world.run(Duration.ofSeconds(30));
    return cluster.map().shards().size();
  }

  @Test
  void aShardGetsTheWantedNumberOfReplicas() {
    assertThat(replicasOnFourNodes(SHORT_WINDOW)).isEqualTo(3);
    assertThat(replicasOnFourNodes(SHORT_WINDOW, "cluster.replicas=4")).isEqualTo(4);
  }

  private int replicasOnFourNodes(String... settings) {
    create(4, 3, settings);
    awaitService();
    world.run(Duration.ofSeconds(20));
    return cluster.map().shards().get(0).replicas().size();
  }

  @Test
  void aReplicaLeavesTheZoneThatItSharesWithAnother() {
    assertThat(nodesOfTheShard("", "", "", "")).containsExactlyInAnyOrder("n1", "n2", "n3");
    assertThat(nodesOfTheShard("a", "a", "b", "c")).hasSize(3).contains("n3", "n4");
  }

  private List<String> nodesOfTheShard(String... zones) {
    create(4, 3, SHORT_WINDOW);
    cluster.nodes.forEach(node -> node.stop(false, Duration.ofHours(1)));
    for (int i = 0; i < zones.length; i++) {
      // A node reads the settings when it starts.
      cluster.layout.settings().put(Setting.NODE_ZONE, zones[i]);
      cluster.nodes.get(i).heal();
      cluster.nodes.get(i).supervise();
    }
    awaitService();
    world.run(Duration.ofSeconds(20));
    return cluster.map().shards().get(0).replicas().stream().map(ReplicaRef::nodeId).toList();
  }
}

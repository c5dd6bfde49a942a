package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.HealthStatus;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The whole way from a fault to new leaders. The victim is the coordinator. */
class SlowNodeTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  private World world;
  private SimulatedCluster cluster;
  private ProductLog log;
  private SimulatedNode victim;

  @BeforeEach
  void start() {
    world = new World(seeded.random().nextLong(), line -> {});
    log = new ProductLog(world, false);
    cluster = new SimulatedCluster(world, Layout.of(world, 3, OptionalInt.of(3)));
    for (String name : List.of("a", "h", "n", "u")) {
      new Key(cluster, name, world.any(List.of(Key.Kind.values()))).start();
    }
    world.run(Duration.ofSeconds(60));
    world.runUntil(() -> cluster.leaderOf(ShardMap.META_SHARD_ID).isPresent());
    victim = cluster.leaderOf(ShardMap.META_SHARD_ID).orElseThrow();
  }

  @AfterEach
  void noPromiseIsBroken() {
    log.close();
    assertThat(world.findings()).isEmpty();
  }

  private static HealthStatus verdict(SimulatedNode node) {
    return node.running().orElseThrow().core().state().verdict();
  }

  private List<String> leaders() {
    return cluster.map().groups().stream()
        .flatMap(group -> cluster.leaderOf(group.number()).stream())
        .map(node -> node.name)
        .toList();
  }

  @Test
  void aStarvedNodeGivesUpItsLeadershipsAndGetsNoneBackForAWhile() {
    for (int i = 0; i < 30; i++) {
      victim.running().orElseThrow().host().pause(Duration.ofMillis(400));
      world.run(Duration.ofMillis(500));
    }
    assertThat(verdict(victim).getSlow()).isEqualTo("cpu");
    assertThat(leaders()).isNotEmpty().doesNotContain(victim.name);

    world.run(Duration.ofSeconds(25));
    assertThat(leaders()).doesNotContain(victim.name);
    world.run(Duration.ofSeconds(30));
    assertThat(verdict(victim).getProbation()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leadershipsGoToTheNodeThatReachesBothEndsOfACutLink(boolean clientPortsOnly) {
    BiConsumer<String, String> cut = clientPortsOnly ? world::cutClientPort : world::cut;
    List<SimulatedNode> others =
        cluster.nodes.stream().filter(node -> !node.equals(victim)).toList();
    cut.accept(victim.name, others.get(0).name);
    cut.accept(others.get(0).name, victim.name);

    world.run(Duration.ofSeconds(20));
    assertThat(verdict(victim).getCutOffFromList()).containsExactly(others.get(0).name);
    assertThat(leaders()).containsOnly(others.get(1).name);
    world.run(Duration.ofSeconds(60));
    assertThat(leaders()).containsOnly(others.get(1).name);
  }
}

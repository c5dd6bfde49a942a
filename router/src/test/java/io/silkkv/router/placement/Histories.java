package io.silkkv.router.placement;

import static io.silkkv.router.placement.SimulatedCluster.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.Membership;
import io.silkkv.router.Shard;
import io.silkkv.router.placement.SimulatedData.Heat;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.TreeSet;

/** Random events for a {@link SimulatedCluster}, and what must hold after them. */
final class Histories {
  private static final Duration HOUR = Duration.ofHours(1);

  private Histories() {}

  /** One node grows to many, while nodes die, return, drain and fill and hot ranges wander. */
  static void history(int seed, int events) {
    Random random = new Random(seed);
    int zones = List.of(1, 3, 4).get(seed % 3);
    SimulatedCluster cluster = SimulatedCluster.founded(1, 1, 0, seed);
    Follower follower = new Follower(cluster.map, true);
    cluster.observer = follower;
    for (int i = 1; i <= 4; i++) {
      cluster.join("n" + i, zone(i, zones));
    }
    boolean ascending = random.nextBoolean();
    cluster.clients =
        () -> {
          List<Shard> shards = cluster.map.shards();
          for (int i = 0; i < 2; i++) {
            boolean last = ascending && i == 0;
            Shard shard = shards.get(last ? shards.size() - 1 : random.nextInt(shards.size()));
            // The last shard soon has too few families to be split again.
            if (!last || cluster.data.bytes(shard) < 600 * MIB) {
              cluster.data.resize(shard, cluster.data.bytes(shard) + 40 * MIB);
            }
          }
        };
    cluster.run(Duration.ofMinutes(10));
    try {
      for (int i = 0; i < events; i++) {
        disturb(cluster, random, zones);
        cluster.run(Duration.ofMinutes(1 + random.nextInt(20)));
      }
      cluster.clients = () -> {};
      comeToRest(cluster, 16);
      cluster.assertReplicated(3);
      LongSummaryStatistics bytes = spread(cluster);
      report(
          "seed %d: %d nodes in %d zones, %d shards in %d groups, %d steps, %d to %d MiB",
          seed,
          cluster.live().size(),
          zones,
          cluster.map.shards().size(),
          cluster.map.groups().size() - 1,
          cluster.steps.size(),
          bytes.getMin() / MIB,
          bytes.getMax() / MIB);
      if (zones == 1) {
        assertThat((double) bytes.getMax()).isLessThan(1.3 * bytes.getAverage() + 512 * MIB);
      }
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError("seed " + seed + ": " + failure, failure);
    }
  }

  static String zone(int node, int zones) {
    return zones == 1 ? "" : "z" + node % zones;
  }

  private static void disturb(SimulatedCluster cluster, Random random, int zones) {
    List<String> live = List.copyOf(new TreeSet<>(cluster.live()));
    String victim = live.get(random.nextInt(live.size()));
    // Two replicas that are lost for good are beyond any planner.
    boolean safe =
        live.size() > 4
            && cluster.map.groups().stream()
                .flatMap(group -> group.replicas().stream())
                .noneMatch(replica -> cluster.down.contains(replica.nodeId()));
    int next = cluster.map.nodes().size() + 1;
    switch (random.nextInt(10)) {
      case 0, 1 -> cluster.down.addAll(safe ? List.of(victim) : List.of());
      case 2 -> cluster.map = Membership.drain(cluster.map, victim, safe);
      case 3 -> {
        List<String> away = safe ? List.of(victim) : List.of();
        cluster.down.addAll(away);
        cluster.run(Duration.ofMinutes(1 + random.nextInt(15)));
        cluster.down.removeAll(away);
      }
      case 4 -> {
        long from = random.nextLong(SimulatedData.END / 2);
        cluster.data.heat.clear();
        cluster.data.heat.add(new Heat(0, SimulatedData.END, 2_000));
        cluster.data.heat.add(new Heat(from, from + SimulatedData.END / 100, 20_000));
      }
      case 5 -> {
        List<Shard> shards = cluster.map.shards();
        int from = random.nextInt(shards.size());
        shards.stream().skip(from).limit(6).forEach(shard -> cluster.data.resize(shard, MIB));
        cluster.memory = PlannerState.NONE;
      }
      case 6 -> {
        cluster.join("n" + next, zone(next, zones));
        cluster.capacities.put("n" + next, 40_000 * MIB);
      }
      default -> cluster.join("n" + next, zone(next, zones));
    }
  }

  /** Merges wait an hour, so it is calm only after two without a step. */
  static void comeToRest(SimulatedCluster cluster, int maxHours) {
    List<Step> last = List.of();
    int calmHours = 0;
    for (int hour = 0; hour < maxHours && calmHours < 2; hour++) {
      List<Step> steps = cluster.run(HOUR);
      calmHours = steps.isEmpty() ? calmHours + 1 : 0;
      last = steps.isEmpty() ? last : steps;
    }
    assertThat(calmHours).as("calm hours after %s", last.stream().limit(12).toList()).isEqualTo(2);
  }

  static LongSummaryStatistics spread(SimulatedCluster cluster) {
    return cluster.bytesByNode().values().stream().mapToLong(bytes -> bytes).summaryStatistics();
  }

  @SuppressWarnings("AnnotateFormatMethod")
  static void report(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}

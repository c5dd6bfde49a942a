package io.silkkv.ops.chaos.range;

import io.silkkv.node.sim.ClusterSimulation;
import io.silkkv.node.sim.SimulatedCluster;
import io.silkkv.node.sim.Workload;
import io.silkkv.ops.chaos.client.Application;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The range workload of {@code chaos --transactions} in the simulation, through real clients. Calls
 * come in bursts, and without pause while a shard is about to change.
 */
public final class RangeSimulation implements Workload {
  /** Each slot begins in a shard of its own, and there are more than a long has bits. */
  static final ClusterSimulation.Variant WIDE =
      new ClusterSimulation.Variant(
          OptionalInt.of(3),
          new Slots(80).boundaries(),
          cluster -> new RangeSimulation(cluster, new Slots(80)));

  private static final Slots SLOTS = new Slots(6);
  private static final int CALLERS = 5;
  private static final int MOST_MILLIS_TO_CALL = 15;
  private static final int MOST_MILLIS_TO_BURST = 2_000;
  private static final int MOST_MILLIS_TO_RESHAPE = 4_000;
  private static final Duration BURST = Duration.ofMillis(200);
  private static final int ODDS_WHILE_HEALING = 10;

  private final SimulatedCluster cluster;
  private final World world;
  private final Slots slots;
  private final Ranges ranges;
  private final List<Application> applications = new ArrayList<>();
  private final boolean[] busy = new boolean[CALLERS];
  private long mapVersion;
  private long burstUntil;
  private boolean healing;

  private RangeSimulation(SimulatedCluster cluster, Slots slots) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.slots = slots;
    this.ranges =
        new Ranges(
            slots,
            world.random(),
            finding -> world.found(finding.text() + "\n" + String.join("\n", finding.details())));
  }

  /** An even seed begins with three groups, an odd one with one. */
  static ClusterSimulation.Variant variant(long seed) {
    return new ClusterSimulation.Variant(
        OptionalInt.of(seed % 2 == 0 ? 3 : 1),
        List.of(Slots.bound(2), Slots.bound(4)),
        cluster -> new RangeSimulation(cluster, SLOTS));
  }

  /** See {@link ClusterSimulation#main}. */
  public static void main(String[] arguments) {
    ClusterSimulation.search(arguments, RangeSimulation::variant);
  }

  @Override
  public List<String> boundaries() {
    return slots.boundaries();
  }

  @Override
  public void start(Runnable reshape) {
    world.every(() -> world.between(1, MOST_MILLIS_TO_RESHAPE), reshape);
    world.every(() -> world.between(1, MOST_MILLIS_TO_BURST), this::burst);
    for (int i = 0; i < CALLERS; i++) {
      int caller = i;
      Application application = new Application(cluster, "client-" + caller);
      applications.add(application);
      application.repeat(MOST_MILLIS_TO_CALL, () -> call(caller));
      application.repeat(120_000, application::strike);
    }
  }

  private void burst() {
    if (!healing || world.random().nextInt(ODDS_WHILE_HEALING) == 0) {
      burstUntil = world.now() + BURST.toNanos();
    }
  }

  private void call(int caller) {
    ShardMap map = cluster.map();
    if (map.version() != mapVersion
        && !(map.splitting().isEmpty() && map.merges().isEmpty() && map.handovers().isEmpty())) {
      burst();
    }
    mapVersion = map.version();
    if (!busy[caller] && world.now() < burstUntil) {
      ranges.begin(caller).ifPresent(call -> carryOut(caller, call));
    }
  }

  private void carryOut(int caller, Ranges.Open call) {
    Application application = applications.get(caller);
    busy[caller] = true;
    application.expect(
        new AsyncRangeCaller(world, application.calls())
            .carryOut(call)
            .whenComplete((answer, failure) -> busy[caller] = false),
        answer -> {});
  }

  /** Bursts become rare, so that logs can become short. */
  @Override
  public void endFaults() {
    healing = true;
  }

  @Override
  public void stop() {
    healing = false;
    applications.forEach(Application::calmDown);
    ranges.stop();
  }

  @Override
  public Optional<String> unfinished() {
    if (!ranges.isJudged()) {
      return Optional.of("the slots cannot be read or deleted");
    } else if (!applications.stream().allMatch(Application::close)) {
      return Optional.of("a call of a closed client does not end");
    }
    world.note(ranges.summary());
    return ranges.committed() == 0 ? Optional.of("no call has succeeded") : Optional.empty();
  }
}

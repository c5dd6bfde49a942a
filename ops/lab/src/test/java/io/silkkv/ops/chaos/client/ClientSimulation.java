package io.silkkv.ops.chaos.client;

import io.silkkv.node.sim.ClusterSimulation;
import io.silkkv.node.sim.SimulatedCluster;
import io.silkkv.node.sim.Workload;
import io.silkkv.raftsm.sim.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Two applications call the simulated cluster through the real Java client. */
public final class ClientSimulation implements Workload {
  static final ClusterSimulation.Variant VARIANT =
      new ClusterSimulation.Variant(OptionalInt.empty(), ClientSimulation::new);

  private final World world;
  private final List<Application> applications;
  private final List<OrderedWrites> writers = new ArrayList<>();

  private ClientSimulation(SimulatedCluster cluster) {
    this.world = cluster.world;
    this.applications =
        List.of(new Application(cluster, "client-1"), new Application(cluster, "client-2"));
  }

  /** See {@link ClusterSimulation#main}. */
  public static void main(String[] arguments) {
    ClusterSimulation.search(arguments, seed -> VARIANT);
  }

  @Override
  public void start(Runnable reshape) {
    world.every(() -> world.between(1, 15_000), reshape);
    SharedCounter counter = new SharedCounter(world);
    for (Application application : applications) {
      writers.add(new OrderedWrites(application));
      application.repeat(2_000, () -> counter.raise(application));
      application.repeat(40_000, application::strike);
    }
  }

  @Override
  public void stop() {
    applications.forEach(Application::calmDown);
  }

  @Override
  public Optional<String> unfinished() {
    if (!writers.stream().allMatch(OrderedWrites::isConfirmed)) {
      return Optional.of("a client cannot read its keys, or its watch lacks a change");
    }
    return applications.stream().allMatch(Application::close)
        ? Optional.empty()
        : Optional.of("a call of a closed client does not end");
  }
}

package io.silkkv.ops.bench.all;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.capacity.CapacityPlan;
import io.silkkv.ops.bench.engine.EnginePlan;
import io.silkkv.ops.bench.engine.SpeedPlan;
import io.silkkv.ops.bench.eventful.EventfulPlan;
import io.silkkv.ops.bench.failover.ElectionPlan;
import io.silkkv.ops.bench.failover.FailoverPlan;
import io.silkkv.ops.bench.features.FeaturePlan;
import io.silkkv.ops.bench.peaks.PeakPlan;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.throughput.ThroughputPlan;
import io.silkkv.ops.bench.transactions.TransactionSteps;
import java.util.Map;
import java.util.function.Function;

/** The kinds of scenario; a new one is added here. */
public final class Kinds {
  private static final Map<String, Function<ScenarioFile, Benchmark<?, ?>>> READERS =
      Map.ofEntries(
          Map.entry("throughput", ThroughputPlan::read),
          Map.entry("capacity", CapacityPlan::read),
          Map.entry("peaks", PeakPlan::read),
          Map.entry("slice", PeakPlan::read),
          Map.entry("overload", PeakPlan::read),
          Map.entry("eventful", EventfulPlan::read),
          Map.entry("transactions", TransactionSteps::read),
          Map.entry("features", FeaturePlan::read),
          Map.entry("engine", EnginePlan::read),
          Map.entry("speed", SpeedPlan::read),
          Map.entry("failover", FailoverPlan::read),
          Map.entry("elections", ElectionPlan::read));

  private Kinds() {}

  /**
   * The benchmark that a file describes. Nothing is started yet.
   *
   * @throws OpsException for a wrong key or value, or a peer that is not installed
   */
  public static Benchmark<?, ?> read(ScenarioFile file, Console console) {
    Benchmark<?, ?> benchmark = file.choice("kind", READERS).apply(file);
    var _ = minutes(file);
    file.refuseUnknownKeys();
    benchmark
        .scenarios()
        .forEach(scenario -> ClusterSystem.checkInstalled(scenario.systems(), console));
    return benchmark;
  }

  /** How long a scenario says that it takes on two CPUs, without reruns. */
  public static int minutes(ScenarioFile file) {
    file.assume("minutes", 60);
    return file.count("minutes", 1, 10_000);
  }
}

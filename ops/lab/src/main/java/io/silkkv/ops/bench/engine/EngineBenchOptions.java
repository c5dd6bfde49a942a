package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** All options of the benchmark but where its results go. */
public final class EngineBenchOptions {
  @Mixin private final SystemOptions system = new SystemOptions();

  @Mixin private final EngineVariants variants = new EngineVariants();
  @Mixin private final LoadOptions load = new LoadOptions();

  @Mixin private final DeviceOptions device = new DeviceOptions();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Turns of each system; figures to be quoted need three (default ${DEFAULT-VALUE}).")
  private int rounds;

  /** The names to choose from, for the help. */
  public static List<String> choices() {
    List<String> lines = new ArrayList<>(List.of("", "Workloads:"));
    Workloads.names().forEach(name -> lines.add(line(name, Workloads.text(name))));
    lines.addAll(List.of("", "Systems:"));
    EngineSystems.names().forEach(name -> lines.add(line(name, EngineSystems.text(name))));
    return lines;
  }

  private static String line(String name, String text) {
    // The help treats a percent sign as the start of a format.
    return String.format(Locale.ROOT, "  %-18s %s", name, text).replace("%", "%%");
  }

  /**
   * Each round of each system is a scenario of its own, with a new engine.
   *
   * @throws OpsException naming the option that is unknown or out of range
   */
  public Benchmark<?, ?> benchmark() {
    Flags.within("--rounds", rounds, 1, 100);
    long deviceRate = device.deviceRate();
    Workload workload = Workloads.create(load.workload());
    load.check();
    DeviceOptions.Device chosen = device.choose(workload, load);
    List<Scenario<EngineEnvironment.Ready, EngineEnvironment.Trial>> scenarios = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      for (EngineSystems.Chosen each : variants.addTo(system.systems(deviceRate))) {
        var environment = new EngineEnvironment(each, system.settings(deviceRate), load, chosen);
        scenarios.add(
            Scenario.of(List.of(each.label()), environment, List.of(environment.measure(round))));
      }
    }
    return new Benchmark<>(
        scenarios, (bench, trials) -> EngineEnvironment.result(bench, chosen, trials), true);
  }
}

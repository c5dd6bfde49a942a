package io.silkkv.ops.lab;

import com.google.common.collect.Maps;
import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.features.Door;
import io.silkkv.ops.bench.features.Feature;
import io.silkkv.ops.bench.features.FeaturePlan;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** What each feature costs through each interface. */
@Command(
    name = "features",
    description = {
      "Starts three nodes and a gateway on this machine, and times each feature through the Java"
          + " client, gRPC, the gateway and the command line, beside etcd and Redis.",
      "Checks every answer. Exits with 1 if one is wrong, or a call fails.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchFeaturesCommand extends BenchmarkCommand {
  private static final Map<String, Feature> FEATURES =
      Maps.uniqueIndex(List.of(Feature.values()), Feature::label);
  private static final Map<String, String> SYSTEMS =
      Map.of(SilkVariants.DEFAULTS, Door.SDK.system(), "etcd", "etcd", "redis", "redis");

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "silkkv,etcd,redis",
      description = "Out of ${DEFAULT-VALUE} (default: all).")
  private List<String> systems = List.of();

  @Option(
      names = "--only",
      paramLabel = "FEATURE",
      split = ",",
      description =
          "Out of get, put, batch, scan, transaction, view, counter, ttl, watch, lock, hash-get,"
              + " hash-set, script, load, ingest, backup and restore (default: all).")
  private List<String> only = List.of();

  @Option(
      names = "--sizes",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,10",
      description = "In multiples of each feature's usual size (default ${DEFAULT-VALUE}).")
  private List<Double> sizes = List.of();

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Units.Seconds.class,
      description =
          "Of calls, for each figure and round; 0 is one call (default ${DEFAULT-VALUE}).")
  private double seconds = 0.8;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Load, ingest, backup and restore have only one (default ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Of keys and values (default ${DEFAULT-VALUE}).")
  private long seed = 1;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "The servers take free ports from here on (default ${DEFAULT-VALUE}).")
  private int basePort = ClusterSystem.FIRST_PORT;

  @Mixin final Dir dir = new Dir();

  BenchFeaturesCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    sizes.forEach(times -> Flags.within("--sizes", times, 0.01, 100));
    Flags.within("--seconds", seconds, 0, 600);
    Flags.within("--rounds", rounds, 1, ClusterOptions.MOST_ROUNDS);
    Flags.within("--base-port", basePort, 1024, 32_000);
    List<Feature> features =
        (only.isEmpty() ? FEATURES.keySet() : only)
            .stream().map(name -> Choice.of("--only", name, FEATURES)).toList();
    List<String> servers =
        systems.stream().distinct().map(name -> Choice.of("--systems", name, SYSTEMS)).toList();
    ClusterSystem.check(servers, SilkVariants.of(List.of()), console);
    return new FeaturePlan(servers, features, sizes, seconds, rounds, seed, basePort).benchmark();
  }
}

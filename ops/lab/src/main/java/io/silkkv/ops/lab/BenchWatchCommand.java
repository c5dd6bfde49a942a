package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.cluster.OwnClients;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.generator.Retries;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.bench.watch.WatchSteps;
import io.silkkv.ops.local.ClusterWish;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** What watchers cost writers. */
@Command(
    name = "watch",
    description = {
      "Starts three nodes on this machine, and writes at a fixed rate with and without watchers in turn.",
      "Shows the latency of the puts, and how soon their changes arrive.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchWatchCommand extends BenchmarkCommand {

  @Option(
      names = "--watchers",
      paramLabel = "N",
      description = "Each watches a prefix (default ${DEFAULT-VALUE}).")
  private int watchers = 1000;

  @Option(
      names = "--fan-out",
      paramLabel = "N",
      description = "Watchers that get each put (default ${DEFAULT-VALUE}).")
  private int fanOut = 1;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Puts per second (default ${DEFAULT-VALUE}).")
  private int rate = 1000;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Units.WholeSeconds.class,
      description = "Of each phase (default ${DEFAULT-VALUE}).")
  private int seconds = 10;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Pairs of phases that count (default ${DEFAULT-VALUE}).")
  private int rounds = 6;

  @Option(
      names = "--warm-up-rounds",
      paramLabel = "N",
      description = "Pairs of phases before them (default ${DEFAULT-VALUE}).")
  private int warmUpRounds = 3;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node setting; may be repeated.")
  private List<String> settings = new ArrayList<>();

  BenchWatchCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    Flags.within("--watchers", watchers, 1, 100_000);
    Flags.within("--fan-out", fanOut, 1, watchers);
    Flags.within("--rate", rate, 1, 100_000);
    Flags.within("--seconds", seconds, 1, 3600);
    Flags.within("--rounds", rounds, 1, 1000);
    Flags.within("--warm-up-rounds", warmUpRounds, 0, 1000);
    ClusterWish.checkSettings(settings);
    var environment =
        OwnClients.environment(settings, List.of(WatchSteps.WATCHED), Retries.DEADLINE);
    var steps = new WatchSteps(watchers, fanOut, rate, seconds).round();
    return Benchmark.of(
        Scenario.of(List.of(SilkVariants.DEFAULTS), environment, steps)
            .repeated(warmUpRounds, rounds),
        WatchSteps::result);
  }
}

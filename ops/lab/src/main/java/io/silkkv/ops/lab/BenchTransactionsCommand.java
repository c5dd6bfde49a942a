package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.cluster.OwnClients;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Scenario;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.bench.transactions.TransactionSteps;
import io.silkkv.ops.local.ClusterWish;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** What transactions cost beside puts. */
@Command(
    name = "transactions",
    description = {
      "Starts three nodes on this machine, and sends puts and commits of two keys in turn.",
      "Shows the latency of lone calls and the rate of many, within a Raft group and across two.",
      "Then compares scans in transactions with batch gets, and puts beside views with calm ones.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchTransactionsCommand extends BenchmarkCommand {
  @Option(
      names = "--inflight",
      paramLabel = "N",
      description = "Calls at a time, beside 1 (default ${DEFAULT-VALUE}).")
  private int inFlight = 64;

  @Option(
      names = "--accounts",
      paramLabel = "N",
      description = "Keys in each shard (default ${DEFAULT-VALUE}).")
  private int accounts = 100_000;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Units.WholeSeconds.class,
      description = "Of each of a round's ten phases (default ${DEFAULT-VALUE}).")
  private int seconds = 3;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Rounds that count (default ${DEFAULT-VALUE}).")
  private int rounds = 5;

  @Option(
      names = "--warm-up-rounds",
      paramLabel = "N",
      description = "Rounds before them (default ${DEFAULT-VALUE}).")
  private int warmUpRounds = 5;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node setting; may be repeated.")
  private List<String> settings = new ArrayList<>();

  BenchTransactionsCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    Flags.within("--inflight", inFlight, 1, 1024);
    Flags.within("--accounts", accounts, 1, 100_000_000);
    Flags.within("--seconds", seconds, 1, 3600);
    Flags.within("--rounds", rounds, 1, 1000);
    Flags.within("--warm-up-rounds", warmUpRounds, 0, 1000);
    ClusterWish.checkSettings(settings);
    var environment =
        OwnClients.environment(
            Stream.concat(Stream.of("cluster.groups=2"), settings.stream()).toList(),
            TransactionSteps.PREFIXES.stream().skip(1).toList(),
            TransactionSteps.PATIENCE);
    var steps = new TransactionSteps(inFlight, accounts, seconds).round();
    return Benchmark.of(
        Scenario.of(List.of(SilkVariants.DEFAULTS), environment, steps)
            .repeated(warmUpRounds, rounds)
            .then(TransactionSteps::audit),
        TransactionSteps::result);
  }
}

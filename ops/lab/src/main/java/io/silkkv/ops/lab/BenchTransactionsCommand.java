package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.frame.Benchmark;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.transactions.TransactionBench;
import io.silkkv.ops.local.ClusterWish;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** What transactions cost beside puts. */
@Command(
    name = "transactions",
    description = {
      "Starts three nodes on this machine, and sends puts and commits of two keys in turn.",
      "Shows the latency of lone calls and the rate of many, within a Raft group and across two.",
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
      description = "Of each of a round's six phases (default ${DEFAULT-VALUE}).")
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

  @Mixin final Json json = new Json();

  BenchTransactionsCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark benchmark(ParseResult typed) {
    Flags.within("--inflight", inFlight, 1, 1024);
    Flags.within("--accounts", accounts, 1, 100_000_000);
    Flags.within("--seconds", seconds, 1, 3600);
    Flags.within("--rounds", rounds, 1, 1000);
    Flags.within("--warm-up-rounds", warmUpRounds, 0, 1000);
    ClusterWish.checkSettings(settings);
    return new TransactionBench(inFlight, accounts, seconds, rounds, warmUpRounds, settings);
  }
}

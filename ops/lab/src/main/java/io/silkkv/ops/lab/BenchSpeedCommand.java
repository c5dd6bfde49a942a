package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.engine.SpeedOptions;
import io.silkkv.ops.bench.scenario.Benchmark;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParseResult;

/** How fast the engine is beside RocksDB. */
@Command(
    name = "speed",
    description = {
      "Measures the storage engine and RocksDB step by step, in turns, as fast as they answer, and"
          + " says which targets are met.",
      "Both without a log, without compression, with the same cache, memtables and filters. Takes"
          + " some minutes; nothing else should run meanwhile.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchSpeedCommand extends BenchmarkCommand {

  @Mixin private final SpeedOptions options = new SpeedOptions();

  private BenchSpeedCommand(Console console) {
    super(console);
  }

  static CommandLine commandLine(Console console) {
    CommandLine command = new CommandLine(new BenchSpeedCommand(console));
    command.getCommandSpec().usageMessage().footer(SpeedOptions.choices().toArray(String[]::new));
    return command;
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    return options.benchmark();
  }
}

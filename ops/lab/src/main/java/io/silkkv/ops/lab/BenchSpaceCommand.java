package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.engine.SpaceOptions;
import io.silkkv.ops.bench.frame.Benchmark;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParseResult;

/** How much disk the engine takes beside RocksDB. */
@Command(
    name = "space",
    description = {
      "Writes the same data into the storage engine and into RocksDB, with several options each, and"
          + " says how much disk it takes, what each technique saves, and which targets are met.",
    },
    footer = {"", "Exit codes: 0 all targets met, 1 a target missed."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchSpaceCommand extends BenchmarkCommand {

  @Mixin private final SpaceOptions options = new SpaceOptions();

  @Mixin final Json json = new Json();

  BenchSpaceCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark benchmark(ParseResult typed) {
    return options.benchmark();
  }
}

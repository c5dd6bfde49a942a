package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.engine.SpaceSteps;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.scenario.Benchmark;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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

  @Option(
      names = "--packages",
      paramLabel = "FILE",
      description =
          "A load file, as 'silkkv load' reads it: Debian's package index, made as the lab's manual"
              + " says, or your own data. Without it that set is left out.")
  private @Nullable Path packages;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "250000",
      description =
          "Keys of the random set; the set of small values has eight times, the overwritten one four"
              + " times as many (default ${DEFAULT-VALUE}).")
  private long keys;

  @Option(
      names = "--device",
      paramLabel = "DIR",
      description = "Where the files are written (default: the directory for temporary files).")
  private @Nullable Path device;

  BenchSpaceCommand(Console console) {
    super(console);
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    Flags.atLeast("--keys", keys, 10_000);
    if (packages != null && !Files.isReadable(packages)) {
      throw Flags.bad("--packages: cannot read " + packages);
    }
    return SpaceSteps.benchmark(keys, packages, device);
  }
}

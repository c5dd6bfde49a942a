package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.bench.engine.SpeedPlan;
import io.silkkv.ops.bench.engine.SpeedStep;
import io.silkkv.ops.bench.engine.SpeedSteps;
import io.silkkv.ops.bench.scenario.Benchmark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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

  @Option(
      names = "--only",
      paramLabel = "STEP",
      split = ",",
      description = "Steps to measure, see below (default: all).")
  private List<String> only = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Turns of each system in each step (default ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "5000000",
      description = "Keys with values of 100 B (default ${DEFAULT-VALUE}).")
  private long keys;

  @Option(
      names = "--large-keys",
      paramLabel = "N",
      defaultValue = "5000000",
      description = "Keys with values of 1 KiB (default ${DEFAULT-VALUE}).")
  private long largeKeys;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      converter = Units.Seconds.class,
      defaultValue = "3",
      description = "Length of a turn that reads (default ${DEFAULT-VALUE}).")
  private double seconds;

  @Option(
      names = "--device",
      paramLabel = "DIR",
      description =
          "A directory on the disk to measure (default: the directory for temporary files).")
  private @Nullable Path device;

  private BenchSpeedCommand(Console console) {
    super(console);
  }

  static CommandLine commandLine(Console console) {
    CommandLine command = new CommandLine(new BenchSpeedCommand(console));
    command.getCommandSpec().usageMessage().footer(choices().toArray(String[]::new));
    return command;
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    return SpeedSteps.benchmark(SpeedPlan.of(only, rounds, keys, largeKeys, seconds, device));
  }

  /** The steps, for the help. */
  private static List<String> choices() {
    List<String> lines =
        new ArrayList<>(List.of("", "Steps, with their targets (SilkKV/RocksDB):"));
    for (SpeedStep step : SpeedStep.values()) {
      lines.add(
          String.format(
              Locale.ROOT, "  %-12s >= %.1f  %s", step.label(), step.target(), step.text()));
    }
    lines.addAll(List.of("", "Exit codes: 0 all targets met, 1 a target missed."));
    return lines;
  }
}

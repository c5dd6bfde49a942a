package io.silkkv.ops.lab;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.engine.EngineBenchOptions;
import io.silkkv.ops.bench.engine.VolumePlan;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.device.ControlGroup;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The storage engine beside RocksDB. */
@Command(
    name = "engine",
    description = {
      "Measures storage engines under the same load, one after the other, each in a process of its"
          + " own.",
      "With --device-limit, each gets a device that carries exactly that much, as a cloud volume"
          + " does; so it shows who stalls when clients and compactions want it at once.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchEngineCommand extends BenchmarkCommand {
  private static final List<String> WITH_VOLUMES =
      List.of(
          "--volumes",
          "--device-limit",
          "--prefill",
          "--seconds",
          "--seed",
          "--json",
          "--html",
          "--markdown");

  @Mixin private final EngineBenchOptions options = new EngineBenchOptions();

  @Option(
      names = "--volumes",
      paramLabel = "N",
      description =
          "Instead, compare the ways to place tables on N limited devices in memory, by their gets;"
              + " needs root. Takes --device-limit (4MB/s), --prefill (200MB), --seconds (120) and --seed.")
  private @Nullable Integer volumes;

  private BenchEngineCommand(Console console) {
    super(console);
  }

  static CommandLine commandLine(Console console) {
    CommandLine command = new CommandLine(new BenchEngineCommand(console));
    command
        .getCommandSpec()
        .usageMessage()
        .footer(EngineBenchOptions.choices().toArray(String[]::new));
    return command;
  }

  @Override
  Benchmark<?, ?> benchmark(ParseResult typed) {
    if (volumes == null) {
      return options.benchmark();
    }
    for (OptionSpec option : typed.matchedOptions()) {
      if (!WITH_VOLUMES.contains(option.longestName())) {
        throw Flags.bad(
            option.longestName() + " does not go with --volumes; use only " + WITH_VOLUMES);
      }
    }
    return new VolumePlan(
            volumes,
            ControlGroup.rate(
                "--device-limit", typed.matchedOptionValue("--device-limit", "4MB/s")),
            ByteSize.parse("--prefill", typed.matchedOptionValue("--prefill", "200MB")),
            typed.matchedOptionValue("--seconds", 120.0),
            typed.commandSpec().findOption("--seed").<Long>getValue())
        .benchmark();
  }
}

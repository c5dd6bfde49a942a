package io.silkkv.ops.lab;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.engine.VolumeBench;
import io.silkkv.ops.device.ControlGroup;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code bench engine --volumes}, which takes few of that command's options, with other defaults.
 */
final class BenchVolumesRun {
  private static final List<String> OPTIONS =
      List.of("--volumes", "--device-limit", "--prefill", "--seconds", "--seed");

  private BenchVolumesRun() {}

  /** Returns the exit code. */
  static int run(int volumes, ParseResult given, Console console)
      throws IOException, InterruptedException {
    for (OptionSpec option : given.matchedOptions()) {
      if (!OPTIONS.contains(option.longestName())) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            option.longestName() + " does not go with --volumes; use only " + OPTIONS);
      }
    }
    var plan =
        new VolumeBench.Plan(
            volumes,
            ControlGroup.rate(
                "--device-limit", given.matchedOptionValue("--device-limit", "4MB/s")),
            ByteSize.parse("--prefill", given.matchedOptionValue("--prefill", "200MB")),
            given.matchedOptionValue("--seconds", 120.0),
            given.commandSpec().findOption("--seed").<Long>getValue());
    console
        .out()
        .print(new VolumeBench(plan, console.err()::println).run(Launcher.ofThisProcess()));
    console.out().flush();
    return ExitCode.OK;
  }
}

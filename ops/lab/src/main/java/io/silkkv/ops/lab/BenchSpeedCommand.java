package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.engine.SpeedBench;
import io.silkkv.ops.bench.engine.SpeedOptions;
import io.silkkv.ops.bench.engine.SuiteResult;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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
final class BenchSpeedCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private final SpeedOptions options = new SpeedOptions();

  @Option(names = "--json", paramLabel = "FILE", description = "Write all rounds there.")
  private @Nullable Path json;

  private BenchSpeedCommand(Console console) {
    this.console = console;
  }

  static CommandLine commandLine(Console console) {
    CommandLine command = new CommandLine(new BenchSpeedCommand(console));
    command.getCommandSpec().usageMessage().footer(SpeedOptions.choices().toArray(String[]::new));
    return command;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    int width = ResultTable.terminalWidth(console.environment());
    RunProgress progress = new RunProgress(console.err(), console.interactive(), width);
    SuiteResult result = new SpeedBench(options, progress).run(Launcher.ofThisProcess(), width);
    console.out().print(result.text());
    console.out().flush();
    if (json != null) {
      Files.writeString(json, result.json());
    }
    return result.met() ? ExitCode.OK : ExitCode.NOT_FOUND;
  }
}

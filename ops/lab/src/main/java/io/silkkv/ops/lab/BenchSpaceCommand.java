package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.engine.SpaceBench;
import io.silkkv.ops.bench.engine.SpaceOptions;
import io.silkkv.ops.bench.engine.SuiteResult;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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
final class BenchSpaceCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private final SpaceOptions options = new SpaceOptions();

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures there.")
  private @Nullable Path json;

  BenchSpaceCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    int width = ResultTable.terminalWidth(console.environment());
    RunProgress progress = new RunProgress(console.err(), console.interactive(), width);
    SuiteResult result = new SpaceBench(options, progress).run(Launcher.ofThisProcess(), width);
    console.out().print(result.text());
    console.out().flush();
    if (json != null) {
      Files.writeString(json, result.json());
    }
    return result.met() ? ExitCode.OK : ExitCode.NOT_FOUND;
  }
}

package io.silkkv.ops.lab;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.all.AllBench;
import io.silkkv.ops.bench.all.Pages;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** All statistics of the manual. */
@Command(
    name = "all",
    description = {
      "Measures all that the pages of benchmarks and the README show, and writes their tables and plots.",
      "Takes several hours of a quiet machine. Needs root, etcd, redis-server and 24 GiB of memory.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchAllCommand implements Callable<Integer> {

  @Option(
      names = "--only",
      paramLabel = "SECTION",
      split = ",",
      description = "Measure only these scenarios of the page, and keep the figures of the others.")
  private List<String> only = List.of();

  @Option(names = "--write-only", description = "Measure nothing; write the pages from --results.")
  private boolean writeOnly;

  @Option(
      names = "--trial",
      description =
          "Try the sections with tiny loads. Results and pages go to 'trial' below --results.")
  private boolean trial;

  @Option(
      names = "--results",
      paramLabel = "DIR",
      description = "Keeps the reports (default ${DEFAULT-VALUE}).")
  private Path results = Path.of("target", "bench");

  @Option(
      names = "--checkout",
      paramLabel = "DIR",
      description = "Whose pages are written (default: the current directory).")
  private Path checkout = Path.of("");

  private final Console console;

  BenchAllCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (writeOnly && !only.isEmpty()) {
      throw ScenarioFile.refused("--only does not go with --write-only, which measures nothing");
    }
    Pages pages = new Pages(checkout, trial ? results.resolve("trial") : results);
    List<String> known = pages.sections();
    for (String name : only) {
      if (!known.contains(name)) {
        throw Choice.unknown("--only", name, known);
      }
    }
    AllBench all =
        new AllBench(
            only.isEmpty() && !writeOnly ? known : only.stream().distinct().toList(), trial, pages);
    Bench bench = new Bench(console, "silkkv bench all", Bench.Outputs.NONE);
    return bench.finish(all.run(bench));
  }
}

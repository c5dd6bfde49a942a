package io.silkkv.ops.lab;

import io.silkkv.ops.base.Choice;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.all.AllBench;
import io.silkkv.ops.bench.all.Pages;
import io.silkkv.ops.bench.all.Results;
import io.silkkv.ops.bench.all.Section;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Flags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** All figures of the manual. */
@Command(
    name = "all",
    description = {
      "Measures all that docs/benchmarks.md and the README show, and writes their tables and plots.",
      "Takes several hours of a quiet machine. Needs root, etcd, redis-server and 24 GiB of memory.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchAllCommand implements Callable<Integer> {

  @Option(
      names = "--only",
      paramLabel = "SECTION",
      split = ",",
      description =
          "Measure only these, and keep the figures of the others: slice, slice-peers,"
              + " overload, overload-peers, small-slice, eventful, faults, peaks, orders, throughput,"
              + " capacity, engine, transactions, features, speed.")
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
      throw Flags.bad("--only does not go with --write-only, which measures nothing");
    }
    Map<String, Section> known = new LinkedHashMap<>();
    Stream.of(Section.values()).forEach(section -> known.put(section.label(), section));
    Collection<String> names = only.isEmpty() && !writeOnly ? known.keySet() : only;
    AllBench all =
        new AllBench(
            names.stream().distinct().map(name -> Choice.of("--only", name, known)).toList(),
            trial,
            new Results(trial ? results.resolve("trial") : results),
            new Pages(checkout),
            this::check);
    Bench bench = new Bench(console, "silkkv bench all", Bench.Outputs.NONE);
    return bench.finish(all.run(bench));
  }

  /**
   * @param words what follows {@code silkkv bench}
   * @throws OpsException as that command would before it measures
   */
  void check(List<String> words) {
    ParseResult typed =
        BenchCommand.commandLine(console).parseArgs(words.toArray(String[]::new)).subcommand();
    var unused = ((BenchmarkCommand) typed.commandSpec().userObject()).benchmark(typed);
  }
}

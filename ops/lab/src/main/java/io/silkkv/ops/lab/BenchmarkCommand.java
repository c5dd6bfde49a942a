package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Flags;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Runner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** Turns what was typed into scenarios, and has them played. */
abstract class BenchmarkCommand implements Callable<Integer> {

  /** A mixin. */
  static final class Dir {
    @Option(
        names = "--dir",
        paramLabel = "DIR",
        description = "Keep data and logs there (default: a temporary directory, deleted).")
    @Nullable Path directory;
  }

  final Console console;

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures there.")
  private @Nullable Path json;

  @Option(names = "--html", paramLabel = "FILE", description = "Write a page to look at there.")
  private @Nullable Path html;

  @Option(
      names = "--markdown",
      paramLabel = "FILE",
      description = "Write the tables there, and their plots beside it.")
  private @Nullable Path markdown;

  @Spec private @Nullable CommandSpec spec;

  BenchmarkCommand(Console console) {
    this.console = console;
  }

  /**
   * @throws io.silkkv.ops.base.OpsException naming the option that is unknown or out of range
   */
  abstract Benchmark<?, ?> benchmark(ParseResult typed);

  @Override
  public final Integer call() throws IOException, InterruptedException {
    ParseResult typed = Objects.requireNonNull(spec).commandLine().getParseResult();
    Benchmark<?, ?> benchmark = benchmark(typed);
    Path dir = typed.matchedOptionValue("--dir", null);
    if (dir != null && Files.exists(dir)) {
      throw Flags.bad(
          "--dir " + dir + " exists; name a new directory, because all systems start empty");
    }

    String command =
        "silkkv " + String.join(" ", spec.root().commandLine().getParseResult().originalArgs());
    Bench bench = new Bench(console, command, new Bench.Outputs(json, html, markdown, dir));
    return bench.finish(Runner.play(bench, benchmark));
  }
}

package io.silkkv.ops.lab;

import com.google.common.base.Strings;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.all.Kinds;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.scenario.Benchmark;
import io.silkkv.ops.bench.scenario.Runner;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Plays one scenario. */
@Command(
    name = "run",
    description = "Measures a scenario. Without one, lists those that are built in.",
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchRunCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "SCENARIO",
      description = "A built-in name, or a file that ends in .yaml.")
  private @Nullable String scenario;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Overrides a key of the scenario; may be repeated.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Option(names = "--trial", description = "Try it with a tiny load.")
  private boolean trial;

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures there.")
  private @Nullable Path json;

  @Option(
      names = "--markdown",
      paramLabel = "FILE",
      description = "Write the tables there, and their plots beside it.")
  private @Nullable Path markdown;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Keep data and logs in this new directory (default: a temporary one).")
  private @Nullable Path dir;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "The servers take free ports from here on (default ${DEFAULT-VALUE}).")
  private int basePort = 7600;

  private final Console console;

  BenchRunCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (scenario == null) {
      ScenarioFile.builtIn()
          .forEach((name, text) -> console.out().println(Strings.padEnd(name, 16, ' ') + text));
      return ExitCode.OK;
    }
    if (dir != null && Files.exists(dir)) {
      throw ScenarioFile.refused(
          "--dir " + dir + " exists; name a new directory, because all systems start empty");
    }
    // A wrong path must not be found after the measurement.
    for (Path file : Stream.of(json, markdown).filter(Objects::nonNull).toList()) {
      if (Files.isDirectory(file) || !Files.isDirectory(file.toAbsolutePath().resolveSibling(""))) {
        throw ScenarioFile.refused(file + " must name a file in a directory that exists");
      }
    }
    var outputs =
        new Bench.Outputs(
            json, markdown, dir, ScenarioFile.within("--base-port", basePort, 1024, 32_000));
    Benchmark<?, ?> benchmark = Kinds.read(ScenarioFile.load(scenario, trial, overrides), console);
    StringBuilder command =
        new StringBuilder("silkkv bench run " + scenario + (trial ? " --trial" : ""));
    overrides.forEach(
        (key, value) -> command.append(" --set ").append(key).append('=').append(value));
    Bench bench = new Bench(console, command.toString(), outputs);
    return bench.finish(Runner.play(bench, benchmark));
  }
}

package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.watch.WatchBench;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What watchers cost writers. */
@Command(
    name = "watch",
    description = {
      "Starts three nodes on this machine, and writes at a fixed rate with and without watchers in turn.",
      "Shows the latency of the puts, and how soon their changes arrive.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchWatchCommand implements Callable<Integer> {
  private final Console console;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      description = "Each watches a prefix (default ${DEFAULT-VALUE}).")
  private int watchers = 1000;

  @Option(
      names = "--fan-out",
      paramLabel = "N",
      description = "Watchers that get each put (default ${DEFAULT-VALUE}).")
  private int fanOut = 1;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Puts per second (default ${DEFAULT-VALUE}).")
  private int rate = 1000;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Of each phase (default ${DEFAULT-VALUE}).")
  private int seconds = 10;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Pairs of phases that count (default ${DEFAULT-VALUE}).")
  private int rounds = 6;

  @Option(
      names = "--warm-up-rounds",
      paramLabel = "N",
      description = "Pairs of phases before them (default ${DEFAULT-VALUE}).")
  private int warmUpRounds = 3;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node setting; may be repeated.")
  private List<String> settings = new ArrayList<>();

  BenchWatchCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check("--watchers", watchers, 1, 100_000);
    check("--fan-out", fanOut, 1, watchers);
    check("--rate", rate, 1, 100_000);
    check("--seconds", seconds, 1, 3600);
    check("--rounds", rounds, 1, 1000);
    check("--warm-up-rounds", warmUpRounds, 0, 1000);
    ClusterWish.checkSettings(settings);
    Launcher launcher = Launcher.ofThisProcess();
    Path root = Files.createTempDirectory("silkkv-watch-");
    // A signal must not leave processes behind.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    ClusterWish wish = ClusterWish.exactly(3, FreePorts.from(21_500, 30), 2);
    WatchBench.Result result;
    try (LocalCluster cluster = LocalCluster.open(root, wish, launcher, console.nanoClock())) {
      cluster.start(settings, Duration.ofMinutes(2));
      var plan = new WatchBench.Plan(watchers, fanOut, rate, seconds, rounds, warmUpRounds);
      result = new WatchBench(plan, cluster.spec().endpoints(), console).run();
    }
    console.out().print(result.text());
    LocalCluster.deleteTree(root);
    return result.isWhole() ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  private static void check(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw new OpsException(
          ExitCode.BAD_INPUT, option + " must be " + least + " to " + most + " but is " + value);
    }
  }
}

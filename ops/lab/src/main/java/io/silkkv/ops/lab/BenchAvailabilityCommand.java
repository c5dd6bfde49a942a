package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.availability.AvailabilityBench;
import io.silkkv.ops.bench.availability.AvailabilityPlan;
import io.silkkv.ops.bench.availability.AvailabilityResult;
import io.silkkv.ops.bench.report.ResultTable;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** For how long nothing can be written when leaders go and nodes restart. */
@Command(
    name = "availability",
    description = {
      "Starts three nodes on this machine, puts them under write load, and measures what clients"
          + " see when leaders are killed, leadership moves, all nodes restart, and a follower comes"
          + " back after a long absence.",
      "Ends with exit code 1 when a limit was missed. Nothing else should run meanwhile.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchAvailabilityCommand implements Callable<Integer> {
  private static final int MOST_TIMES = 1000;

  private final Console console;

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--transfers",
      paramLabel = "N",
      defaultValue = "20",
      description = "Planned transfers of leadership; 0 for none (default ${DEFAULT-VALUE}).")
  private int transfers;

  @Option(
      names = "--kills",
      paramLabel = "N",
      defaultValue = "10",
      description = "Leaders to kill; 0 for none (default ${DEFAULT-VALUE}).")
  private int kills;

  @Option(
      names = "--restarts",
      paramLabel = "N",
      defaultValue = "2",
      description = "Restarts of all nodes in turn; 0 for none (default ${DEFAULT-VALUE}).")
  private int restarts;

  @Option(
      names = "--returns",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Returns of a follower that was away for more than the log that is kept; 0 for none"
              + " (default ${DEFAULT-VALUE}).")
  private int returns;

  @Option(
      names = "--inflight",
      paramLabel = "N",
      defaultValue = "64",
      description = "Puts under way (default ${DEFAULT-VALUE}).")
  private int inFlight;

  @Option(
      names = "--value",
      paramLabel = "BYTES",
      defaultValue = "1024",
      description = "Size of a value (default ${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Different keys (default ${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "S",
      defaultValue = "45",
      description = "Load before anything happens (default ${DEFAULT-VALUE}).")
  private double warmUpSeconds;

  @Option(
      names = "--calm-seconds",
      paramLabel = "S",
      defaultValue = "3",
      description = "Load between two events (default ${DEFAULT-VALUE}).")
  private double calmSeconds;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node setting; may be repeated. The limits are about the defaults.")
  private List<String> settings = new ArrayList<>();

  @Option(names = "--json", paramLabel = "FILE", description = "Write all figures there.")
  private @Nullable Path json;

  @Option(names = "--html", paramLabel = "FILE", description = "Write a page to look at there.")
  private @Nullable Path html;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Keep data and logs there (default: a temporary directory, deleted).")
  private @Nullable Path dir;

  BenchAvailabilityCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    AvailabilityPlan plan = plan();
    Path root = dir == null ? Files.createTempDirectory("silkkv-availability-") : dir;
    long started = console.nanoClock().getAsLong();
    AvailabilityResult result =
        new AvailabilityBench(
                plan,
                console,
                line ->
                    console
                        .err()
                        .print(
                            String.format(
                                Locale.ROOT,
                                "%7.1f s  %s%n",
                                (console.nanoClock().getAsLong() - started) / 1e9,
                                line)))
            .run(Launcher.ofThisProcess(), root);
    if (dir == null) {
      LocalCluster.deleteTree(root);
    }
    String command =
        "silkkv "
            + String.join(
                " ",
                Objects.requireNonNull(spec).root().commandLine().getParseResult().originalArgs());
    if (json != null) {
      Files.writeString(json, result.json(command));
    }
    if (html != null) {
      Files.writeString(html, result.page(command));
    }
    console.out().print(result.text(ResultTable.terminalWidth(console.environment())));
    console.out().flush();
    return result.met() ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  private AvailabilityPlan plan() {
    within("--transfers", transfers, 0, MOST_TIMES);
    within("--kills", kills, 0, MOST_TIMES);
    within("--restarts", restarts, 0, MOST_TIMES);
    within("--returns", returns, 0, MOST_TIMES);
    within("--inflight", inFlight, 1, 2048);
    within("--value", valueBytes, 0, 1 << 20);
    within("--keys", keys, 1, 10_000_000);
    within("--warm-up-seconds", warmUpSeconds, 1, 3600);
    within("--calm-seconds", calmSeconds, 0.1, 3600);
    if (dir != null && Files.exists(dir)) {
      throw bad("--dir " + dir + " exists; name a new directory");
    }
    ClusterWish.checkSettings(settings);
    // A return measures a checkpoint, so the log must not wait for the follower.
    List<String> all = new ArrayList<>(returns > 0 ? List.of("raft.keep-log-millis=0") : List.of());
    all.addAll(settings);
    return new AvailabilityPlan(
        kills,
        transfers,
        restarts,
        returns,
        new AvailabilityPlan.Load(inFlight, keys, valueBytes),
        all,
        warmUpSeconds,
        calmSeconds);
  }

  private static void within(String option, double value, double least, double most) {
    if (!(value >= least && value <= most)) {
      throw bad(
          String.format(
              Locale.ROOT, "%s is %s, but must be %s to %,.0f", option, value, least, most));
    }
  }

  private static OpsException bad(String message) {
    return new OpsException(ExitCode.BAD_INPUT, message);
  }
}

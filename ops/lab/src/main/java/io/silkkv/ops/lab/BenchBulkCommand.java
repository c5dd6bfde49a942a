package io.silkkv.ops.lab;

import io.silkkv.ops.base.ByteSize;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.bulk.BulkBench;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** How fast bulk work is, and what it costs live traffic. */
@Command(
    name = "bulk",
    description = {
      "Starts three nodes on this machine, and runs 'load', 'load --ingest' and 'backup' under live traffic.",
      "Shows their speed, the live p99 and peak memory. Needs six times --size on disk.",
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class BenchBulkCommand implements Callable<Integer> {
  private final Console console;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      description = "Data to ingest, in unsorted records of 1 KiB (default ${DEFAULT-VALUE}).")
  private String size = "2GiB";

  @Option(
      names = "--puts-size",
      paramLabel = "BYTES",
      description =
          "Data to load by puts, after a warm-up with as much (default ${DEFAULT-VALUE}).")
  private String putsSize = "192MiB";

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Live calls per second, half of them puts (default ${DEFAULT-VALUE}).")
  private int rate = 200;

  @Option(
      names = "--calm-seconds",
      paramLabel = "S",
      description = "Live traffic alone, after the puts and at the end (default ${DEFAULT-VALUE}).")
  private int calmSeconds = 20;

  @Option(
      names = "--nice",
      paramLabel = "N",
      description = "Nice value of the commands, which share the CPUs with the nodes (default 0).")
  private int nice;

  @Option(
      names = "--bulk-rate",
      paramLabel = "SIZE",
      description = "The --rate of ingest and backup (default: theirs).")
  private @Nullable String bulkRate;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node setting; may be repeated.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Keep data and logs there (default: a temporary directory, deleted).")
  private @Nullable Path dir;

  BenchBulkCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    BulkBench.Plan plan =
        new BulkBench.Plan(
            ByteSize.parse("--size", size),
            ByteSize.parse("--puts-size", putsSize),
            rate,
            Duration.ofSeconds(calmSeconds),
            nice,
            bulkRate == null
                ? List.of()
                : List.of("--rate=" + ByteSize.parseRate("--bulk-rate", bulkRate)),
            settings);
    require(
        plan.ingestBytes() > 0 && plan.putsBytes() > 0,
        "--size and --puts-size must be more than 0");
    require(rate >= 2 && rate <= 100_000, "--rate must be 2 to 100000");
    require(calmSeconds >= 1, "--calm-seconds must be 1 or more");
    require(nice >= 0 && nice <= 19, "--nice must be 0 to 19");
    require(dir == null || !Files.exists(dir), "--dir " + dir + " exists; name a new directory");
    ClusterWish.checkSettings(settings);
    Launcher launcher = Launcher.ofThisProcess();
    Path root =
        dir == null ? Files.createTempDirectory("silkkv-bulk-") : Files.createDirectories(dir);
    console.out().print(new BulkBench(plan, console, launcher, root).run().text());
    if (dir == null) {
      LocalCluster.deleteTree(root);
    }
    return ExitCode.OK;
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new OpsException(ExitCode.BAD_INPUT, message);
    }
  }
}

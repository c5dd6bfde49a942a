package io.silkkv.ops.status;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Nodes, groups and shards of a running cluster. */
@Command(
    name = "status",
    description =
        "Shows nodes, groups, shards, leaders, lag and levels; exit code 3 when a node or a leader"
            + " is missing, a group commits nothing, or a full disk refuses writes.",
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 3;
  private static final double LEAST_INTERVAL_SECONDS = 0.1;
  private static final double MOST_INTERVAL_SECONDS = 3600;

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(names = "--json", description = "Print one JSON document instead of tables.")
  private boolean json;

  @Option(
      names = "--all",
      description =
          "List every shard. Without it, a cluster of more than "
              + StatusText.MOST_SHARDS
              + " lists only those that are changing or damaged.")
  private boolean all;

  @Option(
      names = "--watch",
      description =
          "Show what the nodes' I/O schedulers do, again and again: bandwidth by class, T, C, I,"
              + " floors, pauses and waits. In a terminal in place, else one block after the other.")
  private boolean watch;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      converter = Units.Seconds.class,
      defaultValue = "1",
      description = "Time between two updates of --watch (default ${DEFAULT-VALUE}).")
  private double interval;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "0",
      description = "Number of updates of --watch (default: until it is stopped).")
  private long count;

  public StatusCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    Duration deadline = cluster.deadline(DEADLINE_SECONDS);
    try (AdminClient admin = cluster.admin(deadline)) {
      if (watch) {
        return watch(admin);
      }
      ShardMap map = admin.map().shards();
      ClusterStatus status = new ClusterStatus(map, admin.statuses(map));
      List<String> placement =
          status
              .coordinator()
              .flatMap(admin::placementAt)
              .map(PlacementText::attention)
              .orElse(List.of());
      console
          .out()
          .print(
              json
                  ? StatusJson.of(status, placement) + "\n"
                  : StatusText.of(status, all, placement));
      return status.healthy() ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }
  }

  /** The first look has nothing to compare with, so rates begin with the second. */
  private int watch(AdminClient admin) throws InterruptedException {
    if (json) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--watch has no JSON form; take '--json' again and again");
    }
    if (!(interval >= LEAST_INTERVAL_SECONDS && interval <= MOST_INTERVAL_SECONDS)) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--interval is " + interval + ", but must be 0.1 to 3600 seconds");
    }
    StatusWatch looks = new StatusWatch();
    ClusterMap map = admin.map();
    for (long look = 0; count <= 0 || look <= count; look++) {
      String text = looks.look(admin.statuses(map.shards()), console.nanoClock().getAsLong());
      if (console.interactive()) {
        // To the upper left, and clear what is below: no flicker.
        text = "\033[H\033[J" + text;
      }
      if (look > 0) {
        console.out().print(text);
        console.out().flush();
      }
      // Nobody counts it down: this is a pause that an interrupt ends.
      boolean unused =
          new CountDownLatch(1).await(Math.round(interval * 1_000), TimeUnit.MILLISECONDS);
    }
    return ExitCode.OK;
  }
}

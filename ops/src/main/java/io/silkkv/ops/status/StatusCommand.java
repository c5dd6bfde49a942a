package io.silkkv.ops.status;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code silkkv status}: shows the nodes, groups and shards of a running cluster. */
@Command(
    name = "status",
    description =
        "Shows nodes, groups, shards, leaders, lag and levels; exit code 3 when a node is down, not"
            + " ready or cut off, a leader is missing, a group commits nothing, or a full disk refuses writes.",
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 3;
  private static final double MIN_INTERVAL_SECONDS = 0.1;
  private static final double MAX_INTERVAL_SECONDS = 3600;

  /**
   * Between the two samples of --spare: a follower that keeps up has then applied all of the first.
   */
  private static final long CATCH_UP_MILLIS = 1_000;

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(names = "--json", description = "Print one JSON document instead of tables.")
  private boolean json;

  @Option(
      names = "--all",
      description =
          "List every shard. Without it, a cluster of more than "
              + StatusText.MAX_SHARDS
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

  @Option(
      names = "--spare",
      paramLabel = "NODE",
      arity = "0..1",
      description =
          "Only ask whether this node may stop now (default: the node at the endpoint). Exit code 0"
              + " when each of its groups keeps a majority that has caught up, else 3.")
  private @Nullable String spare;

  public StatusCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    Duration deadline = cluster.deadline(DEADLINE_SECONDS);
    try (AdminClient admin = cluster.admin(deadline)) {
      if (spare != null) {
        return spare(admin, spare);
      }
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

  private int spare(AdminClient admin, String named) throws InterruptedException {
    if (json || watch || all) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--spare goes with none of --json, --watch and --all");
    }
    if (named.isEmpty() && cluster.endpoints().size() > 1) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--spare needs the id of a node, or only that node's --endpoint");
    }
    ShardMap map = admin.map().shards();
    String id = named.isEmpty() ? admin.status(cluster.endpoints().get(0)).getNodeId() : named;
    NodeInfo node = map.findNode(id);
    if (node == null) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--spare: the cluster has no node "
              + id
              + "; its nodes are "
              + map.nodes().stream().map(NodeInfo::nodeId).collect(Collectors.joining(", ")));
    }
    ClusterStatus earlier = new ClusterStatus(map, admin.statuses(map));
    pause(CATCH_UP_MILLIS);
    map = admin.map().shards();
    StopCheck sparing = new StopCheck(earlier, new ClusterStatus(map, admin.statuses(map)), node);
    List<String> obstacles = sparing.obstacles();
    console.out().println(id + (obstacles.isEmpty() ? " may stop now" : " cannot be spared now"));
    (obstacles.isEmpty() ? sparing.outages() : obstacles).forEach(console.out()::println);
    return obstacles.isEmpty() ? ExitCode.OK : ExitCode.UNAVAILABLE;
  }

  /** The first sample has nothing to compare with, so rates begin with the second. */
  private int watch(AdminClient admin) throws InterruptedException {
    if (json) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--watch has no JSON form; take '--json' again and again");
    }
    if (!(interval >= MIN_INTERVAL_SECONDS && interval <= MAX_INTERVAL_SECONDS)) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--interval is " + interval + ", but must be 0.1 to 3600 seconds");
    }
    StatusWatch samples = new StatusWatch();
    ClusterMap map = admin.map();
    for (long i = 0; count <= 0 || i <= count; i++) {
      String text = samples.sample(admin.statuses(map.shards()), console.nanoClock().getAsLong());
      if (console.interactive()) {
        // To the upper left, and clear what is below: no flicker.
        text = "\033[H\033[J" + text;
      }
      if (i > 0) {
        console.out().print(text);
        console.out().flush();
      }
      pause(Math.round(interval * 1_000));
    }
    return ExitCode.OK;
  }

  private static void pause(long millis) throws InterruptedException {
    // Nobody counts it down: this is a pause that an interrupt ends.
    boolean _ = new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
  }
}

package io.silkkv.ops.status;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.AuthFailures;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.admin.FailedCalls;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Event;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code silkkv events}: lists the recent events of all nodes. */
@Command(
    name = "events",
    description =
        "Shows silent nodes, elections, transfers, checkpoints, repairs and changes of members that the nodes"
            + " remember, oldest first; exit code 3 when a node does not answer.",
    mixinStandardHelpOptions = true)
public final class EventsCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 3;

  /** Events whose number is never a group's. */
  private static final Set<String> OF_ONE_SHARD =
      Set.of("split", "damaged", "repair_started", "repair_failed", "repaired");

  private final Console console;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(
      names = "--shard",
      paramLabel = "ID",
      description = "Only the events of this shard and of its group (default: all).")
  private long shardId;

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "Maximum number of events (default: 50).")
  private int last = 50;

  public EventsCommand(Console console) {
    this.console = console;
  }

  private record At(String nodeId, Event event) {}

  @Override
  public Integer call() {
    List<At> all = new ArrayList<>();
    int code = ExitCode.OK;
    try (AdminClient admin = cluster.admin(DEADLINE_SECONDS)) {
      ShardMap map = admin.map().shards();
      for (NodeInfo node : map.nodes()) {
        try {
          admin.events(node).forEach(event -> all.add(new At(node.nodeId(), event)));
        } catch (StatusRuntimeException e) {
          Optional<OpsException> refusal = AuthFailures.of(e);
          code = refusal.isPresent() ? ExitCode.DENIED : ExitCode.UNAVAILABLE;
          console
              .err()
              .println(
                  "silkkv: node "
                      + node.nodeId()
                      + ": "
                      + refusal.map(Throwable::getMessage).orElse(FailedCalls.describe(e)));
        }
      }
      all.removeIf(at -> shardId != 0 && !concerns(at.event(), map, shardId));
    }
    all.sort(Comparator.comparingLong(at -> at.event().getUnixMillis()));
    Table table = new Table("TIME", "NODE", "SHARD", "EVENT", "DETAILS");
    for (At at : all.subList(Math.max(0, all.size() - last), all.size())) {
      Event event = at.event();
      table.row(
          Instant.ofEpochMilli(event.getUnixMillis()).truncatedTo(ChronoUnit.MILLIS),
          at.nodeId(),
          event.getShardId(),
          event.getKind(),
          event.getDetailsList().stream()
              .map(detail -> detail.getName() + "=" + detail.getValue())
              .collect(Collectors.joining(" ")));
    }
    console.out().print(table);
    return code;
  }

  /** Elections and the like happen to a shard's group, and carry the group's number. */
  static boolean concerns(Event event, ShardMap map, long shardId) {
    Shard shard = map.byId(shardId);
    return event.getShardId() == shardId
        || (shard != null
            && event.getShardId() == shard.groupNumber()
            && !OF_ONE_SHARD.contains(event.getKind()));
  }
}

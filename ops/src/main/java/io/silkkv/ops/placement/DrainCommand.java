package io.silkkv.ops.placement;

import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.status.ShardText;
import io.silkkv.router.Group;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code silkkv drain}: moves leaderships and replicas off a node, or takes an emptied one out of
 * the cluster.
 */
@Command(
    name = "drain",
    description = {
      "Moves the leaderships and then the replicas of a node to other nodes. Where no other node can"
          + " take a replica (as many nodes as replicas), only the leaderships move.",
      "Not for a short stop: SIGTERM moves leaderships away by itself."
    },
    mixinStandardHelpOptions = true)
public final class DrainCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private MemberOptions options = new MemberOptions();

  @Parameters(paramLabel = "NODE", description = "The node to empty.")
  private String node = "";

  @Option(names = "--undo", description = "The node may lead and hold replicas again.")
  private boolean undo;

  @Option(
      names = "--leaders-only",
      description = "Wait for the leaderships only, not for the replicas.")
  private boolean leadersOnly;

  @Option(
      names = "--forget",
      description = "Afterwards take the node out of the cluster; it must hold no replica.")
  private boolean forget;

  public DrainCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    try (AdminClient admin = options.connect()) {
      admin.setDraining(node, !undo);
      if (undo) {
        console.out().println("node " + node + " takes part again");
        return ExitCode.OK;
      }
      int code =
          options.await(
              console,
              admin,
              shard -> shard.replicaOn(node) != null,
              map -> left(map, node, leadersOnly && !forget));
      if (forget) {
        admin.forgetNode(node);
        console.out().println("node " + node + " is no part of the cluster any more");
      }
      return code;
    }
  }

  /**
   * What is left of a drain, as text; empty when it is done.
   *
   * @throws OpsException when it was undone
   */
  static String left(ClusterMap map, String node, boolean leadersOnly) {
    NodeInfo known = map.shards().findNode(node);
    if (known != null && !known.draining()) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "not done: the drain of node " + node + " was undone");
    }
    List<Shard> holds =
        map.shards().all().stream().filter(shard -> shard.replicaOn(node) != null).toList();
    // A shard without a known leader may be led by this node.
    List<Long> leads =
        holds.stream()
            .map(Shard::shardId)
            .filter(id -> map.leaders().getOrDefault(id, node).equals(node))
            .toList();
    if (leadersOnly && leads.isEmpty()) {
      return "";
    }
    if (holds.isEmpty()) {
      // A group outlives its last shard for a moment.
      List<Long> groups =
          map.shards().groups().stream()
              .filter(group -> group.replicaOn(node) != null)
              .map(Group::number)
              .toList();
      return groups.isEmpty()
          ? ""
          : "node " + node + " is still in groups " + ShardText.ids(groups);
    }
    boolean stuck = !leadersOnly && holds.stream().noneMatch(shard -> canMove(map, shard));
    return "node "
        + node
        + " leads shards "
        + ShardText.ids(leads)
        + " and holds replicas of "
        + ShardText.ids(holds.stream().map(Shard::shardId).toList())
        + (stuck
            ? "; no other node can take them: add one, lower cluster.replicas with 'silkkv settings', or use --leaders-only"
            : "");
  }

  private static boolean canMove(ClusterMap map, Shard shard) {
    return shard.changing()
        || shard.replicas().size() > map.shards().policy().replicas()
        || map.shards().nodes().stream()
            .anyMatch(other -> !other.draining() && shard.replicaOn(other.nodeId()) == null);
  }
}

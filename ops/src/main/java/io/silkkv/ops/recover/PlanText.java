package io.silkkv.ops.recover;

import io.silkkv.node.cluster.recover.RecoveryPlan;
import io.silkkv.node.cluster.recover.SurvivingCopy;
import io.silkkv.ops.base.Table;
import io.silkkv.router.Group;
import io.silkkv.router.KeyText;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Survivor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A recovery's plan, for the operator who decides on it. */
final class PlanText {
  private PlanText() {}

  /**
   * @param listening lost nodes at whose address a process runs
   */
  static String of(RecoveryPlan plan, List<NodeInfo> listening) {
    List<String> lines = new ArrayList<>();
    lines.add("Plan " + plan.id() + " for cluster " + plan.after().clusterId());
    lines.add("Survivors: " + names(plan.after().nodes()));
    lines.add("Kept out for good: " + names(plan.lostNodes()));
    lines.add("");
    lines.add(shards(plan).toString());
    lines.add("What may be missing:");
    losses(plan).forEach(loss -> lines.add("  * " + loss));
    lines.add("Writes that were never acknowledged may appear.");
    if (plan.before().all().stream().anyMatch(shard -> !plan.before().atRest(shard.shardId()))) {
      lines.add("Pending splits, merges, handovers and replica changes end as shown above.");
    }
    for (NodeInfo node : listening) {
      lines.add(
          "WARNING: "
              + node.nodeId()
              + " seems to run at "
              + node.address()
              + ". If it has its data, stop it and name it as a survivor.");
    }
    if (plan.before().groups().stream().allMatch(group -> hasMajority(plan, group))) {
      lines.add(
          "WARNING: the survivors are a majority of every group. Starting them may be enough.");
    }
    return String.join("\n", lines) + "\n";
  }

  private static boolean hasMajority(RecoveryPlan plan, Group group) {
    return 2
            * plan.survivors().stream()
                .filter(survivor -> group.replicaOf(survivor.getPeerId()) != null)
                .count()
        > group.replicas().size();
  }

  private static Table shards(RecoveryPlan plan) {
    Table table = new Table("SHARD", "KEYS", "FROM", "VERSION", "LAST WRITE IN LOG");
    for (Shard shard : plan.after().all()) {
      SurvivingCopy source = plan.sources().get(shard.shardId());
      String keys = shard.shardId() == ShardMap.META_SHARD_ID ? "(meta)" : keys(shard);
      if (source == null) {
        table.row(shard.shardId(), keys, "LOST", "-", "-");
      } else {
        long millis = source.copy().getWrittenMillis();
        table.row(
            shard.shardId(),
            keys,
            source.nodeId(),
            source.copy().getSequence(),
            millis == 0 ? "unknown" : Instant.ofEpochMilli(millis));
      }
    }
    return table;
  }

  private static List<String> losses(RecoveryPlan plan) {
    List<String> losses = new ArrayList<>();
    for (Shard shard : plan.after().shards()) {
      if (!plan.sources().containsKey(shard.shardId())) {
        losses.add(
            "ALL KEYS of " + keys(shard) + ": no survivor has them. The shard begins empty.");
      }
    }
    losses.add("Writes with a higher version than shown, even acknowledged ones.");
    losses.add(
        "The latest changes of users, roles and tokens."
            + (plan.sources().containsKey(ShardMap.META_SHARD_ID)
                ? ""
                : " The others come from the survivors' ACCESS files."));
    for (Survivor survivor : plan.survivors()) {
      survivor
          .getWarningsList()
          .forEach(warning -> losses.add("On " + survivor.getNodeId() + ", " + warning + "."));
    }
    return losses;
  }

  /**
   * @param here how many of the survivors are on this machine
   */
  static String nextSteps(RecoveryPlan plan, int here) {
    return "Recovered. Next:\n"
        + (here < plan.survivors().size()
            ? "  * Do the same on the other survivors. Each must show plan " + plan.id() + ".\n"
            : "")
        + "  * Start "
        + names(plan.after().nodes())
        + " as usual.\n"
        + (plan.lostNodes().isEmpty()
            ? ""
            : "  * Start empty nodes with --set cluster.join=true ('silkkv up' takes it too). Replicas grow back by themselves.\n")
        + "  * When all is well, delete */before-recovery-"
        + plan.after().recoveries()
        + " in each data directory.\n";
  }

  private static String keys(Shard shard) {
    return "[" + KeyText.show(shard.start()) + ", " + KeyText.show(shard.end()) + ")";
  }

  private static String names(List<NodeInfo> nodes) {
    return nodes.isEmpty()
        ? "none"
        : nodes.stream().map(NodeInfo::nodeId).collect(Collectors.joining(", "));
  }
}

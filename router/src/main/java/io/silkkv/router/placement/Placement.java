package io.silkkv.router.placement;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.PlannerState.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The planner, which decides a cluster's next splits, merges and moves. Nothing else changes the
 * map automatically, so no two rules fight. They run in the order of urgency:
 *
 * <ol>
 *   <li>leaders leave drained nodes
 *   <li>dead replicas are replaced, and groups grow to the replication factor
 *   <li>drained nodes are emptied
 *   <li>replicas are spread over zones, and surplus ones removed
 *   <li>large and hot shards are split
 *   <li>replicas leave nodes that are low on disk space, and bytes and load are spread
 *   <li>small, cold shards are merged
 *   <li>shards are regrouped, and leaders spread
 * </ol>
 *
 * <p>1, 3 and 8 also go on while automatic placement does not.
 */
public final class Placement {
  private Placement() {}

  /**
   * One round.
   *
   * @param map with the operations that the statistics show to be done ended
   * @param memory from the plan of the last round, or {@link PlannerState#NONE}
   */
  public static Plan plan(
      ShardMap map,
      PlacementStatistics statistics,
      PlacementSettings settings,
      PlannerState memory) {
    List<Step> steps = new ArrayList<>();
    PlanningRound round =
        new PlanningRound(zoned(map, statistics, steps), steps, statistics, settings, memory);
    boolean watched = round.conditions.lasted(Condition.Kind.WATCHED, "", 0, settings.window());
    String halt = halt(round);
    LeaderRules leaders = new LeaderRules(round);
    ReplicationRules replication = new ReplicationRules(round);
    boolean leadersLeave = leaders.evictFromDrained();
    if (halt == null) {
      replication.restore();
    } else {
      round.note(Note.Kind.GENERAL, 0, halt);
    }
    if (!leadersLeave) {
      MaintenanceRules.drain(round);
    }
    if (halt == null) {
      replication.arrange();
    }
    new SplitRules(round, halt).plan();
    FreeSpaceRules relief = new FreeSpaceRules(round);
    if (halt == null) {
      relief.plan();
    }
    relief.explain(halt);
    if (halt == null) {
      MergeRules merges = new MergeRules(round);
      if (watched) {
        BalanceRules.plan(round, merges.due());
      }
      merges.plan();
    }
    MaintenanceRules.regroup(round);
    if (!leadersLeave) {
      leaders.spread();
    }
    return round.finish();
  }

  /** The map with the zones that the nodes report. */
  private static ShardMap zoned(ShardMap map, PlacementStatistics statistics, List<Step> steps) {
    ShardMap next = map;
    for (NodeInfo node : map.nodes()) {
      NodeStatistics said = statistics.nodes().get(node.nodeId());
      if (said != null && !said.zone().equals(node.zone())) {
        next = PlannedChanges.zone(next, node.nodeId(), said.zone());
        steps.add(new Step.Zone(node.nodeId(), said.zone(), "its configuration says so"));
      }
    }
    return next;
  }

  /** Why nothing is placed automatically now; null when it is. */
  private static @Nullable String halt(PlanningRound round) {
    boolean outage = raiseAlarm(round);
    if (!round.settings.automatic()) {
      return "automatic placement is off";
    }

    if (round.map().policy().paused()) {
      return "automatic placement is paused (silkkv placement resume)";
    }
    return outage ? "automatic placement waits until fewer nodes are silent" : null;
  }

  /**
   * So many silent nodes are a fault of the network, not of disks, and copying would only add to
   * it. A node that is drained or holds nothing is not missed.
   */
  private static boolean raiseAlarm(PlanningRound round) {
    Set<String> missed = round.nodes.silentFor(TargetNodes.GONE);
    missed.removeIf(id -> round.nodes.drains(id) || round.layout.of(id).shards() == 0);
    int all = missed.size() + round.statistics.nodes().size();
    if (missed.size() < 2 || 3 * missed.size() < all) {
      return false;
    }
    round.alarm(
        missed.size()
            + " of "
            + all
            + " nodes are silent ("
            + String.join(", ", missed)
            + "), so nothing is moved; bring them back, or drain those that are lost (silkkv drain)");
    return true;
  }
}

package io.silkkv.router.placement;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.Memory.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a cluster does next. Nothing else changes the map unasked, so no two rules fight.
 * They are heard in the order of urgency:
 *
 * <ol>
 *   <li>leaders leave drained nodes
 *   <li>dead replicas are replaced, and groups grow to the replication factor
 *   <li>drained nodes are emptied
 *   <li>replicas are spread over zones, and surplus ones removed
 *   <li>large and hot shards are split
 *   <li>nodes that run out of room are relieved, and bytes and load are spread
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
   * @param map with the operations that the figures show to be done ended
   * @param memory from the plan of the last round, or {@link Memory#NONE}
   */
  public static Plan plan(
      ShardMap map, Figures figures, PlacementSettings settings, Memory memory) {
    List<Step> steps = new ArrayList<>();
    Round round = new Round(zoned(map, figures, steps), steps, figures, settings, memory);
    boolean watched = round.watch.lasted(Condition.Kind.WATCHED, "", 0, settings.window());
    String halt = halt(round);
    Leaders leaders = new Leaders(round);
    Replication replication = new Replication(round);
    boolean leadersLeave = leaders.evacuate();
    if (halt == null) {
      replication.restore();
    } else {
      round.note(Note.Kind.GENERAL, 0, halt);
    }
    if (!leadersLeave) {
      Upkeep.drain(round);
    }
    if (halt == null) {
      replication.arrange();
    }
    new Splits(round, halt).plan();
    Relief relief = new Relief(round);
    if (halt == null) {
      relief.plan();
    }
    relief.explain(halt);
    if (halt == null) {
      Merges merges = new Merges(round);
      if (watched) {
        Balance.plan(round, merges.due());
      }
      merges.plan();
    }
    Upkeep.regroup(round);
    if (!leadersLeave) {
      leaders.spread();
    }
    return round.finish();
  }

  /** The map with the zones that the nodes report. */
  private static ShardMap zoned(ShardMap map, Figures figures, List<Step> steps) {
    ShardMap next = map;
    for (NodeInfo node : map.nodes()) {
      NodeFigures said = figures.nodes().get(node.nodeId());
      if (said != null && !said.zone().equals(node.zone())) {
        next = PlannedChanges.zone(next, node.nodeId(), said.zone());
        steps.add(new Step.Zone(node.nodeId(), said.zone(), "its configuration says so"));
      }
    }
    return next;
  }

  /** Why nothing is placed automatically now; null when it is. */
  private static @Nullable String halt(Round round) {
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
  private static boolean raiseAlarm(Round round) {
    Set<String> missed = round.nodes.silentFor(Nodes.GONE);
    missed.removeIf(id -> round.nodes.drains(id) || round.layout.of(id).shards() == 0);
    int all = missed.size() + round.figures.nodes().size();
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

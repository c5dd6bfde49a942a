package io.silkkv.router.placement;

import io.silkkv.router.Group;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.Replicated;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves replicas off nodes that are low on disk space, also to nodes that hold more data. A full
 * node refuses the writes of all its shards, so it also gives away small shards, those in their
 * cooldown, and its last.
 */
final class FreeSpaceRules {
  private final PlanningRound round;
  private final TargetNodes nodes;
  private final ProjectedLayout layout;

  FreeSpaceRules(PlanningRound round) {
    this.round = round;
    this.nodes = round.nodes;
    this.layout = round.layout;
  }

  /** One move for each such node, the full ones first. */
  void plan() {
    if (!round.isMeasured()) {
      return;
    }
    nodes.reporting(NodeStatistics::ready).stream()
        .filter(node -> nodes.isLowOnSpace(node) && !nodes.drains(node))
        .sorted(Comparator.comparing(node -> !isFull(node)))
        .forEachOrdered(this::relieve);
  }

  /**
   * Says of each full node what becomes of it.
   *
   * @param halt why nothing is moved; null when it is
   */
  void explain(@Nullable String halt) {
    for (String node : nodes.reporting(NodeStatistics::full)) {
      String outlook =
          layout.gives(node)
              ? "replicas are moving away"
              : "delete keys, or free disk space. No replica moves: "
                  + Objects.requireNonNullElseGet(halt, () -> obstacle(node));
      round.note(
          Note.Kind.GENERAL,
          0,
          "the disk of " + node + " is full, so its shards take only deletes; " + outlook);
    }
  }

  private String obstacle(String node) {
    List<Shard> shards = groupsOn(node).flatMap(group -> round.shardsOf(group).stream()).toList();
    if (shards.isEmpty()) {
      return "it has no data shard";
    }
    if (shards.stream().allMatch(round::isManual)) {
      return "its shards were placed by hand (silkkv placement release)";
    }
    return shards.stream().allMatch(shard -> targets(shard, layout.of(shard), node).isEmpty())
        ? "no other node has space for one; add a node"
        : "they wait for other moves, or for replicas that are behind";
  }

  private void relieve(String node) {
    List<Group> groups =
        groupsOn(node)
            .filter(round::isIdleOrFull)
            .sorted(Comparator.comparingLong(group -> -layout.of(group).bytes()))
            .toList();
    for (Group group : groups) {
      if (layout.gives(node) || moveWhole(group, node) || moveShard(group, node)) {
        return;
      }
    }
  }

  private Stream<Group> groupsOn(String node) {
    return round.map().groups().stream()
        .filter(group -> group.number() != ShardMap.META_SHARD_ID && group.replicaOn(node) != null);
  }

  /** A group of no more bytes than a shard may have needs one move, not one for each shard. */
  private boolean moveWhole(Group group, String from) {
    Weight weight = layout.of(group);
    List<Shard> shards = round.shardsOf(group);
    if (shards.size() < 2
        || weight.bytes() > round.settings.splitBytes()
        || !isWorthIt(weight, from)
        || PlannedChanges.isBusy(round.map(), group)
        || !shards.stream().allMatch(shard -> mayMove(shard, from))) {
      return false;
    }
    Optional<String> to = target(group, weight, from);
    to.ifPresent(node -> round.moveGroup(group, from, node, reason(from)));
    return to.isPresent();
  }

  /** Moves the largest shard for which another node has space. */
  private boolean moveShard(Group group, String from) {
    List<Shard> shards =
        round.shardsOf(group).stream()
            .filter(shard -> mayMove(shard, from) && isWorthIt(layout.of(shard), from))
            .sorted(Comparator.comparingLong(shard -> -layout.of(shard).bytes()))
            .toList();
    for (Shard shard : shards) {
      Optional<String> to = target(shard, layout.of(shard), from);
      if (to.isPresent() && PlannedChanges.canAddGroups(round.map())) {
        round.moveShard(shard, from, to.get(), reason(from));
        return true;
      }
    }
    return false;
  }

  private boolean mayMove(Shard shard, String from) {
    return !round.isManual(shard)
        && round.map().atRest(shard.shardId())
        && (isFull(from) || !round.conditions.isCoolingDown(shard.shardId()));
  }

  private boolean isWorthIt(Weight weight, String from) {
    return isFull(from) || weight.bytes() >= BalanceDimension.BYTES.minMove(round.settings);
  }

  /** Each further set of nodes costs a group, so known ones come first. */
  private Optional<String> target(Replicated what, Weight weight, String from) {
    return targets(what, weight, from).stream()
        .filter(to -> round.mayBegin(from, to))
        .min(
            Comparator.<String, Boolean>comparing(
                    to -> !layout.nodeSets().contains(ProjectedLayout.nodesAfter(what, from, to)))
                .thenComparing(nodes.emptiestFirst()));
  }

  private List<String> targets(Replicated what, Weight weight, String from) {
    return nodes.candidates(what, weight.bytes()).stream()
        .filter(to -> nodes.reports(to, node -> node.ready() && !node.slow()))
        .filter(to -> nodes.keepsZones(what, from, to))
        .toList();
  }

  private boolean isFull(String node) {
    return nodes.reports(node, NodeStatistics::full);
  }

  private static String reason(String from) {
    return "the disk of " + from + " is nearly full";
  }
}

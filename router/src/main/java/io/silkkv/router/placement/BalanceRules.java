package io.silkkv.router.placement;

import io.silkkv.router.Group;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.placement.PlannerState.Condition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rebalances bytes or load: replicas go from nodes above the mean to nodes below it. Each move
 * makes the difference between its two nodes smaller, so moves come to an end.
 *
 * <p>Each distinct set of nodes needs a Raft group, and groups cost throughput. So among partners
 * that are about equally good, the {@link Way} decides.
 */
final class BalanceRules {
  /** A move takes at most this part of the difference; at all of it the nodes would only swap. */
  private static final double MAX_SHARE_OF_GAP = 0.8;

  /** Windows for which load must be uneven: a burst is over before a copy is. */
  private static final int LOAD_WINDOWS = 3;

  /** Beyond so many sets of nodes per node, small groups are gathered. */
  private static final int SETS_PER_NODE = 2;

  /** How a replica gets from one node to another, the best first. */
  private enum Way {
    /** A shard moves to a set of nodes that has a group already. */
    TO_KNOWN_NODES,
    /** A small group moves with all its shards. */
    WHOLE_GROUP,
    /** A shard moves to a set of nodes that will need a group. */
    TO_NEW_NODES
  }

  private record Option(Way way, Group group, String from, String to) {}

  private final PlanningRound round;
  private final ProjectedLayout layout;
  private final BalanceDimension measure;
  private final Set<Long> merging;
  private final List<String> nodes;
  private final Map<String, List<Group>> groupsByNode = new HashMap<>();
  private final Map<String, Double> zoneMeans;
  private final double mean;

  private BalanceRules(PlanningRound round, BalanceDimension measure, Set<Long> merging) {
    this.round = round;
    this.layout = round.layout;
    this.measure = measure;
    this.merging = merging;
    this.nodes =
        round.nodes.reporting(NodeStatistics::ready).stream()
            .filter(id -> !round.nodes.drains(id))
            .toList();
    // A small disk that takes no more must not lower what counts as fair for the others.
    Predicate<String> takes = id -> round.nodes.canTake(id, round.settings.splitBytes());
    double ofTakers = nodes.stream().filter(takes).mapToDouble(this::amount).average().orElse(0);
    List<String> counted = nodes.stream().filter(takes.or(id -> amount(id) > ofTakers)).toList();
    this.mean = counted.stream().mapToDouble(this::amount).average().orElse(0);
    this.zoneMeans =
        counted.stream()
            .collect(
                Collectors.groupingBy(round.nodes::zone, Collectors.averagingDouble(this::amount)));
    for (Group group : round.map().groups()) {
      if (group.number() != ShardMap.META_SHARD_ID) {
        for (ReplicaRef replica : group.staying()) {
          groupsByNode.computeIfAbsent(replica.nodeId(), id -> new ArrayList<>()).add(group);
        }
      }
    }
  }

  /**
   * Plans the moves for bytes, for load, and those that save a group.
   *
   * @param merging shards that are not to move by themselves
   */
  static void plan(PlanningRound round, Set<Long> merging) {
    if (round.isMeasured()) {
      BalanceRules bytes = new BalanceRules(round, BalanceDimension.BYTES, merging);
      bytes.spread();
      new BalanceRules(round, BalanceDimension.LOAD, merging).spread();
      bytes.gather();
    }
  }

  private double amount(String nodeId) {
    return measure.of(layout.of(nodeId));
  }

  /** Zones of different size have different shares, and their nodes still even out. */
  private double fair(String one, String other) {
    String zone = round.nodes.zone(one);
    return zone.equals(round.nodes.zone(other)) ? zoneMeans.getOrDefault(zone, mean) : mean;
  }

  private boolean shouldGive(String from, String to) {
    return measure.isUneven(layout.of(from), layout.of(to), round.settings)
        && amount(from) > fair(from, to)
        && amount(to) < fair(from, to);
  }

  /** The nodes that are farthest from the mean choose their partners first. */
  private void spread() {
    List<String> farthestFirst = new ArrayList<>(nodes);
    farthestFirst.sort(Comparator.comparingDouble(id -> -Math.abs(amount(id) - mean)));
    for (String node : farthestFirst) {
      List<String> partners =
          nodes.stream()
              .filter(other -> shouldGive(node, other) || shouldGive(other, node))
              .sorted(Comparator.comparingDouble(other -> -Math.abs(amount(other) - amount(node))))
              .toList();
      if (!partners.isEmpty() && hasLasted(node) && !isOccupied(node)) {
        choose(options(node, partners));
      }
    }
  }

  private boolean isOccupied(String node) {
    return amount(node) > fair(node, node) ? layout.gives(node) : layout.copiesTo(node) > 0;
  }

  private boolean hasLasted(String node) {
    return measure == BalanceDimension.BYTES
        || round.conditions.lasted(
            Condition.Kind.UNEVEN_LOAD,
            node,
            0,
            round.settings.window().multipliedBy(LOAD_WINDOWS));
  }

  /** With the best partner that has a way at all, and with those that are nearly as good. */
  private List<Option> options(String node, List<String> partners) {
    List<Option> options = new ArrayList<>();
    double best = 0;
    for (String partner : partners) {
      if (options.isEmpty()) {
        best = amount(partner);
      } else if (Math.abs(amount(partner) - best) > measure.tolerance * Math.max(mean, best)) {
        break;
      }
      if (amount(node) > amount(partner)) {
        addOptions(node, partner, options);
      } else {
        addOptions(partner, node, options);
      }
    }
    return options;
  }

  private void addOptions(String from, String to, List<Option> options) {
    if (!round.nodes.canTake(to, 0) || round.nodes.reports(to, NodeStatistics::slow)) {
      return;
    }
    List<Group> groups = new ArrayList<>(groupsByNode.getOrDefault(from, List.of()));
    groups.removeIf(g -> measure.of(layout.of(g)) < measure.minMove(round.settings));
    groups.removeIf(g -> g.replicaOn(to) != null || !round.nodes.keepsZones(g, from, to));
    groups.sort(Comparator.comparingDouble(group -> -measure.of(layout.of(group))));
    for (Group group : groups) {
      boolean known = layout.nodeSets().contains(ProjectedLayout.nodesAfter(group, from, to));
      options.add(new Option(known ? Way.TO_KNOWN_NODES : Way.TO_NEW_NODES, group, from, to));
      double size = measure.of(layout.of(group));
      // The source must not end so far below the mean that it has to be filled in turn.
      if (measure == BalanceDimension.BYTES
          && size <= (amount(from) - amount(to)) / 2
          && amount(from) - size >= (1 - measure.tolerance) * fair(from, to)) {
        options.add(new Option(Way.WHOLE_GROUP, group, from, to));
      }
    }
  }

  /** When the best way is with a busy partner, waiting for it saves a group. */
  private void choose(List<Option> options) {
    options.sort(
        Comparator.comparing(Option::way)
            .thenComparing(option -> !round.mayBegin(option.from(), option.to())));
    for (Option option : options) {
      if (!round.isIdle(option.group())) {
        continue;
      }
      String from = option.from();
      String to = option.to();
      boolean whole = option.way() == Way.WHOLE_GROUP;
      Shard shard = whole ? null : bestShard(option);
      if (whole ? !canMoveWhole(option) : shard == null) {
        continue;
      }
      if (round.mayBegin(from, to)) {
        String reason = reason(from, to);
        if (shard == null) {
          round.moveGroup(option.group(), from, to, reason);
        } else {
          round.moveShard(shard, from, to, reason);
        }
      }
      return;
    }
  }

  private String reason(String from, String to) {
    return from
        + " has "
        + measure.describe(layout.of(from))
        + " and "
        + to
        + " has "
        + measure.describe(layout.of(to));
  }

  /** What a move should at most take half of. */
  private double gap(Option option) {
    return amount(option.from()) - amount(option.to());
  }

  private boolean canMoveWhole(Option option) {
    return helps(layout.of(option.group()), option) && isFree(option.group());
  }

  private boolean isFree(Group group) {
    return !PlannedChanges.isBusy(round.map(), group)
        && round.shardsOf(group).stream().allMatch(this::mayMove);
  }

  private boolean mayMove(Shard shard) {
    return !round.isManual(shard)
        && !round.conditions.isCoolingDown(shard.shardId())
        && !merging.contains(shard.shardId());
  }

  /** The one that is nearest to half of the difference. */
  private @Nullable Shard bestShard(Option option) {
    if (option.way() == Way.TO_NEW_NODES && !PlannedChanges.canAddGroups(round.map())) {
      return null;
    }
    double half = gap(option) / 2;
    Shard best = null;
    double nearest = Double.MAX_VALUE;
    for (Shard shard : round.shardsOf(option.group())) {
      Weight weight = layout.of(shard);
      double distance = Math.abs(measure.of(weight) - half);
      if (distance < nearest
          && helps(weight, option)
          && mayMove(shard)
          && round.map().atRest(shard.shardId())) {
        best = shard;
        nearest = distance;
      }
    }
    return best;
  }

  private boolean helps(Weight weight, Option option) {
    double size = measure.of(weight);
    return size >= measure.minMove(round.settings)
        && size <= MAX_SHARE_OF_GAP * gap(option)
        && round.nodes.canTake(option.to(), weight.bytes())
        && (measure == BalanceDimension.LOAD || keepsLoad(weight, option.from(), option.to()));
  }

  /** Bytes are evened with cold shards where the spread of load would move a warm one back. */
  private boolean keepsLoad(Weight weight, String from, String to) {
    return weight.load() < BalanceDimension.LOAD.minMove(round.settings)
        || !BalanceDimension.LOAD.isUneven(
            layout.of(to).plus(weight), layout.of(from).minus(weight), round.settings);
  }

  /** Where there are many sets of nodes, a small group joins one that differs by a single node. */
  private void gather() {
    if (layout.nodeSets().size() <= SETS_PER_NODE * nodes.size() + 1) {
      return;
    }
    List<Group> smallest =
        round.map().groups().stream()
            .filter(group -> group.number() != ShardMap.META_SHARD_ID && round.isIdle(group))
            .sorted(Comparator.comparingLong(group -> layout.of(group).bytes()))
            .limit(nodes.size())
            .toList();
    for (Group group : smallest) {
      if (isAlone(group) && isFree(group) && joinNeighbour(group)) {
        return;
      }
    }
  }

  /** One that shares its nodes with another saves no set, and may be waiting to join that one. */
  private boolean isAlone(Group group) {
    Set<String> set = ProjectedLayout.nodesOf(group);
    return groupsByNode.getOrDefault(group.replicas().get(0).nodeId(), List.of()).stream()
        .noneMatch(other ->
            other.number() != group.number() && ProjectedLayout.nodesOf(other).equals(set));
  }

  private boolean joinNeighbour(Group group) {
    Weight weight = layout.of(group);
    double size = measure.of(weight);
    for (ReplicaRef replica : group.replicas()) {
      String from = replica.nodeId();
      for (String to : nodes) {
        double margin = measure.tolerance / 2 * fair(from, to);
        boolean staysEven =
            size < measure.minMove(round.settings)
                || (size <= margin
                    && amount(from) - size >= fair(from, to) - margin
                    && amount(to) + size <= fair(from, to) + margin);
        if (staysEven
            && group.replicaOn(to) == null
            && round.mayBegin(from, to)
            && hasGroupOn(ProjectedLayout.nodesAfter(group, from, to), to)
            && round.nodes.keepsZones(group, from, to)
            && round.nodes.canTake(to, weight.bytes())
            && keepsLoad(weight, from, to)) {
          round.moveGroup(group, from, to, "there it can join another group");
          return true;
        }
      }
    }
    return false;
  }

  private boolean hasGroupOn(Set<String> set, String member) {
    return layout.nodeSets().contains(set)
        && groupsByNode.getOrDefault(member, List.of()).stream()
            .anyMatch(group -> ProjectedLayout.nodesOf(group).equals(set) && round.isIdle(group));
  }
}

package io.silkkv.router.placement;

import io.silkkv.router.Group;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * One round of planning, with the plan so far. Each step changes the map at once, so later rules
 * see what earlier ones decided. Not thread-safe.
 */
final class PlanningRound {
  /** Moves that can wait are not begun while so many are under way. */
  private static final int MAX_CONCURRENT_MOVES = 16;

  /** With fewer shards measured, the sums of the nodes mislead. */
  private static final double MIN_MEASURED = 0.95;

  final PlacementStatistics statistics;
  final PlacementSettings settings;
  final ConditionTracker conditions;
  final ProjectedLayout layout;
  final TargetNodes nodes;

  private final List<Step> steps;
  private final List<Note> notes = new ArrayList<>();
  private final List<String> alarms = new ArrayList<>();

  /** Groups that get no new operation, so that a change of all their shards can begin. */
  private final Set<Long> reserved = new HashSet<>();

  private ShardMap map;

  /**
   * @param steps those that have led to the map
   */
  PlanningRound(
      ShardMap map,
      List<Step> steps,
      PlacementStatistics statistics,
      PlacementSettings settings,
      PlannerState memory) {
    this.map = map;
    this.steps = new ArrayList<>(steps);
    this.statistics = statistics;
    this.settings = settings;
    this.conditions = new ConditionTracker(memory, map, statistics, settings.rest());
    this.layout = new ProjectedLayout(map, statistics);
    this.nodes = new TargetNodes(map, statistics, layout, conditions);
    // A cooldown begins when the move ends.
    map.groups().stream().filter(Group::changing).forEach(this::moving);
  }

  ShardMap map() {
    return map;
  }

  /** A group as it is now; no step of a round removes one. */
  Group current(Group group) {
    return Objects.requireNonNull(map.group(group.number()));
  }

  List<Shard> shardsOf(Group group) {
    return map.shardsOf(group.number());
  }

  void take(Step step, ShardMap next) {
    take(List.of(step), next);
  }

  void take(List<Step> some, ShardMap next) {
    steps.addAll(some);
    map = next;
  }

  void note(Note.Kind kind, long id, String text) {
    if (notes.size() < Plan.MAX_NOTES) {
      notes.add(new Note(kind, id, text));
    }
  }

  void alarm(String text) {
    alarms.add(text);
  }

  void moveShard(Shard shard, String from, String to, String reason) {
    Weight weight = layout.of(shard);
    layout.move(shard, weight, from, to);
    conditions.moving(shard.shardId());
    take(
        new Step.MoveShard(shard.shardId(), from, to, weight.bytes(), reason),
        PlannedChanges.moveShard(map, shard.shardId(), from, to));
  }

  /** Either node may be empty. A busy group is reserved instead, and moves in a later round. */
  void moveGroup(Group group, String from, String to, String reason) {
    if (PlannedChanges.isBusy(map, group)) {
      reserved.add(group.number());
    } else {
      movedGroup(group, from, to, reason, PlannedChanges.moveGroup(map, group, from, to));
    }
  }

  /** Takes a map in which a replica of a group moves. */
  void movedGroup(Group group, String from, String to, String reason, ShardMap next) {
    Weight weight = layout.of(group);
    layout.move(group, weight, from, to);
    moving(group);
    take(
        new Step.MoveGroup(group.number(), from, to, to.isEmpty() ? 0 : weight.bytes(), reason),
        next);
  }

  private void moving(Group group) {
    shardsOf(group).forEach(shard -> conditions.moving(shard.shardId()));
  }

  boolean isMeasured() {
    return layout.measured() >= MIN_MEASURED * map.shards().size();
  }

  boolean isReserved(long group) {
    return reserved.contains(group);
  }

  boolean isHealthy(Group group) {
    GroupStatistics state = statistics.groups().get(group.number());
    return state != null && state.healthy() && !isReserved(group.number());
  }

  boolean isDraining(Group group) {
    return group.replicas().stream().anyMatch(replica -> nodes.drains(replica.nodeId()));
  }

  /** Whether a group is healthy and no more urgent rule has reserved it. */
  boolean isIdle(Group group) {
    return isHealthy(group) && !current(group).changing() && !isDraining(group);
  }

  /** Like {@link #isIdle}, but its nodes may be full. */
  boolean isIdleOrFull(Group group) {
    return group.replicas().stream().allMatch(r -> works(group.number(), r.nodeId()))
        && !isReserved(group.number())
        && !current(group).changing()
        && !isDraining(group);
  }

  /** Whether a move that can wait may begin: one to and one from each node at a time. */
  boolean mayBegin(String from, String to) {
    return layout.moves() < MAX_CONCURRENT_MOVES && !layout.gives(from) && layout.copiesTo(to) == 0;
  }

  boolean isManual(Shard shard) {
    return map.held(shard.shardId()) || map.pinned(shard.shardId());
  }

  boolean works(long group, String nodeId) {
    GroupStatistics state = statistics.groups().get(group);
    return state != null && state.working().contains(nodeId);
  }

  /** Whether the replicas that a shard is to have can take it and make a quorum. */
  boolean canFinish(Shard shard) {
    int wanted = 0;
    int down = 0;
    for (ReplicaRef replica : shard.staying()) {
      if (replica.withdrawn()) {
        continue;
      }
      wanted++;
      if (replica.role() == ReplicaRef.Role.VOTER) {
        down += works(shard.groupNumber(), replica.nodeId()) ? 0 : 1;
      } else if (!nodes.reports(replica.nodeId(), node -> !node.full())) {
        return false;
      }
    }
    return statistics.groups().containsKey(shard.groupNumber()) && 2 * down < wanted;
  }

  boolean canSplit(Shard shard) {
    return map.atRest(shard.shardId()) && !isReserved(shard.groupNumber()) && canFinish(shard);
  }

  Plan finish() {
    return new Plan(map, steps, notes, alarms, conditions.memory());
  }
}

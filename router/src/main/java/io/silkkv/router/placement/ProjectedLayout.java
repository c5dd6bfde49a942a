package io.silkkv.router.placement;

import io.silkkv.router.Group;
import io.silkkv.router.PlannedChanges;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Replicated;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What each node holds once the moves under way and those of this round are done. Planning on that,
 * and not on what nodes report, keeps a move from being decided twice. Not thread-safe.
 */
final class ProjectedLayout {
  private final PlacementStatistics statistics;
  private final Map<String, Weight> nodes = new HashMap<>();
  private final Map<Long, Weight> groups = new HashMap<>();
  private final Set<Set<String>> nodeSets = new HashSet<>();

  // Below: copies under way by node; the weights count them as their shards.
  private final Map<String, Weight> arriving = new HashMap<>();
  private final Set<String> giving = new HashSet<>();

  private int moves;
  private int measured;

  ProjectedLayout(ShardMap map, PlacementStatistics statistics) {
    this.statistics = statistics;
    List<Shard> waiting = PlannedChanges.waiting(map);
    for (Group group : map.groups()) {
      Weight sum = Weight.NONE;
      for (Shard shard : map.shardsOf(group.number())) {
        ShardStatistics known = statisticsOf(shard);
        measured += known == null ? 0 : 1;
        sum = sum.plus(weigh(known));
      }
      for (Shard shard : waiting) {
        if (shard.groupNumber() == group.number()) {
          sum = sum.minus(of(shard));
          place(shard, of(shard));
        }
      }
      groups.put(group.number(), sum);
      place(group, sum);
    }
  }

  private void place(Replicated what, Weight weight) {
    nodeSets.add(nodesOf(what));
    moves += what.changing() ? 1 : 0;
    for (ReplicaRef replica : what.replicas()) {
      if (replica.role() == ReplicaRef.Role.LEAVING) {
        giving.add(replica.nodeId());
      } else {
        nodes.merge(replica.nodeId(), weight, Weight::plus);
      }
      if (replica.role() == ReplicaRef.Role.LEARNER) {
        arriving.merge(replica.nodeId(), new Weight(weight.bytes(), 0, 1), Weight::plus);
      }
    }
  }

  /** Records a move of this round; either node may be empty. */
  void move(Replicated what, Weight weight, String from, String to) {
    nodeSets.add(nodesAfter(what, from, to));
    moves++;
    giving.add(from);
    nodes.put(from, of(from).minus(weight));
    nodes.put(to, of(to).plus(weight));
    arriving.merge(to, new Weight(weight.bytes(), 0, 1), Weight::plus);
    if (what instanceof Shard shard) {
      groups.computeIfPresent(shard.groupNumber(), (number, sum) -> sum.minus(weight));
    }
  }

  static Set<String> nodesOf(Replicated what) {
    Set<String> ids = new HashSet<>();
    what.staying().forEach(replica -> ids.add(replica.nodeId()));
    return ids;
  }

  static Set<String> nodesAfter(Replicated what, String from, String to) {
    Set<String> ids = nodesOf(what);
    ids.remove(from);
    if (!to.isEmpty()) {
      ids.add(to);
    }
    return ids;
  }

  /** Null when the shard was not measured with the range that it has now. */
  @Nullable ShardStatistics statisticsOf(Shard shard) {
    ShardStatistics known = statistics.shards().get(shard.shardId());
    return known != null && known.rangeVersion() == shard.epoch().rangeVersion() ? known : null;
  }

  private static Weight weigh(@Nullable ShardStatistics known) {
    return known == null ? new Weight(0, 0, 1) : new Weight(known.bytes(), known.load(), 1);
  }

  Weight of(Shard shard) {
    return weigh(statisticsOf(shard));
  }

  Weight of(Group group) {
    return groups.getOrDefault(group.number(), Weight.NONE);
  }

  Weight of(String nodeId) {
    return nodes.getOrDefault(nodeId, Weight.NONE);
  }

  /** The distinct sets of nodes that hold a shard. Each needs a group. */
  Set<Set<String>> nodeSets() {
    return nodeSets;
  }

  int copiesTo(String nodeId) {
    return arriving.getOrDefault(nodeId, Weight.NONE).shards();
  }

  long bytesTo(String nodeId) {
    return arriving.getOrDefault(nodeId, Weight.NONE).bytes();
  }

  boolean gives(String nodeId) {
    return giving.contains(nodeId);
  }

  int moves() {
    return moves;
  }

  /** The number of shards that have statistics. */
  int measured() {
    return measured;
  }
}

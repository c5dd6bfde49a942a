package io.silkkv.ops.admin;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.RedactedMap;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.ShardLeader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Merges what nodes say of their cluster: the newest map, and each group's leader of the highest
 * term. Confined to one thread.
 */
final class MapSurvey {
  private ShardMap newest;
  private final Map<Long, ShardLeader> leaders = new HashMap<>();

  /** What leaders said of themselves. */
  private final Set<ShardLeader> confirmed = new HashSet<>();

  private final Set<String> answered = new HashSet<>();

  private final boolean firstKnowsLeader;

  MapSurvey(GetShardMapResponse first) {
    firstKnowsLeader = first.getLeadersCount() > 0;
    newest = RedactedMap.shown(first);
    add(first);
  }

  void add(GetShardMapResponse answer) {
    ShardMap map = RedactedMap.shown(answer);
    answered.add(answer.getNodeId());
    if (map.version() > newest.version()) {
      newest = map;
    }
    for (ShardLeader leader : answer.getLeadersList()) {
      if (leader.getNodeId().isEmpty()) {
        continue;
      }
      leaders.merge(leader.getGroup(), leader, (a, b) -> a.getTerm() >= b.getTerm() ? a : b);
      if (leader.getNodeId().equals(answer.getNodeId())) {
        confirmed.add(leader);
      }
    }
  }

  ShardMap newest() {
    return newest;
  }

  /** Whether the leaders of all shards have answered. That of the meta shard writes the map. */
  boolean complete() {
    return newest.all().stream()
        .allMatch(shard -> confirmed.contains(leaders.get(shard.groupNumber())));
  }

  /** Whether a leader may be missing only because the first node does not reach it. */
  boolean firstSeemsCutOff() {
    int silent = silent().size();
    return !complete() && silent > 0 && (!firstKnowsLeader || 2 * silent >= newest.nodes().size());
  }

  /** The nodes that have not answered so far. */
  List<NodeInfo> silent() {
    return newest.nodes().stream().filter(node -> !answered.contains(node.nodeId())).toList();
  }

  ClusterMap result() {
    Map<Long, String> nodes = new HashMap<>();
    for (Shard shard : newest.all()) {
      ShardLeader leader = leaders.get(shard.groupNumber());
      if (leader != null && newest.findNode(leader.getNodeId()) != null) {
        nodes.put(shard.shardId(), leader.getNodeId());
      }
    }
    return new ClusterMap(
        newest, nodes, silent().stream().map(NodeInfo::nodeId).collect(Collectors.toSet()));
  }
}

package io.silkkv.client;

import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ShardLeader;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Caches which node leads each group. Confined to the I/O thread. */
final class LeaderCache {
  /** By group number. */
  private final Map<Long, Leader> leaders = new HashMap<>();

  /**
   * Leaders by shard id, until the map or a group's leader changes. A shard that is being handed
   * over has another leader than the rest of its group.
   */
  private final Map<Long, String> shardLeaders = new HashMap<>();

  /**
   * A report with a lower term is older and does not replace it.
   *
   * @param nodeId null once the node has gone away; then any report replaces it
   */
  private record Leader(@Nullable String nodeId, long term) {}

  /** The node that is believed to lead; null when none is. */
  @Nullable String of(Shard shard) {
    String detour = shardLeaders.isEmpty() ? null : shardLeaders.get(shard.shardId());
    Leader leader = leaders.get(shard.groupNumber());
    return detour != null || leader == null ? detour : leader.nodeId();
  }

  /** A node has sent this with its map. */
  void reported(ShardLeader report) {
    // At a node that names no groups, each shard is alone in the group with its number.
    long group = report.getGroup() == 0 ? report.getShardId() : report.getGroup();
    Leader believed = leaders.get(group);
    if (!report.getNodeId().isEmpty()
        && (believed == null || believed.nodeId() == null || report.getTerm() >= believed.term())) {
      leaders.put(group, new Leader(report.getNodeId(), report.getTerm()));
      if (believed != null && report.getTerm() > believed.term()) {
        shardLeaders.clear();
      }
    }
  }

  /** An error has named the leader of the shard's whole group, without a term. */
  void groupLedBy(Shard shard, String nodeId) {
    shardLeaders.remove(shard.shardId());
    Leader believed = leaders.get(shard.groupNumber());
    leaders.put(shard.groupNumber(), new Leader(nodeId, believed == null ? 0 : believed.term()));
  }

  /** A reply has named the leader of this shard alone. */
  void shardLedBy(Shard shard, String nodeId) {
    shardLeaders.put(shard.shardId(), nodeId);
  }

  void forget(String nodeId) {
    leaders.replaceAll((group, leader) ->
        nodeId.equals(leader.nodeId()) ? new Leader(null, leader.term()) : leader);
    shardLeaders.values().removeIf(nodeId::equals);
  }

  /** A shard that was split off into a new group begins with its parent's leader. */
  void inherit(ShardMap old, ShardMap healed) {
    for (Shard shard : healed.shards()) {
      Leader parent = leaders.get(old.find(shard.start()).groupNumber());
      if (old.byId(shard.shardId()) == null && parent != null) {
        leaders.putIfAbsent(shard.groupNumber(), new Leader(parent.nodeId(), 0));
      }
    }
  }

  void mapChanged(ShardMap next) {
    shardLeaders.clear();
    Set<Long> groups = next.shards().stream().map(Shard::groupNumber).collect(Collectors.toSet());
    leaders.keySet().retainAll(groups);
  }
}

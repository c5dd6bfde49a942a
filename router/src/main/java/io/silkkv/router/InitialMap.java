package io.silkkv.router;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Lays out the map of a new cluster; see {@link ShardMap#initial}. */
final class InitialMap {
  private InitialMap() {}

  static ShardMap of(
      UUID clusterId, List<NodeInfo> nodes, List<ByteString> splitPoints, int groups) {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("a cluster needs at least one node");
    }
    SplitPoints.check(splitPoints);
    List<Shard> shards = new ArrayList<>();
    int count = splitPoints.size() + 1;
    boolean shared = groups < count;
    for (int group = 0; group < groups; group++) {
      // Few groups start far apart, so that they reach all nodes.
      List<ReplicaRef> replicas =
          placed(nodes, shared && groups < nodes.size() ? group * nodes.size() / groups : group);
      UUID groupId = ShardMap.groupId(clusterId, ShardMap.META_SHARD_ID + 1 + shards.size());
      for (int i = shards.size(); i < (group + 1L) * count / groups; i++) {
        ByteString start = i == 0 ? ByteString.EMPTY : splitPoints.get(i - 1);
        ByteString end = i == splitPoints.size() ? null : splitPoints.get(i);
        shards.add(
            new Shard(
                ShardMap.META_SHARD_ID + 1 + i, start, end, ShardEpoch.FIRST, replicas, groupId));
      }
    }
    UUID metaGroup = ShardMap.groupId(clusterId, ShardMap.META_SHARD_ID);
    Shard meta =
        new Shard(
            ShardMap.META_SHARD_ID,
            ByteString.EMPTY,
            null,
            ShardEpoch.FIRST,
            placed(nodes, 0),
            metaGroup);
    return new ShardMap(1, clusterId, ShardIndex.of(meta, shards), Members.initial(nodes));
  }

  private static List<ReplicaRef> placed(List<NodeInfo> nodes, int first) {
    List<ReplicaRef> replicas = new ArrayList<>();
    for (int i = 0; i < Math.min(ShardMap.REPLICAS, nodes.size()); i++) {
      String nodeId = nodes.get((first + i) % nodes.size()).nodeId();
      replicas.add(new ReplicaRef(nodeId, nodeId));
    }
    return replicas;
  }
}

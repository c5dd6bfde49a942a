package io.silkkv.node.observe.diagnosis;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The nodes of a cluster, as of now.
 *
 * @param groups the nodes of the voters, for the groups that serve clients
 * @param addresses by node
 */
public record ClusterMembers(
    List<String> nodes, List<List<String>> groups, Map<String, String> addresses) {
  public static ClusterMembers of(ShardMap map) {
    return new ClusterMembers(
        map.nodes().stream().map(NodeInfo::nodeId).toList(),
        map.shards().stream()
            .map(shard ->
                shard.replicas().stream()
                    .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
                    .map(ReplicaRef::nodeId)
                    .sorted()
                    .toList())
            .distinct()
            .toList(),
        map.nodes().stream().collect(Collectors.toMap(NodeInfo::nodeId, NodeInfo::address)));
  }
}

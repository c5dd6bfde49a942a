package io.silkkv.node.diagnosis;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.ShardMap;
import java.util.Collection;
import java.util.List;

/**
 * The nodes of a cluster, as of now.
 *
 * @param groups the nodes of the voters, for the groups that serve clients
 */
public record Members(List<String> nodes, List<List<String>> groups) {
  public static Members of(ShardMap map) {
    return new Members(
        map.nodes().stream().map(NodeInfo::nodeId).toList(),
        map.shards().stream()
            .map(
                shard ->
                    shard.replicas().stream()
                        .filter(replica -> replica.role() != ReplicaRef.Role.LEARNER)
                        .map(ReplicaRef::nodeId)
                        .sorted()
                        .toList())
            .distinct()
            .toList());
  }

  /** The groups that have no majority without these nodes. */
  List<List<String>> lostWithout(Collection<String> missing) {
    return groups.stream()
        .filter(voters -> 2 * voters.stream().filter(missing::contains).count() >= voters.size())
        .toList();
  }
}

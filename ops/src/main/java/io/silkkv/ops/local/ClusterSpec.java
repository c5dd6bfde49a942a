package io.silkkv.ops.local;

import io.silkkv.router.Plural;
import io.silkkv.router.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * The shape of a local cluster. All but the number of groups and TLS is fixed when it is created.
 *
 * @param clusterId identity of the cluster
 * @param nodes number of node processes, 1 to 9
 * @param basePort first port; node number i (from 0) uses basePort + 10 * i and the two after it
 * @param shards data shards at creation
 * @param splitAt keys at which the shards are cut, one less than shards; empty means evenly
 * @param groups Raft groups for the data shards; 0 leaves that to the nodes
 * @param tls whether nodes require TLS and enforce access control
 */
public record ClusterSpec(
    UUID clusterId,
    int nodes,
    int basePort,
    int shards,
    List<String> splitAt,
    int groups,
    boolean tls) {
  private static final int NODES_MAX = 9;
  private static final int SHARDS_MAX = 1000;
  private static final int PORTS_PER_NODE = 10;
  private static final int PORT_MAX = 65_535;

  /**
   * @throws IllegalArgumentException naming the value and its range
   */
  public ClusterSpec {
    splitAt = List.copyOf(splitAt);
    if (nodes < 1 || nodes > NODES_MAX) {
      throw new IllegalArgumentException(
          "a local cluster has 1 to " + NODES_MAX + " nodes, not " + nodes);
    }
    if (basePort < 1024 || basePort + nodes * PORTS_PER_NODE > PORT_MAX) {
      throw new IllegalArgumentException(
          "base port "
              + basePort
              + " leaves too few ports for "
              + Plural.of(nodes, "node")
              + ": choose 1024 to "
              + (PORT_MAX - nodes * PORTS_PER_NODE));
    }
    if (shards < 1) {
      throw new IllegalArgumentException("a cluster has at least 1 shard, not " + shards);
    }
    if (shards > SHARDS_MAX) {
      throw new IllegalArgumentException(
          "a cluster starts with at most "
              + SHARDS_MAX
              + " shards, not "
              + shards
              + "; split them later");
    }
    if (groups < 0 || groups > ShardMap.MAX_GROUPS) {
      throw new IllegalArgumentException(
          "a cluster has 1 to "
              + ShardMap.MAX_GROUPS
              + " groups, not "
              + groups
              + "; 0 chooses by nodes and CPUs");
    }
    if (!splitAt.isEmpty() && splitAt.size() + 1 != shards) {
      throw new IllegalArgumentException(
          Plural.of(splitAt.size(), "split key makes", "split keys make")
              + " "
              + Plural.of(splitAt.size() + 1, "shard")
              + ", not "
              + shards
              + "; leave one of the two out or make them agree");
    }
  }

  ClusterSpec with(int newGroups, boolean newTls) {
    return new ClusterSpec(clusterId, nodes, basePort, shards, splitAt, newGroups, newTls);
  }

  /** The ids of the nodes: n1, n2, ... */
  public List<String> nodeIds() {
    List<String> ids = new ArrayList<>();
    for (int i = 1; i <= nodes; i++) {
      ids.add("n" + i);
    }
    return List.copyOf(ids);
  }

  /** host:port for clients. */
  public String address(String nodeId) {
    return loopback(nodeId, 0);
  }

  /** host:port of Raft. */
  public String raftAddress(String nodeId) {
    return loopback(nodeId, 1);
  }

  /** host:port of the HTTP endpoints. */
  public String httpAddress(String nodeId) {
    return loopback(nodeId, 2);
  }

  /** Client addresses of all nodes. */
  public List<String> endpoints() {
    return nodeIds().stream().map(this::address).toList();
  }

  /** Every port that a node listens on. */
  IntStream ports() {
    return IntStream.range(0, nodes)
        .map(node -> basePort + PORTS_PER_NODE * node)
        .flatMap(first -> IntStream.rangeClosed(first, first + 2));
  }

  private String loopback(String nodeId, int offset) {
    int index = nodeIds().indexOf(nodeId);
    if (index < 0) {
      throw new IllegalArgumentException("no node " + nodeId + "; there are " + nodeIds());
    }
    return "127.0.0.1:" + (basePort + PORTS_PER_NODE * index + offset);
  }
}

package io.silkkv.router;

import io.silkkv.v1.Node;

/**
 * How to reach a node. The addresses are {@code host:port}.
 *
 * @param nodeId unique in the cluster
 * @param address Kv and Admin, for clients and for nodes that forward
 * @param raftAddress Raft
 * @param httpAddress health, metrics and status
 * @param peerId Raft peer id that belongs to what is on its disk now
 * @param draining whether its leaderships and replicas are to be moved away
 * @param zone names the nodes that may fail together; empty for none
 */
public record NodeInfo(
    String nodeId,
    String address,
    String raftAddress,
    String httpAddress,
    String peerId,
    boolean draining,
    String zone) {
  /** A node without a zone. */
  public NodeInfo(
      String nodeId,
      String address,
      String raftAddress,
      String httpAddress,
      String peerId,
      boolean draining) {
    this(nodeId, address, raftAddress, httpAddress, peerId, draining, "");
  }

  /** A founder, whose peer id is its node id. */
  public NodeInfo(String nodeId, String address, String raftAddress, String httpAddress) {
    this(nodeId, address, raftAddress, httpAddress, nodeId, false);
  }

  /** Checks that the node can be named and reached. */
  public NodeInfo {
    if (nodeId.isEmpty()) {
      throw new IllegalArgumentException("a node needs an id (its address is '" + address + "')");
    }
    if (address.isEmpty()) {
      throw new IllegalArgumentException("node " + nodeId + " needs an address (host:port)");
    }
    if (peerId.isEmpty()) {
      throw new IllegalArgumentException("node " + nodeId + " needs a Raft peer id");
    }
  }

  /** Whether all three addresses are those of another. */
  public boolean isAt(NodeInfo other) {
    return address.equals(other.address)
        && raftAddress.equals(other.raftAddress)
        && httpAddress.equals(other.httpAddress);
  }

  NodeInfo withZone(String other) {
    return new NodeInfo(nodeId, address, raftAddress, httpAddress, peerId, draining, other);
  }

  /** Converts it to protobuf. */
  public Node toProto() {
    return Node.newBuilder()
        .setNodeId(nodeId)
        .setAddress(address)
        .setRaftAddress(raftAddress)
        .setHttpAddress(httpAddress)
        .setPeerId(peerId)
        .setDraining(draining)
        .setZone(zone)
        .build();
  }

  /** Converts it from protobuf. */
  public static NodeInfo fromProto(Node node) {
    return new NodeInfo(
        node.getNodeId(),
        node.getAddress(),
        node.getRaftAddress(),
        node.getHttpAddress(),
        node.getPeerId(),
        node.getDraining(),
        node.getZone());
  }
}

package io.silkkv.router;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of a shard map that lists the nodes, and the cluster-wide state that they share. */
record Members(
    List<NodeInfo> nodes,
    int featureLevel,
    List<String> forgottenPeers,
    int recoveries,
    int regrowTo,
    Policy policy,
    @Nullable UUID incarnationId) {

  Members {
    nodes = List.copyOf(nodes);
    forgottenPeers = List.copyOf(forgottenPeers);
  }

  /** The members of a new cluster. */
  static Members initial(List<NodeInfo> nodes) {
    return new Members(nodes, FeatureLevel.CURRENT, List.of(), 0, 0, Policy.DEFAULT, null);
  }

  Members foundedAs(UUID id) {
    return new Members(nodes, featureLevel, forgottenPeers, recoveries, regrowTo, policy, id);
  }

  Members withNodes(List<NodeInfo> others) {
    return new Members(
        others, featureLevel, forgottenPeers, recoveries, regrowTo, policy, incarnationId);
  }

  Members withFeatureLevel(int level) {
    return new Members(nodes, level, forgottenPeers, recoveries, regrowTo, policy, incarnationId);
  }

  Members withPolicy(Policy other) {
    return new Members(
        nodes, featureLevel, forgottenPeers, recoveries, regrowTo, other, incarnationId);
  }

  Members regrown() {
    return new Members(nodes, featureLevel, forgottenPeers, recoveries, 0, policy, incarnationId);
  }

  Members without(NodeInfo node) {
    List<NodeInfo> others = new ArrayList<>(nodes);
    others.remove(node);
    // A founder's first disk has the node id as its peer id, and may turn up again too.
    List<String> added = Stream.of(node.nodeId(), node.peerId()).distinct().toList();
    List<String> peers = new ArrayList<>(forgottenPeers);
    peers.removeAll(added);
    peers.addAll(added);
    List<String> latest =
        peers.subList(Math.max(0, peers.size() - ShardMap.FORGOTTEN_PEERS), peers.size());
    return new Members(others, featureLevel, latest, recoveries, regrowTo, policy, incarnationId);
  }

  Map<String, NodeInfo> byId() {
    Map<String, NodeInfo> index = new HashMap<>();
    for (NodeInfo node : nodes) {
      NodeInfo twin = index.put(node.nodeId(), node);
      if (twin != null) {
        throw new IllegalArgumentException(
            "node id '"
                + node.nodeId()
                + "' is used twice: "
                + twin.address()
                + " and "
                + node.address());
      }
    }
    return index;
  }

  /** A map's message with this part only. */
  io.silkkv.v1.ShardMap.Builder toProto() {
    io.silkkv.v1.ShardMap.Builder message =
        io.silkkv.v1.ShardMap.newBuilder()
            .setFeatureLevel(featureLevel)
            .addAllForgottenPeerIds(forgottenPeers)
            .setRecoveries(recoveries)
            .setRegrowTo(regrowTo);
    nodes.forEach(node -> message.addNodes(node.toProto()));
    if (!policy.equals(Policy.DEFAULT)) {
      message.setPolicy(policy.toProto());
    }
    if (incarnationId != null) {
      message.setFoundingId(UuidBytes.of(incarnationId));
    }
    return message;
  }

  static Members fromProto(io.silkkv.v1.ShardMap message) {
    return new Members(
        message.getNodesList().stream().map(NodeInfo::fromProto).toList(),
        message.getFeatureLevel(),
        message.getForgottenPeerIdsList(),
        message.getRecoveries(),
        message.getRegrowTo(),
        message.hasPolicy() ? Policy.fromProto(message.getPolicy()) : Policy.DEFAULT,
        message.getFoundingId().isEmpty()
            ? null
            : UuidBytes.parse("founding id", message.getFoundingId()));
  }
}

package io.silkkv.client;

import io.silkkv.router.HostPort;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where this client reaches each node. The shard map has the addresses at which nodes reach each
 * other, which may mean nothing here: on the other side of a published port, a tunnel or a
 * container network. So an endpoint that the application named, and that a node answered at, is
 * that node's address. A load balancer is the node that it leads to at the time; any node takes any
 * call. Nodes are told apart by peer id, because a node id passes to a successor.
 *
 * <p>Confined to the I/O thread.
 */
final class NodeAddresses {
  private final List<String> endpoints;
  private final Map<String, String> endpointByPeer = new HashMap<>();
  private final Map<String, String> peerByEndpoint = new HashMap<>();

  /** The addresses that the client had for the map's nodes at the last refresh. */
  private Set<String> used = Set.of();

  NodeAddresses(List<HostPort> endpoints) {
    this.endpoints = endpoints.stream().map(HostPort::toString).toList();
  }

  String of(NodeInfo node) {
    return endpointByPeer.getOrDefault(node.peerId(), node.address());
  }

  boolean isEndpoint(String address) {
    return endpoints.contains(address);
  }

  /**
   * The addresses that are new since the last call and that the application has not named, if the
   * client may be outside of the nodes' network: it reaches a node elsewhere than the map says.
   */
  List<String> newlyDoubtful(ShardMap map) {
    Set<String> before = used;
    List<String> now = map.nodes().stream().map(this::of).toList();
    used = Set.copyOf(now);
    return map.nodes().stream().allMatch(node -> of(node).equals(node.address()))
        ? List.of()
        : now.stream().filter(each -> !before.contains(each) && !isEndpoint(each)).toList();
  }

  /** Whether a node of the cluster once answered there. */
  boolean isKnown(String address) {
    return peerByEndpoint.containsKey(address);
  }

  /**
   * A node of the cluster answered. The first of several endpoints of one node stays its address.
   *
   * @param node as its own map has it; null when it is no member
   */
  void answered(String address, @Nullable NodeInfo node) {
    if (!endpoints.contains(address)) {
      return;
    }
    if (node == null) {
      peerByEndpoint.remove(address);
      endpointByPeer.values().remove(address);
      return;
    }
    peerByEndpoint.put(address, node.peerId());
    if (!address.equals(endpointByPeer.get(node.peerId()))) {
      endpointByPeer.values().remove(address);
      endpointByPeer.putIfAbsent(node.peerId(), address);
    }
  }

  /**
   * The endpoints of which it is not known whose they are; none when nodes listen there as said.
   */
  List<String> unknown(ShardMap map) {
    return endpoints.stream()
        .filter(endpoint ->
            map.nodes().stream().noneMatch(n -> n.peerId().equals(peerByEndpoint.get(endpoint))))
        .filter(endpoint -> map.nodes().stream().noneMatch(n -> n.address().equals(endpoint)))
        .toList();
  }
}

package io.silkkv.client;

import io.silkkv.router.HostPort;
import io.silkkv.router.MapChanges;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetShardMapResponse;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client's copy of the shard map and of its {@link LeaderCache}. The {@link MapLoader} fills
 * it, and the routing in errors patches it. Confined to the I/O thread.
 */
final class RouteCache {
  private final NodeAddresses addresses;
  private final NodeStreams streams;
  private final Consumer<ShardMap> changed;
  private final LeaderCache leaders = new LeaderCache();
  private @Nullable ShardMap map;

  /** The map as a node gave it, before errors patched it: changes apply to this one. */
  private @Nullable ShardMap fetched;

  private int rotation;

  /**
   * @param changed called with each new map
   */
  RouteCache(List<HostPort> endpoints, NodeStreams streams, Consumer<ShardMap> changed) {
    this.addresses = new NodeAddresses(endpoints);
    this.streams = streams;
    this.changed = changed;
  }

  /** The map; null before the first load. */
  @Nullable ShardMap map() {
    return map;
  }

  /** Where this client reaches a node. */
  String address(NodeInfo node) {
    return addresses.of(node);
  }

  /** Whether this is a node's own address in the map. */
  boolean isAddressOf(String nodeId, String address) {
    NodeInfo node = map == null ? null : map.findNode(nodeId);
    return node != null && node.address().equals(address);
  }

  /** Whether it reaches a node at an endpoint that the application has named. */
  boolean isAtEndpoint(NodeInfo node) {
    return addresses.isEndpoint(address(node));
  }

  /**
   * Keeps calls from addresses that may lead nowhere from here, until {@link Probes} reach them.
   * Otherwise each such address would cost a call the time limit of a connect.
   */
  void doubtNewAddresses() {
    if (map != null) {
      addresses.newlyDoubtful(map).forEach(streams::markUnreachable);
    }
  }

  /** Takes the routing in an error; false when only a refresh helps. */
  boolean patch(Shard shard, ErrorDetail failure) {
    ShardMap known = map;
    if (known == null) {
      return false;
    }
    if (failure.getCurrentShardsCount() > 0) {
      ShardMap healed = merge(known, failure);
      if (healed == null || healed.equals(known)) {
        return false;
      }
      leaders.inherit(known, healed);
      use(healed);
      return true;
    }
    String leader = failure.getLeaderNodeId();
    if (leader.isEmpty() || known.findNode(leader) == null) {
      return false;
    }
    leaders.groupLedBy(shard, leader);
    return true;
  }

  /**
   * A node has forwarded or redirected a call: the shard's next ones go to its leader.
   *
   * @return whether that is news
   */
  boolean ledBy(Shard shard, String leader) {
    if (leader.equals(leaderOf(shard))) {
      return false;
    }
    leaders.shardLedBy(shard, leader);
    return true;
  }

  /** The shard has a new leader after a fault, so the rest of its group will have the same. */
  void groupLedBy(Shard shard, String leader) {
    leaders.groupLedBy(shard, leader);
    // Until the next term, since a map from a slower node may still name the old one.
    leaders.shardLedBy(shard, leader);
  }

  /** The node that is believed to lead; null when none is. */
  @Nullable String leaderOf(Shard shard) {
    return leaders.of(shard);
  }

  /** Like {@link #leaderOf}, but null if a call has no chance there now. */
  @Nullable String reachableLeader(Shard shard) {
    String leader = leaderOf(shard);
    NodeInfo node = map == null || leader == null ? null : map.findNode(leader);
    return node != null && streams.isUsable(address(node)) ? leader : null;
  }

  /** A node went away: it leads nothing until a refresh says otherwise. */
  void suspect(String nodeId) {
    leaders.forget(nodeId);
  }

  /** Grows with each refresh, so that calls without a known leader try the replicas in turn. */
  int rotation() {
    return rotation;
  }

  void rotate() {
    rotation = (rotation + 1) & Integer.MAX_VALUE;
  }

  /** The map whose changes to ask for; null if a whole map is needed. */
  @Nullable ShardMap fetched() {
    return fetched;
  }

  void forgetFetched() {
    fetched = null;
  }

  /** The endpoints of which the client does not know whose they are. */
  List<String> unknownEndpoints() {
    return map == null ? List.of() : addresses.unknown(map);
  }

  /** One of them has answered with a whole map. */
  void identified(String address, GetShardMapResponse response) {
    addresses.answered(
        address, ShardMap.fromProto(response.getMap()).findNode(response.getNodeId()));
  }

  void learnLeaders(GetShardMapResponse response) {
    response.getLeadersList().forEach(leaders::reported);
  }

  /**
   * Takes a node's answer to a request for the map.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  void install(String address, GetShardMapResponse response) {
    ShardMap received = MapChanges.read(fetched, response);
    ShardMap known = map;
    if (received != null) {
      // Here a malformed address is refused with its map; later it would be in the way of a call.
      received.nodes().forEach(node -> HostPort.parse(node.address()));
    }
    if (received == null && known == null) {
      throw new IllegalArgumentException("the answer has no shard map");
    }
    if (received != null && (known == null || received.version() >= known.version())) {
      fetched = received;
    }
    if (received != null && (known == null || received.version() > known.version())) {
      use(received);
    }
    learnLeaders(response);
    if (received != null) {
      addresses.answered(address, received.findNode(response.getNodeId()));
    } else if (known != null && addresses.isKnown(address)) {
      addresses.answered(address, known.findNode(response.getNodeId()));
    }
    if (isAnotherNodes(address, response.getNodeId())) {
      streams.reconnect(address);
    }
  }

  /** Whether calls for a different node go to the address at which one has answered. */
  private boolean isAnotherNodes(String address, String answered) {
    return map != null
        && map.findNode(answered) != null
        && map.nodes().stream()
            .anyMatch(node -> address(node).equals(address) && !node.nodeId().equals(answered));
  }

  private void use(ShardMap next) {
    map = next;
    leaders.mapChanged(next);
    streams.mapChanged(next);
    changed.accept(next);
  }

  static @Nullable ShardMap merge(ShardMap known, ErrorDetail failure) {
    try {
      return known.withCurrent(
          failure.getCurrentShardsList().stream().map(Shard::fromProto).toList());
    } catch (IllegalArgumentException malformed) {
      // A refresh brings a whole map, or tells what is wrong with it.
      return null;
    }
  }
}

package io.silkkv.router;

import io.silkkv.v1.NodeMoves;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * New addresses of nodes that the shard map does not have yet. Changing the map needs a quorum, and
 * the quorum may need these addresses. An entry applies only while the map has its node at the old
 * addresses, so it undoes no later change. Immutable.
 *
 * @param all at most one for each node
 */
public record AddressChanges(List<Move> all) {
  public static final AddressChanges NONE = new AddressChanges(List.of());

  /** A node's old and new addresses. Its disk is the same. */
  public record Move(NodeInfo from, NodeInfo to) {
    /** False when it only confirms where the node is. */
    public boolean changesAddress() {
      return !from.isAt(to);
    }

    private boolean startsAt(NodeInfo node) {
      return node.peerId().equals(from.peerId()) && node.isAt(from);
    }
  }

  /** Copies the list. */
  public AddressChanges {
    all = List.copyOf(all);
  }

  /** The move of a Raft peer; null when it has none. */
  public @Nullable Move of(String peerId) {
    return all.stream().filter(move -> move.from().peerId().equals(peerId)).findAny().orElse(null);
  }

  /** With the moves of further nodes. */
  public AddressChanges plus(AddressChanges more) {
    return new AddressChanges(
        Stream.concat(
                all.stream(), more.all.stream().filter(move -> of(move.from().peerId()) == null))
            .toList());
  }

  /** The entries that would change a map. */
  public AddressChanges pendingIn(ShardMap map) {
    return new AddressChanges(
        all.stream()
            .filter(move -> move.changesAddress() && map.nodes().stream().anyMatch(move::startsAt))
            .toList());
  }

  /** A copy of a map with the new addresses and its old version, for routing. */
  public ShardMap shownIn(ShardMap map) {
    List<NodeInfo> nodes = map.nodes().stream().map(this::moved).toList();
    return nodes.equals(map.nodes()) ? map : map.readdressed(nodes);
  }

  /** The next version of a map. All move at once, because nodes may have swapped addresses. */
  public ShardMap recordedIn(ShardMap map) {
    ShardMap shown = shownIn(map);
    return shown.equals(map) ? map : new MapEditor(shown).finish();
  }

  private NodeInfo moved(NodeInfo node) {
    Move move = of(node.peerId());
    if (move == null || !move.startsAt(node)) {
      return node;
    }
    NodeInfo to = move.to();
    return new NodeInfo(
        node.nodeId(),
        to.address(),
        to.raftAddress(),
        to.httpAddress(),
        node.peerId(),
        node.draining(),
        node.zone());
  }

  /** Converts it to protobuf. */
  public NodeMoves toProto() {
    NodeMoves.Builder message = NodeMoves.newBuilder();
    for (Move move : all) {
      message.addMoves(
          NodeMoves.Move.newBuilder().setFrom(move.from().toProto()).setTo(move.to().toProto()));
    }
    return message.build();
  }

  /** Converts it from protobuf. */
  public static AddressChanges fromProto(NodeMoves message) {
    return new AddressChanges(
        message.getMovesList().stream()
            .map(move ->
                new Move(NodeInfo.fromProto(move.getFrom()), NodeInfo.fromProto(move.getTo())))
            .toList());
  }
}

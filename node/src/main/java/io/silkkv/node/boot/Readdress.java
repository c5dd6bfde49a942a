package io.silkkv.node.boot;

import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.NodeIdentity;
import io.silkkv.router.AddressChanges;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells a stopped node that the nodes are where its configuration says. Not thread-safe. */
public final class Readdress {
  private Readdress() {}

  /**
   * Stores the differences between {@code cluster.nodes} and the node's shard map.
   *
   * @param confirm sees them first, and throws to leave all as it is
   * @throws IllegalArgumentException when the cluster could not follow
   * @throws DataDirectoryException when the directory is in use, or no data directory
   */
  public static void run(NodeConfig given, Consumer<AddressChanges> confirm) throws IOException {
    try (DataDirectory directory =
        DataDirectory.openStopped(new LocalMount(), given.get(Setting.NODE_DATA_DIR))) {
      NodeIdentity self = directory.identity();
      NodeConfig config = given.completed(self.clusterId(), self.nodeId(), List.of());
      if (!self.sameNode(config.get(Setting.CLUSTER_ID), config.self().id())) {
        throw new IllegalArgumentException(
            directory.root()
                + " belongs to "
                + self
                + "; a node keeps its node.id and cluster.id when it moves");
      }
      ShardMap map = directory.shardMap();
      AddressChanges moves = differences(config, map);
      if (map != null) {
        check(map, moves);
      }
      NodeInfo here = NodeOptions.info(config.self(), self.peerId());
      confirm.accept(moves);
      // Also where the map is lost, or the cluster has a wrong address of this node.
      directory.writeMoves(
          moves.plus(new AddressChanges(List.of(new AddressChanges.Move(here, here)))));
    }
  }

  private static AddressChanges differences(NodeConfig config, @Nullable ShardMap map) {
    List<AddressChanges.Move> moves = new ArrayList<>();
    for (NodeConfig.Member member : config.get(Setting.CLUSTER_NODES)) {
      NodeInfo known = map == null ? null : map.findNode(member.id());
      if (known != null) {
        moves.add(new AddressChanges.Move(known, NodeOptions.info(member, known.peerId())));
      }
    }
    return new AddressChanges(moves.stream().filter(AddressChanges.Move::changesAddress).toList());
  }

  private static void check(ShardMap map, AddressChanges moves) {

    ShardMap moved = moves.shownIn(map);
    moves.all().forEach(move -> Membership.checkAddresses(moved, move.to()));
  }
}

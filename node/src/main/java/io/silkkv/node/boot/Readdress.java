package io.silkkv.node.boot;

import io.silkkv.node.config.NodeConfig;
import io.silkkv.node.config.Setting;
import io.silkkv.node.runtime.LocalMount;
import io.silkkv.node.storage.DataDirectory;
import io.silkkv.node.storage.Identity;
import io.silkkv.router.Membership;
import io.silkkv.router.Moves;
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
  public static void run(NodeConfig given, Consumer<Moves> confirm) throws IOException {
    try (DataDirectory directory =
        DataDirectory.openStopped(new LocalMount(), given.get(Setting.NODE_DATA_DIR))) {
      Identity self = directory.identity();
      NodeConfig config = given.completed(self.clusterId(), self.nodeId(), List.of());
      if (!self.sameNode(config.get(Setting.CLUSTER_ID), config.self().id())) {
        throw new IllegalArgumentException(
            directory.root()
                + " belongs to "
                + self
                + "; a node keeps its node.id and cluster.id when it moves");
      }
      ShardMap map = directory.shardMap();
      Moves moves = differences(config, map);
      if (map != null) {
        check(map, moves);
      }
      NodeInfo here = Options.info(config.self(), self.peerId());
      confirm.accept(moves);
      // Also where the map is lost, or the cluster has a wrong address of this node.
      directory.writeMoves(moves.plus(new Moves(List.of(new Moves.Move(here, here)))));
    }
  }

  private static Moves differences(NodeConfig config, @Nullable ShardMap map) {
    List<Moves.Move> moves = new ArrayList<>();
    for (NodeConfig.Member member : config.get(Setting.CLUSTER_NODES)) {
      NodeInfo known = map == null ? null : map.findNode(member.id());
      if (known != null) {
        moves.add(new Moves.Move(known, Options.info(member, known.peerId())));
      }
    }
    return new Moves(moves.stream().filter(Moves.Move::changesAddress).toList());
  }

  private static void check(ShardMap map, Moves moves) {

    ShardMap moved = moves.shownIn(map);
    moves.all().forEach(move -> Membership.checkAddresses(moved, move.to()));
  }
}

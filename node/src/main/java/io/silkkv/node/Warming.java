package io.silkkv.node;

import io.silkkv.node.boot.warmup.Quorums;
import io.silkkv.node.boot.warmup.WarmUp;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.peer.NodeChannels;
import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.net.transport.GrpcThreads;
import io.silkkv.node.platform.config.NodeAddress;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.function.LongSupplier;

/** Runs the {@link WarmUp} of a starting node, and tells it when the cluster needs that node. */
final class Warming {
  private Warming() {}

  static void run(
      NodeConfig config, ShardMapHolder maps, NodeTls tls, int limitMillis, LongSupplier nanoTime)
      throws IOException {
    WarmUp warmUp = new WarmUp(config.get(Setting.NODE_DATA_DIR), nanoTime);
    warmUp.clear();
    // A start that is bound to fail says so at once.
    if (limitMillis == 0 || isTaken(config.listen().address()) || isTaken(config.listen().raft())) {
      return;
    }
    // A node without a stored map has never served, so it ends no outage.
    boolean urgent = maps.confirmed() && !config.get(Setting.NODE_WARM_UP_AFTER_OUTAGE);
    // Channels of its own: those that have failed for a while would be slow to connect again.
    try (GrpcThreads threads = new GrpcThreads(1);
        NodeChannels channels = new NodeChannels(maps, threads, tls, nanoTime)) {
      warmUp.run(
          limitMillis,
          new Quorums(config.self().id(), maps.map(), urgent, new PeerClient(channels), nanoTime),
          (starter, faults) -> {
            KvNode node = KvNode.start(starter, faults, nanoTime);
            return new WarmUp.Started(node.ready(), node::map, node.replicas(), node::close);
          });
    }
  }

  private static boolean isTaken(NodeAddress address) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(address.toSocketAddress());
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}

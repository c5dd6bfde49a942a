package io.silkkv.node;

import io.silkkv.node.admin.EventLog;
import io.silkkv.node.config.ClusterSettings;
import io.silkkv.node.config.NodeConfig;
import io.silkkv.node.config.Setting;
import io.silkkv.node.placement.Journal;
import io.silkkv.node.placement.Placer;
import io.silkkv.node.rpc.NodeChannels;
import io.silkkv.node.rpc.PlacementPeers;
import io.silkkv.node.rpc.PlacementService;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Makes the parts of automatic placement from a node's configuration. */
final class Placing {
  /** How long leaders must have stayed where they are before one is moved for balance. */
  private static final Duration LEADERS_CALM = Duration.ofSeconds(10);

  private Placing() {}

  static Placer placer(
      NodeConfig config, NodeChannels channels, EventLog events, LongSupplier nanoTime) {
    return new Placer(
        new PlacementPeers(channels),
        new Journal(events::add, InstantSource.system()),
        LEADERS_CALM,
        config.get(Setting.CLUSTER_GROUPS),
        nanoTime);
  }

  static PlacementService.Self self(NodeConfig config) {
    return new PlacementService.Self(
        config.self().id(), config.get(Setting.NODE_ZONE), ClusterSettings.givenIn(config));
  }
}

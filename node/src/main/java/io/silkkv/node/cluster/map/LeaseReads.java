package io.silkkv.node.cluster.map;

import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.ShardMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether the cluster has chosen lease reads, by this node's map. Nodes may disagree for a while,
 * which is safe: a lease rests only on the promises that its leader has got. Thread-safe.
 */
public final class LeaseReads implements BooleanSupplier {
  private record Choice(long mapVersion, boolean on) {}

  private final Supplier<ShardMap> maps;

  /** Of the map that was seen last: parsing the setting for each read would cost too much. */
  private volatile @Nullable Choice choice;

  public LeaseReads(Supplier<ShardMap> maps) {
    this.maps = maps;
  }

  @Override
  public boolean getAsBoolean() {
    ShardMap map = maps.get();
    Choice known = choice;
    if (known == null || known.mapVersion() != map.version()) {
      ClusterSettings settings = new ClusterSettings(map.policy().settings());
      known = new Choice(map.version(), settings.get(Setting.CLUSTER_LEASE_READS));
      choice = known;
    }
    return known.on();
  }
}

package io.silkkv.ops.it;

import io.silkkv.ops.local.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A node of a {@link TestCluster} that has this directory keeps every other table in it. */
final class SecondVolume {
  private SecondVolume() {}

  static Path of(Path clusterRoot, String node) {
    return clusterRoot.resolve(node).resolve("volume");
  }

  /** What tells the node so; empty when it has none. */
  static Map<String, String> environment(LocalCluster cluster, String node) {
    Path volume = of(cluster.directory().root(), node);
    return Files.exists(volume)
        ? Map.of(
            "SILKKV_NODE_DATA_DIRS",
            volume.toString(),
            "SILKKV_NODE_TABLE_PLACEMENT",
            "round-robin")
        : Map.of();
  }
}

package io.silkkv.router;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The inputs of automatic placement that must be the same on all nodes. The map stores them.
 *
 * @param replicas copies of each shard, from 1 to {@link #MAX_REPLICAS}
 * @param keepTogether which keys automatic splits try to keep in one shard
 * @param paused whether an operator has stopped automatic placement
 * @param settings the cluster's settings by key, for nodes that were not given them
 */
public record Policy(
    int replicas, KeepTogether keepTogether, boolean paused, Map<String, String> settings) {
  /** The highest replication factor. */
  public static final int MAX_REPLICAS = 7;

  /** The policy of a cluster without settings. */
  public static final Policy DEFAULT =
      new Policy(ShardMap.REPLICAS, KeepTogether.UNSET, false, Map.of());

  /** Checks the replication factor, and copies and sorts the settings. */
  public Policy {
    if (replicas < 1 || replicas > MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "the replication factor must be from 1 to " + MAX_REPLICAS + " but is " + replicas);
    }
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  /** With another replication factor. */
  public Policy withReplicas(int factor) {
    return new Policy(factor, keepTogether, paused, settings);
  }

  /** With another rule. */
  public Policy withKeepTogether(KeepTogether rule) {
    return new Policy(replicas, rule, paused, settings);
  }

  /** Paused or resumed. */
  public Policy withPaused(boolean pause) {
    return new Policy(replicas, keepTogether, pause, settings);
  }

  /** With other settings. */
  public Policy withSettings(Map<String, String> others) {
    return new Policy(replicas, keepTogether, paused, others);
  }

  /** Converts it to protobuf. */
  public io.silkkv.v1.PlacementPolicy toProto() {
    return io.silkkv.v1.PlacementPolicy.newBuilder()
        .setReplicas(replicas)
        .setKeepTogether(keepTogether.toString())
        .setPaused(paused)
        .putAllSettings(settings)
        .build();
  }

  static Policy fromProto(io.silkkv.v1.PlacementPolicy message) {
    return new Policy(
        message.getReplicas(),
        KeepTogether.parse(message.getKeepTogether()),
        message.getPaused(),
        message.getSettingsMap());
  }
}

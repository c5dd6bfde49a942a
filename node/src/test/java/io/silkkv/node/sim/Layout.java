package io.silkkv.node.sim;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.node.platform.config.Configs;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.raftsm.sim.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The configuration of a simulated cluster.
 *
 * @param nodes the founders, and then those that join
 * @param groups 0 to begin like the first release, with one for each shard. Nodes that start later
 *     gather the shards in one group
 * @param settings of all nodes
 */
record Layout(
    List<String> nodes,
    int founders,
    List<String> splits,
    int groups,
    EngineOptions engine,
    Map<Setting<?>, Object> settings) {
  /** Values from this size on go to blob files. */
  static final int BLOB_BYTES = 256;

  /** All nodes found the cluster, and no planner changes it. */
  static Layout manual(int nodes, List<String> splits, int groups, EngineOptions engine) {
    return new Layout(names(nodes), nodes, splits, groups, engine, Map.of())
        .with(Setting.PLACEMENT_AUTOMATIC, false)
        .with(Setting.RAFT_UNFLUSHED_LOG_BYTES, "1MiB")
        .with(Setting.RAFT_KEEP_LOG_ENTRIES, 16);
  }

  /**
   * Memtables and logs are tiny, so that a minute has flushes, compactions, purges and checkpoints.
   */
  static Layout of(World world, int nodes, OptionalInt wantedGroups) {
    RandomGenerator random = world.random();
    int founders = random.nextInt(3, nodes + 1);
    List<String> splits = List.of("g", "m", "t").subList(0, random.nextInt(1, 4));
    EngineOptions engine =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.MEMTABLE_BYTES, world.any(List.of(4 << 10, 1 << 20)))
            .set(EngineOption.TARGET_FILE_BYTES, 8 << 10)
            .set(EngineOption.LEVEL_BASE_BYTES, 16 << 10)
            .set(EngineOption.BLOB_MIN_BYTES, BLOB_BYTES)
            .set(EngineOption.SCRUB_PERIOD_SECONDS, 60)
            .build();
    int groups = wantedGroups.orElse(random.nextInt(4));
    return new Layout(names(nodes), founders, splits, groups, engine, Map.of())
        .with(Setting.PLACEMENT_AUTOMATIC, random.nextInt(4) > 0)
        .with(Setting.PLACEMENT_DEAD_AFTER_MILLIS, "20s")
        .with(Setting.PLACEMENT_WINDOW_MILLIS, "10s")
        .with(Setting.PLACEMENT_REST_MILLIS, "2m")
        .with(Setting.PLACEMENT_MERGE_AFTER_MILLIS, "2m")
        .with(Setting.RAFT_UNFLUSHED_LOG_BYTES, world.any(List.of("4KiB", "32KiB")))
        .with(Setting.RAFT_KEEP_LOG_ENTRIES, world.any(List.of(1, 16, 128)));
  }

  private static List<String> names(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> "n" + i).toList();
  }

  Layout with(Setting<?> setting, Object value) {
    Map<Setting<?>, Object> more = new HashMap<>(settings);
    more.put(setting, value.toString());
    return new Layout(nodes, founders, splits, groups, engine, more);
  }

  Layout with(EngineOption<?> option, String value) {
    EngineOptions changed = engine.with(Map.of(option.key(), value));
    return new Layout(nodes, founders, splits, groups, changed, settings);
  }

  Layout splitAlsoAt(List<String> later) {
    List<String> all = Stream.concat(splits.stream(), later.stream()).toList();
    return new Layout(nodes, founders, all, groups, engine, settings);
  }

  boolean isFounder(String name) {
    return nodes.indexOf(name) < founders;
  }

  /**
   * The configuration of one start of a node.
   *
   * @param joins whether an empty disk is that of a new peer
   * @param founded whether the cluster has its first map
   */
  NodeConfig config(String name, boolean joins, boolean founded) {
    return config(name, joins, founded, listOf(name));
  }

  /** The founders, and the node itself. */
  List<String> listOf(String name) {
    return nodes.stream().filter(node -> isFounder(node) || node.equals(name)).toList();
  }

  /** A copy with its own {@code cluster.nodes}. */
  NodeConfig config(String name, boolean joins, boolean founded, List<String> listed) {
    int wantedGroups = groups == 0 && !founded ? splits.size() + 1 : Math.max(1, groups);
    Map<Setting<?>, Object> given = new HashMap<>();
    given.put(Setting.CLUSTER_ID, new UUID(1, 2).toString());
    given.put(Setting.CLUSTER_NODES, listed.stream().map(Layout::member).toList());
    given.put(joins ? Setting.CLUSTER_JOIN : Setting.CLUSTER_BOOTSTRAP, "true");
    given.put(Setting.CLUSTER_SPLIT_AT, splits);
    given.put(Setting.CLUSTER_GROUPS, Integer.toString(wantedGroups));
    given.put(Setting.NODE_ID, name);
    given.put(Setting.NODE_DATA_DIR, SimulatedMount.DATA.toString());
    // Measuring a disk takes real time, and the slow log and the recording tell of real GC pauses.
    given.put(Setting.IO_DEVICE_RATE, "100MB/s");
    given.put(Setting.REQUESTS_SLOW_MILLIS, "0");
    given.put(Setting.DIAGNOSTICS_BYTES, "0");
    given.put(Setting.ENGINE_BLOCK_CACHE_BYTES, "1MiB");
    given.put(
        Setting.ENGINE_OPTIONS,
        EngineOption.CATALOG.all().stream()
            .map(option -> option.key() + "=" + engine.text(option))
            .toList());
    given.putAll(settings);
    return Configs.of(given);
  }

  private static Map<String, String> member(String name) {
    return Map.of(
        "id",
        name,
        "address",
        name + ":1",
        "raft-address",
        name + ":2",
        "http-address",
        name + ":3");
  }
}

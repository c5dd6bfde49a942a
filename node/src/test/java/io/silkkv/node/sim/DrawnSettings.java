package io.silkkv.node.sim;

import io.silkkv.engine.setting.EngineOption;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.raftsm.sim.World;
import java.util.List;
import java.util.Optional;

/**
 * Gives a run unusual settings, so that each of them meets all features and faults. No promise of
 * the product depends on any of them. The trace names those that were drawn.
 */
final class DrawnSettings {
  /** One setting in this many leaves its default. */
  private static final int ODDS = 4;

  private final World world;
  private Layout layout;

  private DrawnSettings(World world, Layout layout) {
    this.world = world;
    this.layout = layout;
  }

  static Layout over(Layout layout, World world) {
    DrawnSettings drawn = new DrawnSettings(world, layout);
    drawn.node();
    drawn.engine();
    boolean enforced = drawn.layout.settings().containsKey(Setting.ACCESS_ENFORCE);
    return enforced ? drawn.layout.with(Setting.TLS_MODE, "require") : drawn.layout;
  }

  private void node() {
    draw(Setting.NODE_LOG_DIR, SimulatedMount.LOGS.toString());
    draw(Setting.NODE_DATA_DIRS, SimulatedMount.TABLES.toString());
    draw(Setting.NODE_TABLE_PLACEMENT, "round-robin", "hash");
    draw(Setting.NODE_SHUTDOWN_MILLIS, "1", "300");
    draw(Setting.NODE_SLOW_MILLIS, "0");
    draw(Setting.ACCESS_ENFORCE, "true");
    draw(Setting.CLUSTER_LEASE_READS, "true");
    draw(Setting.ENGINE_BLOCK_CACHE_BYTES, "1", "64KiB");
    draw(Setting.RAFT_PIPELINE_ENTRIES, "1", "16");
    draw(Setting.RAFT_LARGE_ENTRIES, "4");
    draw(Setting.RAFT_RETURN_WAIT_MICROS, "1");
    draw(Setting.RAFT_TRANSFER_RATE, "64KiB/s");
    draw(Setting.REQUESTS_SEPARATION, "false");
    draw(Setting.REQUESTS_LONG_BYTES, "1", "256");
    draw(Setting.REQUESTS_DISK_READ_WORKERS, "1");
    draw(Setting.REQUESTS_QUEUE_REQUESTS, "1");
    draw(Setting.REQUESTS_SCAN_BYTES, "1", "512");
    draw(Setting.WATCH_HISTORY_MILLIS, "30s");
  }

  private void engine() {
    draw(EngineOption.MAX_WAITING_MEMTABLES, "1");
    draw(EngineOption.BLOCK_BYTES, "64", "64KiB");
    draw(EngineOption.RESTART_INTERVAL, "1");
    draw(EngineOption.BLOOM_BITS_PER_KEY, "0", "1");
    draw(EngineOption.PREFIXES, "length:1");
    draw(EngineOption.COMPRESSION, "none,none,none", "zstd,zstd,lz4");
    draw(EngineOption.DICTIONARY_BYTES, "1KiB");
    draw(EngineOption.L0_COMPACTION_TRIGGER, "1", "12");
    draw(EngineOption.L0_OVERLAP_PERCENT, "40");
    draw(EngineOption.MAX_APPENDED_RUNS, "2");
    draw(EngineOption.LEVEL_MULTIPLIER, "2");
    draw(EngineOption.MAX_JOB_BYTES, "1KiB");
    draw(EngineOption.TOMBSTONE_PERCENT, "1");
    draw(EngineOption.FILE_TTL_SECONDS, "20");
    draw(EngineOption.FLUSH_AGE_SECONDS, "5");
    draw(EngineOption.MANIFEST_ROLL_BYTES, "1KiB");
    draw(EngineOption.BLOB_MIN_BYTES, "0", "1");
  }

  private void draw(Setting<?> setting, String... values) {
    choose(setting.toString(), values).ifPresent(value -> layout = layout.with(setting, value));
  }

  private void draw(EngineOption<?> option, String... values) {
    choose(option.key(), values).ifPresent(value -> layout = layout.with(option, value));
  }

  private Optional<String> choose(String name, String... values) {
    if (world.random().nextInt(ODDS) > 0) {
      return Optional.empty();
    }
    String value = world.any(List.of(values));
    world.note("setting: " + name + "=" + value);
    return Optional.of(value);
  }
}

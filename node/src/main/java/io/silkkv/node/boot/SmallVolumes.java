package io.silkkv.node.boot;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.raftsm.options.ReplicaOptions;
import java.nio.file.Path;
import java.util.function.ToLongFunction;

/**
 * Lowers default sizes on small volumes. A full volume gets free space again only if a compaction
 * fits into its reserve, which is a twentieth of it. Sizes that an operator has chosen stay.
 */
public final class SmallVolumes {
  private static final int TABLES_PER_VOLUME = 128;
  private static final int LOGS_PER_VOLUME = 16;
  private static final long SMALLEST_BYTES = 1 << 20;
  private static final long DEFAULT_DIAGNOSTICS_BYTES = 64 << 20;

  private final NodeConfig config;
  private final ToLongFunction<Path> totalBytes;

  /**
   * @param totalBytes of the volume of a directory; 0 when it does not tell
   */
  SmallVolumes(NodeConfig config, ToLongFunction<Path> totalBytes) {
    this.config = config;
    this.totalBytes = totalBytes;
  }

  public EngineOptions engineOptions() {
    EngineOptions given = config.engineOptions();
    long usualTable = EngineOptions.DEFAULTS.get(EngineOption.TARGET_FILE_BYTES);
    long usualBase = EngineOptions.DEFAULTS.get(EngineOption.LEVEL_BASE_BYTES);
    long table =
        config.dataDirectories().stream()
            .mapToLong(directory -> part(directory, TABLES_PER_VOLUME))
            .max()
            .orElseThrow();
    if (table >= usualTable) {
      return given;
    }
    EngineOptions.Builder fitted = given.toBuilder();
    long memtable = given.get(EngineOption.MEMTABLE_BYTES);
    if (config.isAuto(Setting.ENGINE_MEMTABLE_BYTES)
        && memtable == config.get(Setting.ENGINE_MEMTABLE_BYTES)) {
      fitted.set(EngineOption.MEMTABLE_BYTES, Math.min(table, memtable));
    }
    if (given.get(EngineOption.TARGET_FILE_BYTES) == usualTable) {
      fitted.set(EngineOption.TARGET_FILE_BYTES, table);
    }
    if (given.get(EngineOption.LEVEL_BASE_BYTES) == usualBase) {
      fitted.set(EngineOption.LEVEL_BASE_BYTES, usualBase / usualTable * table);
    }
    return fitted.build();
  }

  long unflushedLogBytes(Path logRoot) {
    long given = config.get(Setting.RAFT_UNFLUSHED_LOG_BYTES);
    return given == ReplicaOptions.DEFAULT.unflushedLogBytes()
        ? Math.min(given, part(logRoot, LOGS_PER_VOLUME))
        : given;
  }

  /** The size of the recording for {@code silkkv why}. */
  public long diagnosticsBytes() {
    long given = config.get(Setting.DIAGNOSTICS_BYTES);
    return given == DEFAULT_DIAGNOSTICS_BYTES
        ? Math.min(given, part(config.get(Setting.NODE_DATA_DIR), TABLES_PER_VOLUME))
        : given;
  }

  /** No limit for a volume that does not tell its size. */
  private long part(Path directory, int parts) {
    long total = totalBytes.applyAsLong(directory);
    return total == 0 ? Long.MAX_VALUE : Math.max(SMALLEST_BYTES, total / parts);
  }
}

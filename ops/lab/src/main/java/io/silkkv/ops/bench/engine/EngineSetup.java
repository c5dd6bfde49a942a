package io.silkkv.ops.bench.engine;

import com.google.common.collect.Maps;
import io.silkkv.engine.api.Compression;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.system.SilkVariants;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * An engine, and what it is given. All engines of a run get the same, but for the first two
 * components.
 *
 * @param system a name of SilkKV's engine or of RocksDB
 * @param options of SilkKV's engine by key, and its {@code io.policy}
 * @param fastest whether RocksDB gets what makes it fastest: its cache without locks, and indexes
 *     and filters beside the cache instead of in it
 * @param deviceBytesPerSecond the limit of the device; 0 for none
 */
record EngineSetup(
    String system,
    Map<String, String> options,
    long memtableBytes,
    long cacheBytes,
    Compression compression,
    boolean fastest,
    long deviceBytesPerSecond) {
  /** Bits of the filter of each key. */
  static final int FILTER_BITS = 10;

  /** Full memtables from which on writes wait. */
  static final int MEMTABLES = 2;

  static final String POLICY = "io.policy";

  /** Load generator, memtable buffers in flight, tables' indexes; the block cache comes on top. */
  private static final long HEAP_MIB = 768;

  private static final long DIRECT_MIB = 8448;

  IoPolicy policy() {
    return IoPolicy.parse(options.getOrDefault(POLICY, "silk"));
  }

  EngineOptions engineOptions() {
    return EngineOptions.DEFAULTS.toBuilder()
        .set(EngineOption.MEMTABLE_BYTES, memtableBytes)
        .set(EngineOption.MAX_WAITING_MEMTABLES, MEMTABLES)
        .set(EngineOption.BLOOM_BITS_PER_KEY, FILTER_BITS)
        .set(EngineOption.BLOOM_BITS_PER_KEY_LAST, FILTER_BITS)
        .set(EngineOption.DICTIONARY_BYTES, 0)
        .set(EngineOption.COMPRESSION, TierCompression.all(compression))
        .build()
        .with(Maps.filterKeys(options, key -> !POLICY.equals(key)));
  }

  /** A process for the engine. Its JVM flags are a node's, but for the sizes. */
  Worker.Launch launch(Bench bench) {
    long heap = HEAP_MIB + (cacheBytes >> 20);
    String sizes =
        "-Xms" + heap + "m -Xmx" + heap + "m -XX:MaxDirectMemorySize=" + DIRECT_MIB + "m ";
    String users = bench.console().environment().getOrDefault("SILKKV_JAVA_OPTS", "");
    return new Worker.Launch(
        "engine", Map.of("SILKKV_JAVA_OPTS", sizes + users), null, bench.progress());
  }

  /**
   * In the worker, which alone has RocksDB's classes. The directory may hold an earlier engine's
   * files.
   */
  MeasuredEngine open(Path directory, LongSupplier nanoClock) throws Exception {
    Files.createDirectories(directory);
    return SilkVariants.isSilkKv(system)
        ? new SilkEngine(directory, this, nanoClock)
        : new RocksEngine(directory, this);
  }
}

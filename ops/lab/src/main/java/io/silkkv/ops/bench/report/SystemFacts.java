package io.silkkv.ops.bench.report;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A system and the options it really ran with.
 *
 * @param options by name, sorted
 */
public record SystemFacts(String system, Map<String, String> options) {
  public SystemFacts {
    options = Collections.unmodifiableMap(new TreeMap<>(options));
  }

  /** How the manual calls a system. */
  public static String title(String system) {
    return switch (system) {
      case "silkkv", "silkkv-silk" -> "SilkKV";
      case "silkkv-none" -> "SilkKV without scheduler";
      case "silkkv-fixed" -> "SilkKV, fixed limiter";
      case "etcd-uncompacted" -> "etcd, history kept";
      case "silkkv-uncounted" -> "SilkKV, replication not counted";
      case "silkkv-tls" -> "SilkKV with TLS";
      case "silkkv-resp" -> "SilkKV's Redis gateway";
      case "rheakv" -> "RheaKV";
      case "redis" -> "redis-server";
      case "rocksdb" -> "RocksDB";
      case "rocksdb-auto" -> "RocksDB, auto-tuned";
      default -> system;
    };
  }
}

package io.silkkv.ops.bench.report;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
      case "silkkv" -> "SilkKV";
      case "silkkv-none" -> "SilkKV without scheduler";
      case "silkkv-lease" -> "SilkKV with `cluster.lease-reads`";
      case "etcd-uncompacted" -> "etcd, history kept";
      case "silkkv-tls" -> "SilkKV with TLS";
      case "silkkv-resp" -> "SilkKV's Redis gateway";
      case "rheakv" -> "RheaKV";
      case "redis" -> "redis-server";
      case "rocksdb" -> "RocksDB";
      case "rocksdb-auto" -> "RocksDB, auto-tuned";
      default -> system;
    };
  }

  /** Such as {@code etcd 3.5.16}, for a peer. Its variants have a dash in their name. */
  Stream<String> release() {
    return Pattern.compile("\\d+\\.\\d+\\.\\d+")
        .matcher(options.getOrDefault("version", ""))
        .results()
        .limit(1)
        .map(version -> title(system.replaceFirst("-.*", "")) + " " + version.group());
  }
}

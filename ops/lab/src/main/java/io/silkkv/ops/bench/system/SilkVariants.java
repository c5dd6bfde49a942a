package io.silkkv.ops.bench.system;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * SilkKV under several names, each with other settings of its nodes, so that they can be measured
 * beside each other in one run. Immutable.
 */
public final class SilkVariants {
  /** SilkKV with its default settings. */
  public static final String DEFAULTS = "silkkv";

  private static final String PREFIX = DEFAULTS + "-";

  /** Flushes and never compacts: what no scheduler can beat. For peaks only. */
  public static final String FLOOR = PREFIX + "floor";

  /** With a background client. */
  public static final String BACKGROUND = PREFIX + "background";

  /** Without SILK+'s separation of requests, nor that of large writes in the client. */
  public static final String UNSEPARATED = PREFIX + "unseparated";

  /** With reads that any replica answers. */
  public static final String ANY_REPLICA = PREFIX + "any-replica";

  /**
   * With reads that may be a second old. Beside puts they would fail the check of what they return.
   */
  public static final String STALE = PREFIX + "stale";

  /** With scans that show one state. */
  public static final String SNAPSHOT = PREFIX + "snapshot";

  /** With a client that uses an I/O thread per two CPUs, however busy they are. */
  public static final String THREADS = PREFIX + "threads";

  /** With TLS and access control. */
  public static final String TLS = PREFIX + "tls";

  /** Behind the Redis gateway. */
  public static final String RESP = PREFIX + "resp";

  /** The setting with which level 0 is never due, and never full. */
  public static final String NO_COMPACTION =
      "engine.options=l0-compaction-trigger=1000,l0-stop-writes=10000,level-base-bytes=1024GiB";

  /** Settings of all nodes by the name of the system. */
  private final Map<String, List<String>> settings;

  /** The launchers of systems that are another build. */
  private final Map<String, Path> builds;

  private SilkVariants(Map<String, List<String>> settings, Map<String, Path> builds) {
    this.settings = settings;
    this.builds = builds;
  }

  /**
   * {@code silkkv} with the defaults, {@code silkkv-unseparated} without SILK+'s separation of
   * requests, nor that of large writes in the client, {@code silkkv-any-replica} with reads that
   * any replica answers, {@code silkkv-stale} with reads that may be a second old (beside puts they
   * would fail the check of what they return), {@code silkkv-snapshot} with scans that show one
   * state, {@code silkkv-tls} as {@code up --tls} starts it, {@code silkkv-none} without a
   * scheduler, {@link #FLOOR}, {@code silkkv-weight0} whose scheduler does not count what is sent
   * to followers, {@code silkkv-uncounted} whose scheduler does not count the log either, and what
   * the user adds.
   *
   * @param texts {@code NAME:key=value} each; several of a name add up
   */
  public static SilkVariants of(List<String> texts) {
    Map<String, List<String>> all = new LinkedHashMap<>();
    all.put(DEFAULTS, List.of());
    all.put(UNSEPARATED, List.of("requests.separation=false"));
    all.put(ANY_REPLICA, List.of());
    all.put(STALE, List.of());
    all.put(SNAPSHOT, List.of());
    all.put(TLS, List.of());
    all.put(BACKGROUND, List.of());
    all.put(THREADS, List.of());
    all.put(RESP, List.of());
    all.put(PREFIX + "none", List.of("io.policy=none"));
    // Garbage in blob files would start compactions.
    all.put(FLOOR, List.of(NO_COMPACTION + ",blob-min-bytes=0"));
    all.put(PREFIX + "weight0", List.of("io.policy=silk:replication-weight=0"));
    all.put(
        PREFIX + "uncounted", List.of("io.policy=silk:replication-weight=0", "io.count-log=false"));
    for (String text : texts) {
      int colon = text.indexOf(':');
      if (colon < 1 || text.indexOf('=') < colon + 2) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "--variant is '"
                + text
                + "', but must be NAME:key=value with a setting of docs/configuration.md, e.g."
                + " deep:raft.pipeline-entries=8; --systems then takes silkkv-deep");
      }
      all.merge(
          PREFIX + text.substring(0, colon),
          List.of(text.substring(colon + 1)),
          (earlier, more) -> Stream.concat(earlier.stream(), more.stream()).toList());
    }
    return new SilkVariants(all, Map.of());
  }

  /**
   * These and other builds. A variant of the same name gives one its settings.
   *
   * @param texts {@code NAME=directory} each, of a built checkout
   */
  public SilkVariants withBuilds(List<String> texts) {
    Map<String, List<String>> all = new LinkedHashMap<>(settings);
    Map<String, Path> scripts = new HashMap<>();
    for (String text : texts) {
      int equals = text.indexOf('=');
      Path script = Path.of(text.substring(equals + 1), "ops", "bin", "silkkv").toAbsolutePath();
      if (equals < 1 || !Files.isExecutable(script)) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "--build is '"
                + text
                + "', but must be NAME=DIR with a checkout that has ops/bin/silkkv, e.g."
                + " old=../silkkv-old; --systems then takes silkkv-old");
      }
      all.putIfAbsent(PREFIX + text.substring(0, equals), List.of());
      scripts.put(PREFIX + text.substring(0, equals), script);
    }
    return new SilkVariants(all, scripts);
  }

  /** What starts the processes of a system. */
  public Launcher launcher(String system) {
    Launcher own = Launcher.ofThisProcess();
    return new Launcher(builds.getOrDefault(system, own.script()), own.javaHome());
  }

  /** The jars of a system that is another build. */
  public Optional<Path> libraries(String system) {
    return Optional.ofNullable(builds.get(system))
        .map(script -> script.resolveSibling("../target/dist/lib"));
  }

  /** Whether a system's name is one of SilkKV. */
  public static boolean isSilkKv(String system) {
    return system.equals(DEFAULTS) || system.startsWith(PREFIX);
  }

  /** Whether a system has TLS and access control. */
  static boolean isSecure(String system) {
    return system.equals(TLS);
  }

  /** All names. */
  public List<String> names() {
    return List.copyOf(settings.keySet());
  }

  /** {@code key=value} for all nodes of a system. */
  public List<String> settings(String system) {
    return List.copyOf(settings.getOrDefault(system, List.of()));
  }
}

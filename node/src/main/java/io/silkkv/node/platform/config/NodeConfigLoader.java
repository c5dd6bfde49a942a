package io.silkkv.node.platform.config;

import io.silkkv.engine.setting.Values;
import io.silkkv.engine.volume.Volumes;
import io.silkkv.router.Plural;
import io.silkkv.router.SplitPoints;
import io.silkkv.router.tls.TlsMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a {@link NodeConfig}, or says everything that is wrong. Each {@link Setting} checks its own
 * value; the rules between settings are here.
 */
public final class NodeConfigLoader {
  private final List<String> violations = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final ConfigSource source = new ConfigSource(violations, warnings);

  private NodeConfigLoader() {}

  /**
   * Reads the configuration of a node.
   *
   * @param file the YAML file; null for none
   * @param environment variables of the process; those that begin with SILKKV_ override the file
   * @param overrides {@code key=value}, strongest
   * @throws ConfigException naming every problem and its remedy
   */
  public static NodeConfig load(
      @Nullable Path file,
      Map<String, String> environment,
      List<String> overrides,
      Capacity capacity) {
    NodeConfigLoader loader = new NodeConfigLoader();
    Values values = loader.read(file, environment, overrides);
    NodeConfig config = new NodeConfig(values, loader.source.given(), capacity, loader.warnings);
    loader.check(config);
    loader.refuseViolations();
    return config;
  }

  /** Reads it with the capacity of this JVM, but the given off-heap memory. */
  public static NodeConfig load(
      Path file, Map<String, String> environment, List<String> overrides, long directBytes) {
    Capacity own = Capacity.ofThisProcess();
    return load(
        file,
        environment,
        overrides,
        new Capacity(own.heapBytes(), directBytes, own.processors(), own.openFiles()));
  }

  /**
   * Checks names and single values, for a command that prepares nodes before they read their own
   * files.
   *
   * @throws ConfigException as {@link #load}
   */
  public static void checkEach(Map<String, String> environment, List<String> overrides) {
    var _ = new NodeConfigLoader().read(null, environment, overrides);
  }

  private void refuseViolations() {
    if (!violations.isEmpty()) {
      // A misspelled variable may be why a setting is missing.
      throw new ConfigException(Stream.concat(violations.stream(), warnings.stream()).toList());
    }
  }

  private Values read(
      @Nullable Path file, Map<String, String> environment, List<String> overrides) {
    if (file != null) {
      source.readFile(file);
    }
    source.readEnvironment(environment);
    overrides.forEach(source::readOverride);
    Values values = source.parse();
    refuseViolations();
    return values;
  }

  private void check(NodeConfig config) {
    if (config.isAuto(Setting.NODE_DATA_DIR) && config.get(Setting.NODE_DATA_DIRS).isEmpty()) {
      violations.add("node.data-dir must be given, or node.data-dirs: where this node's data is");
      return;
    }
    checkSelf(config);
    checkCluster(config);
    checkTls(config);
    checkVolumes(config);
    attempt("io.policy with io.device-rate", config::ioPolicy);
    attempt("engine.options", config::engineOptions);
    checkAtLeast(config, Setting.ENGINE_MEMTABLE_BUDGET_BYTES, Setting.ENGINE_MEMTABLE_BYTES);
    checkAtLeast(config, Setting.RAFT_TRANSFER_URGENT_RATE, Setting.RAFT_TRANSFER_RATE);
    if (config.get(Setting.RAFT_ELECTION_TIMEOUT_MAX_MILLIS) * 2L
        < config.get(Setting.RAFT_ELECTION_TIMEOUT_MIN_MILLIS) * 3L) {
      violations.add(
          "raft.election-timeout-max-millis must be at least 1.5 times"
              + " raft.election-timeout-min-millis, or all followers stand for election at once");
    }
    Sizing.check(config, violations);
  }

  private void checkSelf(NodeConfig config) {
    String id = config.get(Setting.NODE_ID);
    List<String> ids =
        config.get(Setting.CLUSTER_NODES).stream().map(NodeConfig.Member::id).toList();
    if (!ids.contains(id) && config.get(Setting.NODE_ADDRESS).isEmpty()) {
      violations.add(
          id.isEmpty() || ids.isEmpty()
              ? "this node has no address; give --address HOST:PORT (node.address), or a node.id"
                  + " that cluster.nodes lists"
              : "node.id '"
                  + id
                  + "' is not one of cluster.nodes "
                  + ids
                  + "; add it there, or give node.address");
      return;
    }
    checkAddresses(config);
    checkSeeds(config);
    if (!config.get(Setting.NODE_ALLOW_NON_LOOPBACK) && !config.authenticatesAll()) {
      NodeConfig.Member listen = config.listen();
      for (NodeAddress address : List.of(listen.address(), listen.raft(), listen.http())) {
        if (!address.isLoopback()) {
          violations.add(
              address
                  + " of node "
                  + id
                  + " is not a loopback address, and anybody could connect. Require TLS with"
                  + " client certificates or access.enforce;"
                  + " or, if the network is trusted, set node.allow-non-loopback=true");
        }
      }
    }
  }

  private void checkAddresses(NodeConfig config) {
    NodeConfig.Member self = config.self();
    checkAddress(config, Setting.NODE_ADDRESS, self.address());
    checkAddress(config, Setting.NODE_RAFT_ADDRESS, self.raft());
    checkAddress(config, Setting.NODE_HTTP_ADDRESS, self.http());
    if (Stream.of(self.address(), self.raft(), self.http()).distinct().count() < 3) {
      violations.add("node.address, node.raft-address and node.http-address must all differ");
    }
  }

  private void checkAddress(
      NodeConfig config, Setting<Optional<NodeAddress>> setting, NodeAddress used) {
    NodeAddress given = config.get(setting).orElse(null);
    if (given != null && !given.equals(used)) {
      violations.add(
          setting + " is " + given + ", but cluster.nodes says " + used + "; make the two agree");
    } else if (given != null && given.isWildcard()) {
      violations.add(
          setting
              + " "
              + given
              + " is no address that others can connect to; name this machine there, and set"
              + " node.listen-host to listen everywhere");
    } else if (used.port() > 65535) {
      violations.add(setting + " would be " + used + "; give it, or a lower port in node.address");
    }
  }

  private void checkSeeds(NodeConfig config) {
    List<NodeAddress> seeds = config.get(Setting.CLUSTER_SEEDS);
    if (seeds.equals(List.of(config.self().address()))) {
      violations.add(
          "cluster.seeds (--join) names only this node, "
              + seeds.get(0)
              + "; name a running member");
    }
  }

  private void checkCluster(NodeConfig config) {
    List<String> splits = config.get(Setting.CLUSTER_SPLIT_AT);
    int shards = config.get(Setting.CLUSTER_SHARDS);
    attempt("cluster.split-at", () -> SplitPoints.parse(splits));
    if (!splits.isEmpty() && splits.size() + 1 != shards) {
      violations.add(
          "cluster.split-at has "
              + Plural.of(splits.size(), "key")
              + ", which makes "
              + Plural.of(splits.size() + 1, "shard")
              + ", but cluster.shards is "
              + shards
              + "; make the two agree");
    }
  }

  private void checkVolumes(NodeConfig config) {
    List<Path> all = config.dataDirectories();
    if (all.size() > Volumes.MAX_VOLUMES) {
      violations.add(
          "node.data-dirs makes " + all.size() + " volumes; list at most " + Volumes.MAX_VOLUMES);
    }
    Set<Path> seen = new HashSet<>();
    for (Path path : all) {
      if (!seen.add(path)) {
        violations.add("node.data-dirs has " + path + " twice; list each volume once");
      }
    }
    for (Path path : config.get(Setting.NODE_DRAIN_DIRS)) {
      if (all.indexOf(path) < 1) {
        violations.add(
            "node.drain-dirs has "
                + path
                + ", but takes only node.data-dirs other than the data directory");
      }
    }
  }

  private void checkTls(NodeConfig config) {
    TlsMode mode = config.get(Setting.TLS_MODE);
    for (var file : List.of(Setting.TLS_CERT, Setting.TLS_KEY, Setting.TLS_CA)) {
      if (mode != TlsMode.OFF && config.get(file).isEmpty()) {
        violations.add(
            file + " must be given when tls.mode is " + mode + "; silkkv certs makes the files");
      }
    }
    if (config.get(Setting.ACCESS_ENFORCE) && mode != TlsMode.REQUIRE) {
      violations.add("access.enforce needs tls.mode=require, but it is " + mode);
    }
  }

  private void checkAtLeast(NodeConfig config, Setting<Long> larger, Setting<Long> smaller) {
    if (config.get(larger) < config.get(smaller)) {
      violations.add(larger + " must be at least " + smaller);
    }
  }

  /** For values whose grammar belongs to another module. */
  private void attempt(String settings, Supplier<?> value) {
    try {
      var _ = value.get();
    } catch (IllegalArgumentException e) {
      violations.add(settings + ": " + e.getMessage());
    }
  }
}

package io.silkkv.ops.local;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The options that a user has given for a local cluster. A field that is null was not asked for: a
 * new cluster takes the default, an existing one stays as it is. A field that was asked for must
 * agree with an existing cluster.
 *
 * @param groups changes an existing cluster
 * @param tls secures an existing cluster too; false leaves it as it is
 * @param clusterId makes the identity of a new cluster
 */
public record ClusterRequest(
    @Nullable Integer nodes,
    @Nullable Integer basePort,
    @Nullable Integer shards,
    @Nullable List<String> splitAt,
    @Nullable Integer groups,
    Supplier<UUID> clusterId,
    boolean tls) {
  /** Nodes of a new cluster. */
  private static final int DEFAULT_NODES = 3;

  /** First port of a new cluster. */
  static final int DEFAULT_BASE_PORT = 7400;

  /** The settings that make nodes one local cluster, each with the options that choose it. */
  private static final Map<String, String> DECIDED_BY =
      Map.of(
          "cluster.id", "--dir",
          "cluster.bootstrap", "--dir: a new directory founds a cluster",
          "cluster.shards", "--shards",
          "cluster.groups", "--groups",
          "cluster.split-at", "--split-at",
          "cluster.nodes", "--nodes and --base-port",
          "node.id", "--nodes",
          "node.data-dir", "--dir");

  /** Does not ask for TLS. */
  public ClusterRequest(
      @Nullable Integer nodes,
      @Nullable Integer basePort,
      @Nullable Integer shards,
      @Nullable List<String> splitAt,
      @Nullable Integer groups,
      Supplier<UUID> clusterId) {
    this(nodes, basePort, shards, splitAt, groups, clusterId, false);
  }

  /** Does not ask for a number of groups. */
  public ClusterRequest(
      @Nullable Integer nodes,
      @Nullable Integer basePort,
      @Nullable Integer shards,
      @Nullable List<String> splitAt,
      Supplier<UUID> clusterId) {
    this(nodes, basePort, shards, splitAt, null, clusterId);
  }

  /** Asks for a cluster of this shape, wherever it is. */
  public static ClusterRequest exactly(int nodes, int basePort, int shards) {
    return new ClusterRequest(nodes, basePort, shards, null, UUID::randomUUID);
  }

  /** Also asks for TLS and access control. */
  public ClusterRequest withTls() {
    return new ClusterRequest(nodes, basePort, shards, splitAt, groups, clusterId, true);
  }

  ClusterDirectory.Stored resolve(ClusterDirectory directory) throws IOException {
    ClusterDirectory.Stored stored = directory.read().orElse(null);
    try {
      return stored == null
          ? new ClusterDirectory.Stored(create(), false)
          : new ClusterDirectory.Stored(resume(stored.spec(), directory), stored.founded());
    } catch (IllegalArgumentException e) {
      throw new OpsException(ExitCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    }
  }

  private ClusterSpec resume(ClusterSpec spec, ClusterDirectory directory) {
    List<String> differences = new ArrayList<>();
    compare(differences, "--nodes", nodes, spec.nodes());
    compare(differences, "--base-port", basePort, spec.basePort());
    compare(differences, "--shards", shards, spec.shards());
    compare(differences, "--split-at", splitAt, spec.splitAt());
    if (!differences.isEmpty()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "the cluster in "
              + directory.root()
              + " was created differently: "
              + String.join(", ", differences)
              + ". Leave the option out to go on with it, or name another --dir for a new cluster");
    }
    return spec.with(groups == null ? spec.groups() : groups, tls || spec.tls());
  }

  private static void compare(
      List<String> differences, String option, @Nullable Object asked, Object stored) {
    if (asked != null && !asked.equals(stored)) {
      differences.add(option + " is " + asked + ", but it has " + stored);
    }
  }

  private ClusterSpec create() {
    List<String> splits = splitAt == null ? List.of() : splitAt;
    return new ClusterSpec(
        clusterId.get(),
        nodes == null ? DEFAULT_NODES : nodes,
        basePort == null ? DEFAULT_BASE_PORT : basePort,
        shards == null ? splits.size() + 1 : shards,
        splits,
        groups == null ? 0 : groups,
        tls);
  }

  /** Refuses the settings that have options of their own. The nodes check all others. */
  public static void checkSettings(List<String> settings) {
    for (String setting : settings) {
      if (!setting.contains("=")) {
        throw new OpsException(ExitCode.BAD_INPUT, "--set " + setting + " is not KEY=VALUE");
      }
      String decider = DECIDED_BY.get(setting.substring(0, setting.indexOf('=')).strip());
      if (decider != null) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "--set " + setting + " cannot be given here: it is decided by " + decider);
      }
    }
  }
}

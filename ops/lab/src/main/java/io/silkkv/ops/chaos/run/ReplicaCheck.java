package io.silkkv.ops.chaos.run;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Ownership;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.ops.engine.ReplicaDigest;
import io.silkkv.router.Plural;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.NodeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Whether the replicas of a shard hold the same, and nodes nothing else: after the load, when all
 * have caught up.
 */
final class ReplicaCheck {
  private static final String NAME = "replicas";
  private static final Duration CATCH_UP = Duration.ofSeconds(90);
  private static final Duration ADMIN_DEADLINE = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 200;

  private final ChaosCluster cluster;
  private final LongSupplier nanoClock;

  ReplicaCheck(ChaosCluster cluster, LongSupplier nanoClock) {
    this.cluster = cluster;
    this.nanoClock = nanoClock;
  }

  /**
   * What the digests say.
   *
   * @param compared replicas whose digest was compared with another one's
   */
  record Answer(int compared, List<Finding> findings) {}

  /**
   * Waits until all replicas of each shard have applied the same, no operation is pending and no
   * orphan is left. What does not get there is a finding, at once when it cannot any more.
   */
  List<Finding> awaitEqual() throws IOException, InterruptedException {
    long end = nanoClock.getAsLong() + CATCH_UP.toNanos();
    ReplicaPositions before = ReplicaPositions.NONE;
    List<String> apart = List.of("nobody was asked");
    List<String> astray = List.of();
    try (AdminClient admin =
        new AdminClient(
            cluster.nodes().stream().map(cluster::adminAddress).toList(),
            ADMIN_DEADLINE,
            cluster.adminCredentials())) {
      while (nanoClock.getAsLong() - end < 0) {
        try {
          // Or it would merge shards while nodes are stopped to be compared.
          admin.pausePlacement(true);
          Map<String, NodeStatus> nodes = statuses(admin);
          ReplicaPositions now = ReplicaPositions.of(nodes);
          List<String> diverged = now.diverged(before);
          if (!diverged.isEmpty()) {
            return List.of(
                new Finding(NAME, "replicas applied the same entries and differ", diverged));
          }
          astray = astray(admin.map().shards(), nodes);
          apart = now.apart();
          before = now;
        } catch (OpsException e) {
          apart = List.of(String.valueOf(e.getMessage()));
        }
        if (apart.isEmpty() && astray.isEmpty()) {
          return List.of();
        }
        // Nobody counts it down: this is a pause that an interrupt ends.
        boolean _ = new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
    String limit = CATCH_UP.toSeconds() + " s without load";
    return Stream.of(
            new Finding(NAME, "replicas did not catch up within " + limit, apart),
            new Finding(Ownership.NAME, "shards and groups did not settle within " + limit, astray))
        .filter(finding -> !finding.details().isEmpty())
        .toList();
  }

  private Map<String, NodeStatus> statuses(AdminClient admin) {
    Map<String, NodeStatus> nodes = new TreeMap<>();
    for (String node : cluster.nodes()) {
      try {
        nodes.put(node, admin.status(cluster.adminAddress(node)));
      } catch (StatusRuntimeException e) {
        throw new OpsException(
            ExitCode.UNAVAILABLE, node + " does not answer: " + e.getStatus(), e);
      }
    }
    return nodes;
  }

  private List<String> astray(ShardMap map, Map<String, NodeStatus> nodes) throws IOException {
    Ownership ownership = new Ownership(map);
    List<String> lines = new ArrayList<>(ownership.pending());
    for (Map.Entry<String, NodeStatus> node : nodes.entrySet()) {
      lines.addAll(ownership.running(node.getKey(), node.getValue().getGroupsList()));
      Path data = cluster.data(node.getKey()).orElse(null);
      if (data != null) {
        lines.addAll(ownership.orphans(node.getKey(), data));
      }
    }
    return lines;
  }

  /** Compares the files of all replicas; the nodes must have been stopped. */
  Answer compare() throws IOException {
    Map<String, Map<Long, Map<String, String>>> shards = new TreeMap<>();
    List<Finding> findings = new ArrayList<>();
    for (String node : cluster.nodes()) {
      Path data = cluster.data(node).orElse(null);
      if (data == null) {
        continue;
      }
      for (Path shard : shards(data.resolve("shards"))) {
        String name = shard.getFileName().toString();
        try {
          ReplicaDigest digest = ReplicaDigest.of(shard.resolve("engine"), nanoClock);
          shards
              .computeIfAbsent(name, key -> new TreeMap<>())
              .computeIfAbsent(digest.sequence(), key -> new HashMap<>())
              .put(node, Plural.of(digest.entries(), "key") + ", " + digest.sha256());
        } catch (OpsException e) {
          findings.add(
              Finding.of(NAME, "shard " + name + " of " + node + " is damaged: " + e.getMessage()));
        }
      }
    }
    int compared = 0;
    for (Map.Entry<String, Map<Long, Map<String, String>>> shard : shards.entrySet()) {
      for (Map.Entry<Long, Map<String, String>> equal : shard.getValue().entrySet()) {
        Map<String, String> digests = equal.getValue();
        compared += digests.size() > 1 ? digests.size() : 0;
        if (digests.values().stream().distinct().count() > 1) {
          findings.add(
              new Finding(
                  NAME,
                  "shard "
                      + shard.getKey()
                      + ": replicas at sequence "
                      + equal.getKey()
                      + " hold different data",
                  digests.entrySet().stream().map(e -> e.getKey() + ": " + e.getValue()).toList()));
        }
      }
    }
    return new Answer(compared, findings);
  }

  private static List<Path> shards(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      return List.of();
    }
    try (Stream<Path> shards = Files.list(root)) {
      return shards.filter(shard -> Files.isDirectory(shard.resolve("engine"))).sorted().toList();
    }
  }
}

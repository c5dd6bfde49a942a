package io.silkkv.node.boot;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.node.net.transport.Dialer;
import io.silkkv.node.platform.config.NodeAddress;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.platform.storage.NodeIdentity;
import io.silkkv.router.CallFailures;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetShardMapRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out what the settings of a joining node leave open: the cluster's id, the node's id, and
 * the members that hold the shard map. The data directory knows that once the node has joined.
 * Until then a member is asked.
 */
public final class SeedDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(SeedDiscovery.class);
  private static final long CALL_SECONDS = 5;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Answers that another attempt would get again. */
  private static final Set<Status.Code> FINAL =
      Set.of(Status.Code.UNIMPLEMENTED, Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);

  private SeedDiscovery() {}

  /**
   * The configuration with nothing left open.
   *
   * @throws StartException when no member answers, or the node does not fit into their cluster
   */
  public static NodeConfig complete(NodeConfig config, LongSupplier nanoTime) throws IOException {
    if (config.isComplete()) {
      return config;
    }
    Path root = config.get(Setting.NODE_DATA_DIR);
    Mount files = new LocalMount();
    if (!DataDirectory.isClaimed(files, root)) {
      return config.seeds().isEmpty() ? founding(config) : joining(config, null, nanoTime);
    }
    NodeIdentity stored;
    ShardMap map;
    try (DataDirectory directory = DataDirectory.openStopped(files, root)) {
      stored = directory.identity();
      map = directory.shardMap();
    }
    // A member must start while its seeds are down, or gone for good.
    return config.seeds().isEmpty() || (map != null && map.findNode(stored.nodeId()) != null)
        ? config.completed(stored.clusterId(), stored.nodeId(), List.of())
        : joining(config, stored, nanoTime);
  }

  private static NodeConfig founding(NodeConfig config) {
    if (!config.get(Setting.CLUSTER_BOOTSTRAP)) {
      throw refusal(
          "data directory "
              + config.get(Setting.NODE_DATA_DIR)
              + " is empty. Name a member of the cluster with --join HOST:PORT (cluster.seeds), or"
              + " found a new cluster with --set cluster.bootstrap=true");
    }
    return config.completed(UUID.randomUUID(), config.self().id(), List.of());
  }

  private static NodeConfig joining(
      NodeConfig config, @Nullable NodeIdentity stored, LongSupplier nanoTime) {
    ShardMap map = askSeeds(config, nanoTime);
    String name = stored == null ? nameIn(map, config) : stored.nodeId();
    List<NodeConfig.Member> holders =
        map.groupOf(map.meta()).replicas().stream()
            .map(replica -> member(map.node(replica.nodeId())))
            .toList();
    NodeConfig completed =
        config.completed(stored == null ? map.clusterId() : stored.clusterId(), name, holders);
    if (!completed.get(Setting.CLUSTER_ID).equals(map.clusterId())) {
      throw refusal(
          "the members at "
              + config.seeds()
              + " are of cluster "
              + map.clusterId()
              + ", but "
              + (stored == null ? "cluster.id" : "this node's cluster")
              + " is "
              + completed.get(Setting.CLUSTER_ID)
              + "; name a member of that one");
    }
    if (stored == null && NodeOptions.claim(config) == DataDirectory.Claim.REFUSE) {
      checkNew(map, completed);
    }
    checkAddresses(map, completed.self(), holders);
    LOG.info("joins cluster {} as node {}", map.clusterId(), completed.self().id());
    return completed;
  }

  /** A node without a name of its own is the one that the cluster knows at its address. */
  private static String nameIn(ShardMap map, NodeConfig config) {
    return map.nodes().stream()
        .filter(node -> node.address().equals(config.self().address().toString()))
        .map(NodeInfo::nodeId)
        .findFirst()
        .orElse(config.self().id());
  }

  /** Taking a member's place drops its replicas, which a typo or a missing mount must not do. */
  private static void checkNew(ShardMap map, NodeConfig config) {
    NodeInfo known = map.findNode(config.self().id());
    if (known != null) {
      throw refusal(
          "the cluster already has a node "
              + known.nodeId()
              + ", at "
              + known.address()
              + ", but data directory "
              + config.get(Setting.NODE_DATA_DIR)
              + " is empty. A new node needs its own node.id and address. If that node has lost its"
              + " disk, add --set cluster.join=true");
    }
  }

  private static void checkAddresses(
      ShardMap map, NodeConfig.Member self, List<NodeConfig.Member> members) {
    try {
      Membership.checkAddresses(map, NodeOptions.info(self, self.id()));
    } catch (IllegalArgumentException e) {
      throw refusal(String.valueOf(e.getMessage()));
    }
    if (self.address().isLoopback()
        && members.stream().noneMatch(member -> member.address().isLoopback())) {
      throw refusal(
          self.address()
              + " is a loopback address, which members such as "
              + members.get(0).address()
              + " cannot reach; give the address under which they reach this machine");
    }
  }

  private static NodeConfig.Member member(NodeInfo node) {
    return new NodeConfig.Member(
        node.nodeId(),
        NodeAddress.parse(node.address()),
        NodeAddress.parse(node.raftAddress()),
        NodeAddress.parse(node.httpAddress()));
  }

  private static ShardMap askSeeds(NodeConfig config, LongSupplier nanoTime) {
    NodeTls tls = NodeOptions.tls(config);
    long limit = TimeUnit.MILLISECONDS.toNanos(config.get(Setting.CLUSTER_SEED_WAIT_MILLIS));
    long start = nanoTime.getAsLong();
    Map<NodeAddress, String> failures = new LinkedHashMap<>();
    while (true) {
      int refusals = 0;
      for (NodeAddress seed : config.seeds()) {
        try {
          return ask(seed, tls);
        } catch (StatusRuntimeException e) {
          refusals +=
              FINAL.contains(e.getStatus().getCode()) || ClientTls.refusal(e) != null ? 1 : 0;
          String failure = seed + " (" + CallFailures.describe(e) + ")";
          if (failures.put(seed, failure) == null) {
            LOG.warn("cannot join through {}", failure);
          }
        }
      }
      boolean refused = refusals == config.seeds().size();
      if (refused || nanoTime.getAsLong() - start >= limit) {
        throw new StartException(
            refused ? StartException.BAD_INPUT : StartException.IN_USE,
            "cannot join through "
                + String.join(" or ", failures.values())
                + ". Name the client address of a running member, not its Raft or HTTP port, and"
                + " use TLS if it does");
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** A channel for each attempt, so that the name is resolved anew and no backoff delays it. */
  private static ShardMap ask(NodeAddress seed, NodeTls tls) {
    ManagedChannel channel = Dialer.to(seed.toString(), tls.credentials()).build();
    try {
      return ShardMap.fromProto(
          AdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
              .getShardMap(GetShardMapRequest.newBuilder().setLeadersByGroup(true).build())
              .getMap());
    } finally {
      channel.shutdownNow();
    }
  }

  private static StartException refusal(String message) {
    return new StartException(StartException.BAD_INPUT, message);
  }
}

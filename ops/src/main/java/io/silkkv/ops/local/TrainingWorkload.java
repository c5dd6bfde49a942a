package io.silkkv.ops.local;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The workload that makes a cluster's first node load the classes for the class archive. Leaders,
 * shards and replicas change, and leaders fail, while clients write, because at those moments
 * everybody waits for what a node does for the first time.
 */
final class TrainingWorkload {
  private static final Logger LOG = LoggerFactory.getLogger(TrainingWorkload.class);
  private static final int ROUNDS = 16;
  private static final int IN_FLIGHT = 100;

  /** Rounds from one change of the leader to the next. */
  private static final int ROUNDS_PER_LEADER = 4;

  private static final String VALUE = "v".repeat(200);
  private static final String LARGE_VALUE = "v".repeat(16 << 10);

  private static final ByteString CUT = ByteString.copyFromUtf8("3");

  /** Of calls during one change; a change that takes longer has loaded most of its classes. */
  private static final int MAX_CALLS = 2_000;

  /** Of a call during a failover. Without a majority, the training goes on after that. */
  private static final Duration FAILOVER_LIMIT = Duration.ofSeconds(20);

  private TrainingWorkload() {}

  static void run(LocalCluster cluster, Duration limit) throws InterruptedException {
    List<String> endpoints = cluster.spec().endpoints();
    try (KvClient client = KvClient.builder().endpoints(endpoints).deadline(limit).build();
        AdminClient admin = new AdminClient(endpoints, limit)) {
      for (int round = 0; round < ROUNDS; round++) {
        String prefix = round + "/";
        CompletableFuture<Void> puts = together(i -> client.async().put(prefix + i, VALUE));
        if (round % ROUNDS_PER_LEADER == 0) {
          handOver(cluster, admin);
        }
        puts.join();
        together(i -> client.async().get(prefix + i)).join();
      }
      freezeLeader(cluster, client, admin);
      client.put("large", LARGE_VALUE);
      admin.flush(endpoints.get(0));
      client.delete("0/0");
      try (KvScan scan = client.scan(ScanOptions.all())) {
        scan.forEachRemaining(entry -> {});
      }
      client.put("expiring", VALUE, Duration.ofMillis(1));
      reshape(cluster.spec().nodeIds(), client, admin);
    }
  }

  private static void reshape(List<String> nodes, KvClient client, AdminClient admin) {
    LongSupplier first = () -> admin.map().shards().shards().get(0).shardId();
    List<Runnable> changes =
        List.of(
            () -> admin.moveLeader(first.getAsLong(), nodes.get(0)),
            () -> admin.splitShard(first.getAsLong(), CUT),
            () -> admin.mergeShards(first.getAsLong(), admin.map().shards().find(CUT).shardId()),
            () -> admin.handOver(first.getAsLong(), AdminClient.NEW_GROUP),
            () -> admin.changeReplicas(first.getAsLong(), null, nodes.get(0)),
            () -> admin.changeReplicas(first.getAsLong(), nodes.get(0), null));
    try {
      for (Runnable change : changes) {
        change.run();
        for (int i = 0; i < MAX_CALLS && (i % 20 != 0 || !isAtRest(admin.map().shards())); i++) {
          client.put(i % 10 + "/", VALUE);
          var _ = client.get(i % 10 + "/");
        }
      }
    } catch (OpsException busy) {
      LOG.info("the archive lacks some classes: {}", busy.getMessage());
    }
  }

  /** The last node leads both groups of a new cluster, and freezes. Each other node wins one. */
  private static void freezeLeader(LocalCluster cluster, KvClient client, AdminClient admin)
      throws InterruptedException {
    NodeProcess victim = cluster.nodes().getLast();
    try {
      leadAll(victim, client, admin);
      victim.pause();
      try {
        callAll(client);
      } finally {
        victim.resume();
      }
    } catch (OpsException | IOException failure) {
      LOG.info("the archive lacks some classes: {}", failure.getMessage());
    }
  }

  /** The last node leads all groups, and is killed for good. Then each other node leads them. */
  static void killLeader(LocalCluster cluster) throws InterruptedException {
    List<String> endpoints = cluster.spec().endpoints();
    NodeProcess victim = cluster.nodes().getLast();
    try (KvClient client =
            KvClient.builder().endpoints(endpoints).deadline(FAILOVER_LIMIT).build();
        AdminClient admin = new AdminClient(endpoints, FAILOVER_LIMIT)) {
      leadAll(victim, client, admin);
      victim.kill();
      callAll(client);
      cluster.nodes().stream()
          .filter(NodeProcess::isAlive)
          .forEach(node -> leadAll(node, client, admin));
    } catch (OpsException | KvException | CompletionException | StatusRuntimeException busy) {
      LOG.info("the archive lacks some classes: {}", busy.getMessage());
    }
  }

  /** Ends with calls, after which the client knows that leader. */
  private static void leadAll(NodeProcess node, KvClient client, AdminClient admin) {
    ShardMap map = admin.map().shards();
    admin.moveLeader(map.meta().shardId(), node.id());
    map.shards().forEach(shard -> admin.moveLeader(shard.shardId(), node.id()));
    callAll(client);
  }

  private static void callAll(KvClient client) {
    together(i -> i % 2 == 0 ? client.async().put(i + "/", VALUE) : client.async().get(i + "/"))
        .join();
  }

  private static boolean isAtRest(ShardMap map) {
    return map.shards().stream().allMatch(shard -> map.atRest(shard.shardId()));
  }

  /** The first node leads, or leads no longer. */
  private static void handOver(LocalCluster cluster, AdminClient admin) {
    ClusterMap map = admin.map();
    long shard = map.shards().shards().get(0).shardId();
    String leader = map.leaders().get(shard);
    List<String> nodes = cluster.spec().nodeIds();
    if (leader != null) {
      String next = nodes.get(leader.equals(nodes.get(0)) ? 1 : 0);
      try {
        admin.transferLeadership(cluster.spec().address(leader), shard, next);
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
          throw e;
        }
        // On a busy machine the other one may be too late. Later rounds try again.
      }
    }
  }

  private static CompletableFuture<Void> together(IntFunction<CompletableFuture<?>> call) {
    return CompletableFuture.allOf(
        IntStream.range(0, IN_FLIGHT).mapToObj(call).toArray(CompletableFuture<?>[]::new));
  }
}

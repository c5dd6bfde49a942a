package io.silkkv.ops.local;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The workload that makes a cluster's first node load the classes for the class archive. Leaders,
 * shards and replicas change while clients write, because at those moments everybody waits for what
 * a node does for the first time.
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

  private TrainingWorkload() {}

  static void run(LocalCluster cluster, Duration limit) {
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

package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.engine.ReplicaDigest;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.router.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Round after round rewrites one of a few blocks of keys with one table. A split cuts a block in
 * the middle, so half a block must always be of one round.
 */
@Tag("soak")
@Timeout(900)
class IngestKillIT {
  private static final Executor OWN_THREAD = task -> new Thread(task).start();
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int BLOCKS = 4;
  private static final int HALF_KEYS = 200;

  /** Rounds below this one are acknowledged. */
  private final AtomicInteger rounds = new AtomicInteger();

  private volatile boolean ending;
  private CompletableFuture<Object> firstToEnd;

  @TempDir private Path dir;

  @Test
  void eachTableIsAllOrNothingAndReplicasEndEqual() throws Exception {
    try (TestCluster cluster =
        TestCluster.start(dir.resolve("cluster"), 1, List.of("io.probe-millis=0"))) {
      var writer = repeat(() -> ingestRound(cluster));
      var reader = repeat(() -> checkBlocks(cluster));
      firstToEnd = CompletableFuture.anyOf(writer, reader);
      try {
        strike(cluster);
      } finally {
        ending = true;
      }
      CompletableFuture.allOf(writer, reader).join();
      checkBlocks(cluster);
      assertReplicasEqual(cluster);
    }
  }

  private void strike(TestCluster cluster) throws Exception {
    awaitRounds();
    String leader =
        TestCluster.within(LIMIT).until(() -> cluster.leader(TestCluster.DATA_SHARD), id -> true);
    cluster.node(leader).kill();
    awaitRounds();
    cluster.restart(leader);
    ByteString middle = ByteString.copyFromUtf8(prefix(3));
    TestCluster.within(LIMIT)
        .untilAsserted(() -> cluster.admin().splitShard(TestCluster.DATA_SHARD, middle));
    TestCluster.within(LIMIT).until(() -> cluster.admin().map().shards().shards().size() == 2);
    awaitRounds();
    // This one misses tables, and may be elected after the restart.
    TestCluster.within(LIMIT)
        .untilAsserted(() -> cluster.node(cluster.followers(TestCluster.DATA_SHARD).get(0)).kill());
    awaitRounds();
    cluster.killAll();
    cluster.restartAll();
    awaitRounds();
  }

  private CompletableFuture<Void> repeat(Runnable step) {
    return CompletableFuture.runAsync(
        () -> {
          while (!ending) {
            step.run();
            // Leaves CPU to the nodes that start.
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
          }
        },
        OWN_THREAD);
  }

  private void awaitRounds() {
    int target = rounds.get() + BLOCKS;
    TestCluster.within(LIMIT).until(() -> rounds.get() >= target || firstToEnd.isDone());
    assertThat(firstToEnd.getNow("running")).isEqualTo("running");
  }

  private void ingestRound(TestCluster cluster) {
    int round = rounds.get();
    Ingester.Options options = Ingester.Options.DEFAULT.withScratch(dir).withTimeout(LIMIT);
    try (Ingester ingester =
        TestCluster.within(LIMIT)
            .until(() -> new Ingester(cluster.admin(), options), opened -> true)) {
      for (int i = 0; i < 2 * HALF_KEYS; i++) {
        String key = prefix(round % BLOCKS * 2 + i / HALF_KEYS) + (1000 + i);
        ingester.add(Slice.utf8(key), Slice.utf8(Integer.toString(round)));
      }
      ingester.finish();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
    rounds.incrementAndGet();
  }

  private void checkBlocks(TestCluster cluster) {
    int oldest = rounds.get() - BLOCKS;
    for (int half = 0; half < 2 * BLOCKS; half++) {
      String prefix = prefix(half);
      List<Integer> found =
          TestCluster.within(LIMIT).until(() -> scan(cluster, prefix), all -> true);
      if (!found.isEmpty() || oldest >= 0) {
        assertThat(found).as(prefix).hasSize(HALF_KEYS).containsOnly(found.get(0));
        assertThat(found.get(0)).as(prefix).isGreaterThanOrEqualTo(oldest);
      }
    }
  }

  /** A snapshot, which a batch get is not. A kill may end it. */
  private static List<Integer> scan(TestCluster cluster, String prefix) {
    List<Integer> found = new ArrayList<>();
    try (KvScan scan = cluster.client().scan(ScanOptions.prefix(prefix).snapshot())) {
      scan.forEachRemaining(entry -> found.add(Integer.valueOf(entry.valueText())));
    }
    return found;
  }

  private static String prefix(int half) {
    return "half" + half + "/";
  }

  private static void assertReplicasEqual(TestCluster cluster) throws Exception {
    List<String> nodes = cluster.local().spec().nodeIds();
    List<Long> shards =
        cluster.admin().map().shards().shards().stream().map(Shard::shardId).toList();
    for (long shard : shards) {
      TestCluster.within(LIMIT)
          .until(() ->
              nodes.stream().map(id -> cluster.replica(id, shard).getSequence()).distinct().count()
                  == 1);
    }
    for (String id : nodes) {
      TestCluster.within(LIMIT)
          .untilAsserted(() -> cluster.admin().flush(cluster.local().spec().address(id)));
    }
    cluster.killAll();
    for (long shard : shards) {
      Set<String> digests = new HashSet<>();
      for (String id : nodes) {
        Path engine =
            cluster.local().directory().dataDirectory(id).resolve("shards/" + shard + "/engine");
        digests.add(ReplicaDigest.of(engine, System::nanoTime).sha256());
      }
      assertThat(digests).as("shard %d", shard).hasSize(1);
    }
  }
}

package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.local.NodeProcess;
import io.silkkv.router.KeyOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many shards, and many Raft groups, in each of three processes.
 *
 * <p>{@code -Dsilkkv.groups=100} for as many groups as the product promises; a usual build takes
 * fewer.
 */
@Tag("soak")
class ManyGroupsIT {
  private static final int GROUPS = Integer.getInteger("silkkv.groups", 24);

  /** Longer than any election timeout, as a collection of garbage may take that went wrong. */
  private static final Duration PAUSE = Duration.ofSeconds(6);

  /** Pools start threads on demand, so two equal nodes differ too. */
  private static final int SPARE_THREADS = 40;

  /** One in each shard. */
  private static List<byte[]> keys(TestCluster cluster) {
    return cluster.admin().map().shards().shards().stream()
        .map(shard -> KeyOrder.next(shard.start()).toByteArray())
        .toList();
  }

  private static void writeAll(TestCluster cluster, String value) {
    keys(cluster).stream()
        .map(key -> cluster.client().async().put(key, value.getBytes(UTF_8)))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static void assertAll(TestCluster cluster, String value) {
    assertThat(cluster.client().batchGet(keys(cluster)))
        .extracting(entry -> entry.orElseThrow().valueText())
        .containsOnly(value);
  }

  /** From a whole scrape, which must fit the heap too. */
  private static List<Double> metric(TestCluster cluster, String node, String name)
      throws Exception {
    return cluster
        .metrics(node)
        .lines()
        .filter(line -> line.startsWith(name))
        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
        .toList();
  }

  @Test
  void aThousandShardsFitTheDefaultMemoryNeedNoThreadsAndSurviveAKill(@TempDir Path dir)
      throws Exception {
    // The default number of groups, and so of threads, follows the machine.
    List<String> settings = List.of("cluster.groups=1");
    double threads;
    try (TestCluster one = TestCluster.start(dir.resolve("one"), 1, settings)) {
      writeAll(one, "first");
      threads = metric(one, one.leader(TestCluster.DATA_SHARD), "jvm_threads_peak").get(0);
    }
    try (TestCluster cluster = TestCluster.start(dir.resolve("many"), 1000, settings)) {
      writeAll(cluster, "first");
      cluster.killAll();
      cluster.restartAll();
      assertAll(cluster, "first");
      writeAll(cluster, "second");
      cluster.node(cluster.leader(TestCluster.DATA_SHARD)).kill();
      assertAll(cluster, "second");
      writeAll(cluster, "third");

      String leader = cluster.leader(TestCluster.DATA_SHARD);
      assertThat(metric(cluster, leader, "silkkv_replica_term")).hasSize(1001);
      assertThat(metric(cluster, leader, "jvm_threads_peak").get(0))
          .isLessThan(threads + SPARE_THREADS);
    }
  }

  @Test
  void manyGroupsStartStopAndOutliveAPauseOfOneProcess(@TempDir Path dir) throws Exception {
    try (TestCluster cluster =
        TestCluster.start(
            dir.resolve("cluster"),
            GROUPS,
            List.of("cluster.groups=" + GROUPS, "raft.session-bytes=16MiB"))) {
      writeAll(cluster, "first");
      // All at once, as after a power cut.
      cluster.killAll();
      cluster.restartAll();
      assertAll(cluster, "first");

      NodeProcess paused = cluster.node("n2");
      long pid = paused.pid();
      paused.pause();
      long end = System.nanoTime() + PAUSE.toNanos();
      try {
        for (int round = 0; round == 0 || System.nanoTime() - end < 0; round++) {
          writeAll(cluster, "second");
        }
      } finally {
        paused.resume();
      }
      cluster.awaitLeaders();
      assertAll(cluster, "second");
      assertThat(paused.isAlive()).isTrue();
      assertThat(cluster.node("n2").pid()).isEqualTo(pid);
      for (NodeProcess node : cluster.local().nodes()) {
        node.requestStop();
      }
      for (NodeProcess node : cluster.local().nodes()) {
        assertThat(node.awaitExit(Duration.ofSeconds(90))).as(node.id()).isTrue();
        assertThat(node.exitCode()).as(node.id()).isZero();
      }
    }
  }
}

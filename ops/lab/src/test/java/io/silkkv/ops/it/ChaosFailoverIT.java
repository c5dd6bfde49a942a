package io.silkkv.ops.it;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.chaos.cluster.ProcessCluster;
import io.silkkv.ops.chaos.run.ChaosPlan;
import io.silkkv.ops.local.ClusterRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leaders are lost, or only seem to be, in each kind of cluster that elects differently. */
@Tag("soak")
class ChaosFailoverIT {
  private static final List<String> LOSSES =
      List.of("brief-pauses", "brief-cuts", "partition-one-way", "kill");

  private static final Duration LENGTH = Duration.ofSeconds(45);

  private final long seed = Seeded.ofThisRun();

  @TempDir private Path dir;

  @Test
  void withoutLeaseReads() throws Exception {
    try (ProcessCluster cluster = open(nodes(3))) {
      run(cluster, ChaosPlan.Order.TURNS, LOSSES);
    }
  }

  @Test
  void withLeaseReadsFiveVotersAndTls() throws Exception {
    try (ProcessCluster cluster =
        open(nodes(5).withTls(), "cluster.replicas=5", "cluster.lease-reads=true")) {
      run(cluster, ChaosPlan.Order.TURNS, LOSSES);
    }
  }

  @Test
  void whileLeaseReadsAreSwitched() throws Exception {
    try (ProcessCluster cluster = open(nodes(3))) {
      run(
          cluster,
          ChaosPlan.Order.TOGETHER,
          List.of("lease-switches", "brief-pauses", "brief-cuts", "transfers"));
    }
  }

  /** The new nodes are a majority, and must keep the promises that the old leader counts on. */
  @Test
  @Needs(Tool.GIT_HISTORY)
  @Timeout(value = 30, unit = TimeUnit.MINUTES) // It may have to build the release.
  void withLeaseReadsBesideANodeOfThePreviousRelease() throws Exception {
    try (ProcessCluster cluster = open(nodes(3), "cluster.lease-reads=true")) {
      cluster.keepOld(Release.previous().launcher(), 1);
      run(
          cluster,
          ChaosPlan.Order.TOGETHER,
          List.of("brief-pauses", "brief-cuts", "partition-majority", "transfers"));
    }
  }

  private static ClusterRequest nodes(int count) throws IOException {
    return ClusterRequest.exactly(count, TestPorts.inARow(10 * count), 4);
  }

  private ProcessCluster open(ClusterRequest request, String... settings) throws IOException {
    List<String> all = Stream.concat(ChaosIT.SETTINGS.stream(), Stream.of(settings)).toList();
    return ProcessCluster.open(
        dir.resolve("cluster"),
        request,
        new ProcessCluster.Options(all, 0, TestCluster.launcher(), seed),
        System::nanoTime);
  }

  private void run(ProcessCluster cluster, ChaosPlan.Order order, List<String> nemeses)
      throws Exception {
    ChaosIT.run(cluster, nemeses, order, LENGTH, seed);
  }
}

package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.device.CpuGroup;
import io.silkkv.ops.local.ClusterRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One node under a {@link Flood}, over real sockets. It has half a core, the least for which
 * goodput is promised. Rates are compared only with each other, and loosely: a collapse takes the
 * goodput to almost nothing.
 */
@Tag("soak")
@Needs(Tool.ROOT)
class OverloadIT {
  private final CpuGroup quota =
      new CpuGroup(Path.of("/proc"), "silkkv-test-" + ProcessHandle.current().pid());

  @TempDir Path dir;

  @AfterEach
  void removeQuota() throws IOException {
    quota.close();
  }

  @Test
  void goodputHoldsWithThisClient() throws Exception {
    try (TestCluster cluster = TestCluster.notStarted(dir, oneNode(), List.of())) {
      String endpoint = startWithHalfACore(cluster);

      check(endpoint);
    }
  }

  /** Plain gRPC holds nothing back, so the node must shed the excess. */
  @Test
  void goodputHoldsWithTlsAndAClientWithoutALimit() throws Exception {
    try (TestCluster cluster = TestCluster.notStarted(dir, oneNode().withTls(), List.of())) {
      String endpoint = startWithHalfACore(cluster);
      Credentials root = cluster.credentials();

      check(endpoint, root.ca().toString(), root.cert().toString(), root.key().toString());
    }
  }

  private static ClusterRequest oneNode() throws IOException {
    return ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
  }

  /** Returns the node's address. */
  private String startWithHalfACore(TestCluster cluster) throws Exception {
    cluster.node("n1").setEnvironment(Map.of("SILKKV_CPUS", "1"));
    cluster.restartAll();
    quota.limit(cluster.node("n1").pid(), 50);
    return cluster.local().spec().address("n1");
  }

  private static void check(String... arguments) throws Exception {
    ProcessBuilder flood =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Dlogback.configurationFile=silkkv-command-logback.xml",
            "-cp",
            System.getProperty("java.class.path"),
            Flood.class.getName());
    flood.command().addAll(List.of(arguments));
    List<String> lines = Programs.output(flood).lines().toList();
    lines.forEach(System.out::println);

    assertThat(lines)
        .hasSize(3)
        .allSatisfy(line -> {
          String[] figures = line.split(" ", -1);
          assertThat(Double.parseDouble(figures[2]))
              .as("goodput")
              .isGreaterThan(0.4 * Double.parseDouble(figures[1]));
          assertThat(Double.parseDouble(figures[3]))
              .as("successes afterwards")
              .isGreaterThanOrEqualTo(0.99);
          assertThat(figures[4]).as("the lock is held").isEqualTo("true");
        });
  }
}

package io.silkkv.ops.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Local clusters whose nodes are shell scripts. */
class LocalClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final UUID ID = new UUID(1, 2);

  @TempDir private Path dir;

  private Launcher launcher(String body) throws IOException {
    Path script = dir.resolve("launcher");
    Files.writeString(script, "#!/bin/bash\n" + body + "\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    return new Launcher(script, Path.of("/java"));
  }

  /** Becomes ready, keeps its arguments, and stops cleanly when asked. */
  private Launcher good() throws IOException {
    return launcher(
        """
        echo "$@" >"$(dirname "$3")/arguments"
        trap -p INT >"$(dirname "$3")/ctrl-c"
        trap 'exit 0' TERM
        echo "ready node=x"
        while :; do sleep 0.05; done
        """);
  }

  private LocalCluster open(ClusterRequest request, Launcher launcher) throws IOException {
    return LocalCluster.open(dir.resolve("cluster"), request, launcher, System::nanoTime);
  }

  private static ClusterRequest request(Integer nodes, Integer shards, List<String> splitAt) {
    return new ClusterRequest(nodes, 17400, shards, splitAt, () -> ID);
  }

  @Test
  void commandsFindAClusterWithoutOptionsByDefault() throws IOException {
    try (LocalCluster cluster =
        open(new ClusterRequest(null, null, null, null, () -> ID), good())) {
      assertThat(cluster.spec().endpoints())
          .containsExactly("127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420");
    }
  }

  @Test
  void nodesStartBecomeReadyAndStopCleanly() throws Exception {
    try (LocalCluster cluster = open(request(3, 2, null), good())) {
      cluster.start(List.of("a.b=c"), LIMIT);
      assertThat(cluster.nodes()).allMatch(NodeProcess::isAlive);
      Path n2 = cluster.directory().root().resolve("n2");
      assertThat(n2.resolve("node.pid")).hasContent(String.valueOf(cluster.node("n2").pid()));
      assertThat(n2.resolve("arguments"))
          .hasContent("node --config " + n2.resolve("node.yaml") + " --set a.b=c");
      assertThat(cluster.stop())
          .extracting(LocalCluster.Stopped::message)
          .containsExactly("stopped", "stopped", "stopped");
    }
  }

  private String configWithGroups(Integer groups) throws IOException {
    try (LocalCluster cluster =
        open(new ClusterRequest(1, 17400, 8, null, groups, () -> ID), good())) {
      cluster.directory().writeNodeConfig(cluster.spec(), "n1", true);
      return Files.readString(cluster.directory().configFile("n1"));
    }
  }

  @Test
  void theNumberOfGroupsHoldsUntilAnotherIsAskedFor() throws IOException {
    assertThat(configWithGroups(3)).contains("\n  groups: 3\n  nodes:\n");
    assertThatThrownBy(() -> configWithGroups(257))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("1 to 256 groups");
    assertThat(configWithGroups(null)).contains("groups: 3");
    assertThat(configWithGroups(0)).doesNotContain("groups:");
  }

  @Test
  void tooManyShardsLeaveNoClusterBehind() {
    assertThatThrownBy(() -> open(request(1, 1001, null), good())).hasMessageContaining("1000");
    assertThat(dir.resolve("cluster/cluster.yaml")).doesNotExist();
  }

  @Test
  void ctrlCInTheTerminalIsForWhoeverStartedTheNodes() throws Exception {
    try (LocalCluster cluster = open(request(1, null, null), good())) {
      cluster.start(List.of(), LIMIT);
      assertThat(cluster.directory().root().resolve("n1/ctrl-c")).hasContent("trap -- '' SIGINT");
    }
  }

  @Test
  void noNodeOutlivesItsCluster() throws Exception {
    LocalCluster cluster = open(request(2, null, null), good());
    cluster.start(List.of(), LIMIT);
    cluster.node("n1").kill();
    cluster.close();
    // As a fault that was under way does when its run is given up.
    assertThatThrownBy(() -> cluster.node("n1").start(List.of()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
    assertThat(cluster.nodes()).noneMatch(NodeProcess::isAlive);
  }

  @Test
  void onlyTheFirstCreationMayStartFromEmptyDirectories() throws Exception {
    try (LocalCluster cluster = open(request(3, null, null), good())) {
      assertThat(cluster.founded()).isFalse();
      cluster.start(List.of(), LIMIT);
      assertThat(cluster.directory().configFile("n1")).content().contains("bootstrap: false");
    }
    try (LocalCluster again = open(request(null, null, null), good())) {
      assertThat(again.founded()).isTrue();
      assertThat(again.spec().clusterId()).isEqualTo(ID);
      again.start(List.of(), LIMIT);
      assertThat(again.directory().configFile("n3")).content().contains("bootstrap: false");
    }
  }

  @Test
  void aCreationThatFailedHalfWayIsStillACreation() throws Exception {
    Launcher launcher = launcher("echo 'n is ill' >&2; exit 75");
    try (LocalCluster cluster = open(request(3, null, null), launcher)) {
      assertThatThrownBy(() -> cluster.start(List.of(), LIMIT))
          .isInstanceOfSatisfying(
              OpsException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.IN_USE))
          .hasMessageContaining("node n1 did not start: it ended with exit code 75")
          .hasMessageContaining("n is ill");
      assertThat(cluster.directory().configFile("n1")).content().contains("bootstrap: true");
    }
    try (LocalCluster again = open(request(null, null, null), good())) {
      assertThat(again.founded()).isFalse();
    }
  }

  @Test
  void aNodeThatIsNotReadyInTimeIsReported() throws Exception {
    try (LocalCluster cluster = open(request(1, null, null), launcher("exec sleep 60"))) {
      assertThatThrownBy(() -> cluster.start(List.of(), Duration.ofMillis(100)))
          .isInstanceOfSatisfying(
              OpsException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.UNAVAILABLE))
          .hasMessageContaining("node n1 is not ready after 0 s");
    }
  }

  @Test
  void aNodeSaysWhatItsThreadsDo() throws Exception {
    Path program = dir.resolve("Node.java");
    Files.writeString(
        program,
        """
        class Node {
          public static void main(String[] arguments) throws InterruptedException {
            System.out.println("ready node=x");
            new java.util.concurrent.CountDownLatch(1).await();
          }
        }
        """);
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Launcher launcher = launcher("exec '" + java + "' '" + program + "'");
    try (LocalCluster cluster = open(request(1, null, null), launcher)) {
      cluster.start(List.of(), LIMIT);
      assertThat(cluster.node("n1").threads())
          .startsWith("Full thread dump ")
          .containsPattern("CountDownLatch.await.*\n.*Node.main");
    }
  }

  @Test
  void optionsThatContradictTheStoredClusterAreRefused() throws Exception {
    try (LocalCluster cluster = open(request(3, null, List.of("it's", "m\\x00")), good())) {
      assertThat(cluster.spec().shards()).isEqualTo(3);
    }
    assertThatThrownBy(() -> open(request(5, 4, null), good()))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("--nodes is 5, but it has 3, --shards is 4, but it has 3");
    try (LocalCluster same = open(request(null, null, List.of("it's", "m\\x00")), good())) {
      assertThat(same.spec().splitAt()).containsExactly("it's", "m\\x00");
    }
  }

  @Test
  void aDirectoryIsDrivenByOneProcess() throws Exception {
    try (LocalCluster cluster = open(request(3, null, null), good())) {
      assertThat(cluster.founded()).isFalse();
      assertThatThrownBy(() -> open(request(3, null, null), good()))
          .isInstanceOfSatisfying(
              OpsException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.IN_USE))
          .hasMessageContaining("another process runs the cluster in");
    }
  }

  @Test
  void aClusterThatWasSecuredStaysSo() throws IOException {
    assertThat(configWithGroups(null)).doesNotContain("tls", "access");
    assertThat(dir.resolve("cluster/cluster.yaml")).content().contains("format: 1");
    open(request(1, null, null).withTls(), good()).close();
    assertThat(configWithGroups(null)).contains("certs/node.n1.crt", "enforce: true");
    assertThat(dir.resolve("cluster/cluster.yaml")).content().contains("format: 2");
  }

  @Test
  void anUnreadableClusterFileIsNamed() throws Exception {
    Path root = Files.createDirectories(dir.resolve("cluster"));
    Files.writeString(root.resolve("cluster.yaml"), "format: 3\n");
    assertThatThrownBy(() -> open(request(3, null, null), good()))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("cannot use " + root.resolve("cluster.yaml"))
        .hasMessageContaining("its format is 3, this release knows 1");
    Files.writeString(root.resolve("cluster.yaml"), "format: " + "[".repeat(20_000));
    assertThatThrownBy(() -> open(request(3, null, null), good()))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("nested more than 32 deep");
  }

  @Test
  void badShapesAreRefusedWithTheirRange() {
    assertThatThrownBy(() -> open(request(0, null, null), good()))
        .hasMessageContaining("1 to 9 nodes, not 0");
    assertThatThrownBy(() -> open(request(3, 4, List.of("m")), good()))
        .hasMessageContaining("1 split key makes 2 shards, not 4");
  }

  @Test
  void nodesCanBeKilledPausedAndWiped() throws Exception {
    try (LocalCluster cluster = open(request(1, null, null), good())) {
      cluster.start(List.of(), LIMIT);
      NodeProcess node = cluster.node("n1");
      node.pause();
      node.resume();
      Files.createDirectories(cluster.directory().dataDirectory("n1").resolve("a/b"));
      assertThatThrownBy(() -> cluster.wipe("n1")).hasMessageContaining("n1 runs");
      node.kill();
      assertThat(NodeProcess.describe(node.exitCode())).isEqualTo("was killed by signal 9");
      cluster.wipe("n1");
      assertThat(cluster.directory().dataDirectory("n1")).doesNotExist();
      cluster.restart("n1", List.of(), LIMIT);
      assertThat(node.isAlive()).isTrue();
    }
  }

  private void openWhileTaken(int basePort, int taken) throws IOException {
    ClusterRequest request = ClusterRequest.exactly(3, basePort, 1);
    LocalCluster.open(dir.resolve("cluster"), request, good(), () -> 0, port -> port != taken)
        .close();
  }

  @Test
  void theAdviceForABusyPortWorks() throws IOException {
    assertThatThrownBy(() -> openWhileTaken(17400, 17422))
        .isInstanceOfSatisfying(
            OpsException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.IN_USE))
        .hasMessageContainingAll("port 17422", "other ports with --base-port");

    openWhileTaken(17500, 17503);

    assertThatThrownBy(() -> openWhileTaken(17500, 17500))
        .hasMessageContaining("--dir and --base-port");
  }

  @Test
  void aDirectoryThatCannotBeMadeIsBadInput() throws IOException {
    Files.createFile(dir.resolve("cluster"));

    assertThatThrownBy(() -> open(request(1, null, null), good()))
        .isInstanceOf(OpsException.class)
        .hasMessageContainingAll("cluster: Not a directory", "--dir");
  }

  @Test
  void homeDecidesUnlessOnlyTheAccountHasACluster() throws IOException {
    Map<String, String> shell = Map.of("HOME", dir + "/shell");
    Path ofShell = dir.resolve("shell/.silkkv");
    Path ofAccount = dir.resolve(".silkkv");
    assertThat(ClusterDirectory.defaultRoot(Map.of(), dir)).isEqualTo(ofAccount);
    assertThat(ClusterDirectory.defaultRoot(shell, dir)).isEqualTo(ofShell);

    for (Path root : List.of(ofAccount, ofShell)) {
      LocalCluster.open(root, request(1, null, null), good(), () -> 0).close();
      assertThat(ClusterDirectory.defaultRoot(shell, dir)).isEqualTo(root);
    }
  }

  private static int warmUpMillis(LocalCluster cluster, String... settings) throws Exception {
    cluster.directory().writeNodeConfig(cluster.spec(), "n1", true);
    Path file = cluster.directory().configFile("n1");
    return NodeConfigLoader.load(file, Map.of(), List.of(settings), 1L << 30)
        .get(Setting.NODE_WARM_UP_MILLIS);
  }

  @Test
  void nodesWarmUpUnlessThatIsSkipped() throws Exception {
    try (LocalCluster cluster = open(request(3, null, null), good())) {
      Path file = cluster.directory().configFile("n1");
      cluster.directory().writeNodeConfig(cluster.spec(), "n1", true);
      assertThat(file).content().doesNotContain("warm-up-millis");

      cluster.directory().skipWarmUp();

      assertThat(warmUpMillis(cluster)).isZero();
      assertThat(file).content().contains("warm-up-millis: 0");
      assertThat(warmUpMillis(cluster, "node.warm-up-millis=3s")).isEqualTo(3000);
    }
  }
}

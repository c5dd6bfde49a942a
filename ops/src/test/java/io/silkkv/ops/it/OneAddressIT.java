package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.router.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four nodes whose host names, which have underscores, resolve only for themselves. Commands reach
 * one node by its IP address, as through a port-forward.
 */
@Tag("soak")
class OneAddressIT {
  private static final String CLUSTER = new UUID(1, 1).toString();
  private static final List<Integer> NODES = List.of(1, 2, 3, 4);

  private final List<Process> processes = new ArrayList<>();
  private int basePort;

  @TempDir Path dir;

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void anyNodeIsEnough() throws Exception {
    found();
    for (int node : NODES) {
      through(node, "kv", "put", "k" + node, "v", "--cluster-id", CLUSTER).ends(0, "");
      through(node, "kv", "scan", "--snapshot").ends(0, "k" + node);
      through(node, "events").ends(0, "EVENT");
      through(node, "options").ends(0, "node n4");
      through(node, "placement", "explain").ends(0, "n4");
      awaitStatus(node);
    }
    through(4, "shard", "split", 2, "k3").ends(0, "");

    String other = new UUID(2, 2).toString();
    String refusal = "belongs to cluster " + CLUSTER + ", not to " + other;
    through(1, "kv", "del", "--prefix", "k", "--cluster-id", other).ends(2, refusal);
    Invocation.run(Map.of("SILKKV_EXPECTED_CLUSTER_ID", other), "drain", "n1", endpoint(1))
        .ends(2, refusal);
    through(1, "kv", "scan", "--count").ends(0, "4");

    assertRecordingsAndBackupsPass(nodeWithoutData());

    processes.get(2).destroyForcibly().waitFor();
    TestCluster.within(TestCluster.START_LIMIT)
        .untilAsserted(
            () -> through(1, "status").ends(3, "from inside the cluster: connection refused"));
  }

  private void assertRecordingsAndBackupsPass(int node) throws IOException {
    Invocation why = through(node, "why");
    why.ends(0, "");
    assertThat(why.out() + why.err()).doesNotContain("does not answer", "cannot be reached");

    Path backups = dir.resolve("backups");
    through(node, "backup", backups).ends(0, "backup ");
    Path file = Files.writeString(dir.resolve("more.tsv"), "k5\tv\n");
    through(node, "load", "--ingest", file).ends(0, "loaded 1 record from 1 line ");
    try (Following following = new Following(backups, endpoint(node))) {
      following.nextPoint();
    }
    through(node, "kv", "del", "--prefix", "k").ends(0, "");
    through(node, "restore", backups, "--at=latest", "--overwrite", "--yes")
        .ends(0, "restored 5 keys");
  }

  private int nodeWithoutData() {
    try (AdminClient admin =
        new AdminClient(List.of("127.0.0.1:" + port(1)), TestCluster.START_LIMIT)) {
      Shard shard = admin.map().shards().shards().get(0);
      return NODES.stream()
          .filter(node -> shard.replicaOn("n" + node) == null)
          .findFirst()
          .orElseThrow();
    }
  }

  private void found() throws IOException {
    basePort = TestPorts.inARow(50);
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost");
    StringBuilder config = new StringBuilder("cluster:\n  id: " + CLUSTER + "\n  nodes:\n");
    for (int node : NODES) {
      String host = "shop_kv" + node + ".invalid";
      hosts.append(' ').append(host);
      config.append(
          String.format(
              Locale.ROOT,
              "    - {id: n%d, address: '%s:%d', raft-address: '%2$s:%4$d', http-address: '%2$s:%5$d'}\n",
              node,
              host,
              port(node),
              port(node) + 1,
              port(node) + 2));
    }
    Path names = Files.writeString(dir.resolve("hosts"), hosts + "\n");
    Path file = Files.writeString(dir.resolve("node.yaml"), config);
    for (int node : NODES) {
      ProcessBuilder command =
          TestCluster.launcher().command(List.of("node", "--config", file.toString()));
      command
          .environment()
          .putAll(
              Map.of(
                  "SILKKV_JAVA_OPTS",
                  "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + names,
                  "SILKKV_CLUSTER_BOOTSTRAP",
                  "true",
                  "SILKKV_NODE_WARM_UP_MILLIS",
                  "0",
                  "SILKKV_NODE_ID",
                  "n" + node,
                  "SILKKV_NODE_DATA_DIR",
                  dir.resolve("n" + node).toString()));
      processes.add(
          command
              .redirectErrorStream(true)
              .redirectOutput(dir.resolve(node + ".log").toFile())
              .start());
    }
    awaitStatus(1);
    through(1, "placement", "pause").ends(0, "");
  }

  /** The exit code 0 means that all nodes have answered, and that each group has a leader. */
  private void awaitStatus(int node) {
    TestCluster.within(TestCluster.START_LIMIT.multipliedBy(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> through(node, "status").ends(0, "shop_kv4.invalid"));
  }

  private Invocation through(int node, Object... command) {
    return silkkv(
        Stream.concat(Stream.of(command), Stream.of(endpoint(node), "--deadline=60")).toArray());
  }

  private String endpoint(int node) {
    return "--endpoint=127.0.0.1:" + port(node);
  }

  private int port(int node) {
    return basePort + 10 * node;
  }
}

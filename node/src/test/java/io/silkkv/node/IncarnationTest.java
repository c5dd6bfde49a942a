package io.silkkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetShardMapRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with empty data directories, and files that name no cluster id. */
class IncarnationTest {
  private final int ports = TestPorts.inARow(9);
  private final Map<Integer, KvNode> running = new ConcurrentHashMap<>();

  @TempDir private Path dir;

  IncarnationTest() throws IOException {}

  @AfterEach
  void stop() {
    Together.forEach(running.values(), KvNode::close);
    running.clear();
  }

  @Test
  void eachIncarnationOfTheSameFilesDrawsItsOwnClusterIdAndARestartKeepsIt() throws Exception {
    String first = run("a");

    assertThat(run("a")).isEqualTo(first);
    assertThat(run("b")).isNotEqualTo(first);
  }

  @Test
  void foundersWithDifferentListsWaitAndShowBoth() throws Exception {
    ExecutorService starts = Executors.newCachedThreadPool();
    try {
      var one = starts.submit(() -> start("a", 1, List.of(1, 2)));
      var two = starts.submit(() -> start("a", 2, List.of(1, 2, 3)));

      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() ->
              assertThatThrownBy(() -> clusterAt(1))
                  .hasMessageContainingAll(
                      "node n2 lists [n1 at %s, n2 at %s, n3 at %s]"
                          .formatted(address(1, 0), address(2, 0), address(3, 0)),
                      "this node lists [n1 at %s, n2 at %s]"
                          .formatted(address(1, 0), address(2, 0))));
      assertThat(one).isNotDone();
      assertThat(two).isNotDone();
    } finally {
      starts.shutdownNow();
      assertThat(starts.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
    }
  }

  /** Runs two nodes that list each other in opposite orders, and returns their cluster's id. */
  private String run(String disks) throws Exception {
    Together.all(List.of(1, 2), node -> start(disks, node, List.of(node, 3 - node)).ready().get());
    Set<String> ids = running.keySet().stream().map(this::clusterAt).collect(Collectors.toSet());
    stop();
    assertThat(ids).hasSize(1);
    return ids.iterator().next();
  }

  private KvNode start(String disks, int node, List<Integer> listed) throws IOException {
    StringBuilder text = new StringBuilder("cluster:\n  bootstrap: true\n  nodes:\n");
    for (int each : listed) {
      text.append(
          "    - {id: n%s, address: '%s', raft-address: '%s', http-address: '%s'}\n"
              .formatted(each, address(each, 0), address(each, 1), address(each, 2)));
    }
    NodeConfig config =
        NodeConfigLoader.load(
            Files.writeString(dir.resolve(node + ".yaml"), text),
            Map.of(),
            List.of(
                "node.id=n" + node, "node.data-dir=" + dir.resolve(disks + node), "io.policy=none"),
            Capacity.SMALL);
    KvNode started = KvNode.start(config, new FaultHandler(code -> {}), System::nanoTime);
    running.put(node, started);
    return started;
  }

  private String address(int node, int offset) {
    return "127.0.0.1:" + (ports + 3 * (node - 1) + offset);
  }

  private String clusterAt(int node) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(address(node, 0)).usePlaintext().build();
    try {
      return AdminGrpc.newBlockingStub(channel)
          .getShardMap(GetShardMapRequest.getDefaultInstance())
          .getMap()
          .getClusterId()
          .toString(StandardCharsets.ISO_8859_1);
    } finally {
      channel.shutdownNow();
    }
  }
}

package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.node.KvNode;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.local.ClusterDirectory;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.router.FeatureLevel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbooks for disasters and moves, with their own commands and nodes in this JVM. */
@Tag("soak")
class RunbooksIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String JOIN = "cluster.join=true";

  @TempDir Path dir;
  private final Map<Integer, KvNode> running = new ConcurrentHashMap<>();
  private final List<Integer> exited = new CopyOnWriteArrayList<>();

  /** By node: which three of the ports it has. */
  private final Map<Integer, Integer> places = new TreeMap<>();

  private UUID clusterId = new UUID(7, 7);
  private int ports;

  @BeforeEach
  void choosePorts() throws IOException {
    ports = TestPorts.inARow(30);
  }

  @AfterEach
  void stopAll() {
    Together.forEach(List.copyOf(running.keySet()), this::stop);
    assertThat(exited).isEmpty();
  }

  @Test
  void oneKilledNodeOfAnOlderBuildHasAllThatWasInItsLog() throws Exception {
    Release.FIRST.unpackCluster(dir);
    try (ClusterDirectory stored = new ClusterDirectory(dir)) {
      clusterId = stored.read().orElseThrow().spec().clusterId();
    }
    LocalCluster.deleteTree(data(2));
    LocalCluster.deleteTree(data(3));
    assertThat(run("n", ExitCode.BAD_INPUT, "recover", dir.toString()))
        .contains("Kept out for good: n2, n3", "not confirmed")
        .doesNotContain("LOST");
    places.put(1, 1);
    follow("Survivors on one machine", 1, "");
    start(1);
    awaitReady();
    try (KvClient client = client(1)) {
      assertThat(contents(client))
          .hasSize(187)
          .containsKey("sample/z-logged")
          .doesNotContainKey("sample/151");
      assertThat(client.put("sample/z-logged", "newer")).isGreaterThan(1L << 40);
    }
    assertThat(run("y", ExitCode.IN_USE, "recover", data(1).toString())).contains("stop that node");
  }

  @Test
  void oneOfThreeKeepsTheOthersOutAndGrowsBack() throws Exception {
    found(3, "cluster.groups=1");
    try (KvClient client = client(1, 2, 3)) {
      stop(3);
      Map<String, String> written = fill(client);
      try (AdminClient admin = admin(1)) {
        admin.splitShard(2, ByteString.copyFromUtf8("c"));
        admin.mergeShards(3, 4);
        admin.handOver(5, AdminClient.NEW_GROUP);
      }
      for (int node : List.of(1, 2)) {
        stop(node);
      }
      assertThat(follow("Survivors on one machine", 1, "")).doesNotContain("LOST");

      start(3);
      start(1);
      TestCluster.within(LIMIT).until(() -> exited.remove(Integer.valueOf(3)));
      stop(3);
      assertThatThrownBy(() -> start(2)).hasMessageContaining("was recovered");
      awaitReady();
      assertThat(contents(client)).isEqualTo(written);
      stop(1);
      for (int node : List.of(2, 3)) {
        assertThatThrownBy(() -> start(node)).hasMessageContaining("was recovered");
        assertThat(data(node).resolve("shards/2/engine")).exists();
        LocalCluster.deleteTree(data(node));
        start(node, JOIN);
      }
      start(1);
      awaitRegrown(1);
      stop(1);
      assertThat(contents(client)).isEqualTo(written);
      assertThat(client.put("a", "newer")).isGreaterThan(1L << 40);
    }
  }

  @Test
  void twoOfFiveGoOnWithoutTheMetaShardAndOneRange() throws Exception {
    found(5, "cluster.groups=5");
    Map<String, String> written;
    try (KvClient client = client(1, 2, 3)) {
      run("", ExitCode.OK, "user", "add", "shop", "--deadline", "60", "--endpoint", address(1, 0));
      TestCluster.within(LIMIT)
          .until(() ->
              new String(Files.readAllBytes(data(5).resolve("ACCESS")), UTF_8).contains("shop"));
      // So that every write needs n4 or n5, if they have its shard.
      stop(2);
      written = fill(client);
    }
    stopAll();
    for (int node : List.of(4, 5)) {
      follow("Survivors on several machines", node, "--report");
    }
    for (int node : List.of(4, 5)) {
      assertThat(follow("Survivors on several machines", node, "n5.report"))
          .containsOnlyOnce("ALL KEYS")
          .containsPattern("meta\\) +LOST");
      start(node);
    }
    TestCluster.within(LIMIT)
        .untilAsserted(() ->
            assertThat(run("", ExitCode.OK, "user", "list", "--endpoint", address(4, 0)))
                .contains("shop"));
    LocalCluster.deleteTree(data(1));
    start(1, JOIN);
    awaitRegrown(4);
    stop(4);
    written.keySet().removeIf(key -> key.compareTo("f") < 0);
    try (KvClient client = client(1, 5)) {
      assertThat(contents(client)).isEqualTo(written);
      assertThat(client.put("a", "newer")).isGreaterThan(1L << 40);
    }
    assertThat(
            run("", ExitCode.OK, "user", "list", "--deadline", "60", "--endpoint", address(1, 0)))
        .contains("shop");
  }

  @Test
  void oneNodeMovesAndThenAll() throws Exception {
    found(3, "cluster.groups=1");
    Map<String, String> written;
    try (KvClient client = client(1, 2)) {
      stop(3);
      String leftBehind = "node.data-dir=" + dir.resolve("copy");
      Programs.output(dir, "cp", "-a", data(3).toString(), "copy");
      places.put(3, 6);
      assertThatThrownBy(() -> start(3)).hasMessageContaining("silkkv readdress");
      assertThat(follow("Move a node", 3, "")).contains(address(3, 1));
      awaitReady();
      places.put(3, 3);
      assertThatThrownBy(() -> start(3, leftBehind)).hasMessageContaining("outdated copy");
      places.put(3, 6);
      stop(1);
      written = fill(client);
    }
    stopAll();

    places.putAll(Map.of(1, 2, 2, 1, 3, 7));
    for (int node : places.keySet()) {
      follow("Move all nodes", node, "");
    }
    awaitReady();
    stopAll();
    start(1);
    start(3);
    awaitReady();
    try (KvClient client = client(1)) {
      assertThat(contents(client)).isEqualTo(written);
    }

    Programs.output(dir, "cp", "-a", data(2).toString(), "twin");
    start(2);
    awaitReady();
    places.put(2, 8);
    String twin = "node.data-dir=" + dir.resolve("twin");
    run("y", ExitCode.OK, "readdress", "--config", configure(2).toString(), "--set", twin);
    assertThatThrownBy(() -> start(2, twin)).hasMessageContaining("still runs");
  }

  /** Runs those commands of a section that contain a text, on a node's machine. */
  private String follow(String heading, int node, String with) throws IOException {
    List<String> commands =
        Files.readAllLines(Checkout.file("docs/operate/runbooks.md")).stream()
            .dropWhile(line -> !line.endsWith("# " + heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("#"))
            .filter(line -> line.startsWith("silkkv ") && line.contains(with))
            .toList();
    assertThat(commands).isNotEmpty();
    Map<String, Path> paths =
        Map.of(
            "/var/lib/silkkv",
            data(node),
            "node.yaml",
            configure(node),
            "n4.report",
            dir.resolve("n4.report"),
            "n5.report",
            dir.resolve("n5.report"));
    StringBuilder printed = new StringBuilder();
    for (String command : commands) {
      if (command.equals("silkkv node --config node.yaml")) {
        start(node);
      } else {
        String[] words =
            Stream.of(command.replace("--report n4", "--report n" + node).split(" ", -1))
                .skip(1)
                .map(word -> Objects.toString(paths.get(word), word))
                .toArray(String[]::new);
        printed.append(run("y", ExitCode.OK, words));
      }
    }
    return printed.toString();
  }

  private static String run(String answer, int exitCode, String... words) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    Console console =
        new Console(
            new ByteArrayInputStream(answer.getBytes(UTF_8)),
            out,
            out,
            new Console.Terminals(false, false, false),
            System::nanoTime,
            Map.of());
    int code = OpsMain.run(console, words);
    assertThat(code).as("%s", bytes.toString(UTF_8)).isEqualTo(exitCode);
    return bytes.toString(UTF_8);
  }

  private void found(int nodes, String groups) throws IOException {
    IntStream.rangeClosed(1, nodes).forEach(node -> places.put(node, node));
    try {
      Together.all(places.keySet(), node -> start(node, "cluster.bootstrap=true", groups));
    } catch (Exception e) {
      throw new IOException(e);
    }
    awaitReady();
    for (int node : places.keySet()) {
      TestCluster.within(LIMIT)
          .until(() ->
              io.silkkv.v1.ShardMap.parseFrom(Files.readAllBytes(data(node).resolve("SHARD_MAP")))
                      .getFeatureLevel()
                  == FeatureLevel.CURRENT);
    }
  }

  private Path configure(int node) throws IOException {
    StringBuilder yaml =
        new StringBuilder(
            "cluster:\n  id: " + clusterId + "\n  shards: 5\n  split-at: [f, k, p, u]\n  nodes:\n");
    for (int each : places.keySet()) {
      yaml.append(
          "    - {id: n%s, address: '%s', raft-address: '%s', http-address: '%s'}\n"
              .formatted(each, address(each, 0), address(each, 1), address(each, 2)));
    }
    yaml.append(
        "node: {id: n%s, data-dir: '%s', shutdown-millis: 2000}\nio: {policy: none}\n"
            .formatted(node, data(node)));
    return Files.writeString(dir.resolve("node" + node + ".yaml"), yaml);
  }

  private void start(int node, String... settings) throws IOException {
    NodeConfig config =
        NodeConfigLoader.load(configure(node), Map.of(), List.of(settings), Capacity.SMALL);
    running.put(
        node, KvNode.start(config, new FaultHandler(code -> exited.add(node)), System::nanoTime));
  }

  private void stop(int node) {
    running.remove(node).close();
  }

  private void awaitReady() {
    running.values().forEach(node -> assertThat(node.ready()).succeedsWithin(LIMIT));
  }

  private void awaitRegrown(int node) {
    awaitReady();
    try (AdminClient admin = admin(node)) {
      TestCluster.within(LIMIT).until(() -> admin.map().shards().regrowTo() == 0);
      assertThat(admin.map().shards().all()).allMatch(shard -> shard.replicas().size() == 3);
    }
  }

  private Path data(int node) {
    return dir.resolve("n" + node + "/data");
  }

  private String address(int node, int offset) {
    return "127.0.0.1:" + (ports + 3 * places.get(node) + offset);
  }

  private AdminClient admin(int node) {
    return new AdminClient(List.of(address(node, 0)), LIMIT);
  }

  private KvClient client(int... nodes) {
    return KvClient.builder()
        .endpoints(IntStream.of(nodes).mapToObj(node -> address(node, 0)).toList())
        .deadline(Duration.ofMinutes(1))
        .build();
  }

  private static Map<String, String> fill(KvClient client) {
    Map<String, String> written = new TreeMap<>();
    for (char letter = 'a'; letter <= 'z'; letter++) {
      String key = String.valueOf(letter);
      written.put(key, key + "@" + client.put(key, key));
    }
    return written;
  }

  private static Map<String, String> contents(KvClient client) {
    Map<String, String> found = new TreeMap<>();
    try (KvScan scan = client.scan(ScanOptions.all())) {
      scan.forEachRemaining(
          entry -> found.put(entry.keyText(), entry.valueText() + "@" + entry.version()));
    }
    return found;
  }
}

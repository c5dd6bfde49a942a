package io.silkkv.ops.it;

import static io.silkkv.ops.it.TestCluster.within;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.node.KvNode;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.Console;
import io.silkkv.router.ReplicaRef;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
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

/**
 * Commands against nodes in this JVM. Machine 5 + i has ports and a directory of its own, but the
 * node id of machine i.
 */
@Tag("soak")
class OperatorMistakesIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @TempDir Path dir;
  private final Map<Integer, KvNode> running = new ConcurrentHashMap<>();
  private final List<Integer> exits = new CopyOnWriteArrayList<>();
  private String host = "127.0.0.1";
  private int ports;

  @BeforeEach
  void choosePorts() throws IOException {
    ports = TestPorts.inARow(30);
  }

  @AfterEach
  void stopAll() {
    Together.forEach(running.values(), KvNode::close);
    running.clear();
    assertThat(exits).isEmpty();
  }

  private String address(int machine, int offset) {
    return host + ":" + (ports + 3 * machine + offset);
  }

  private void start(int machine, String how, int... members) throws IOException {
    StringBuilder yaml = new StringBuilder("cluster:\n  id: " + new UUID(7, 7) + "\n  nodes:\n");
    for (int m : members) {
      yaml.append(
          "    - {id: n%s, address: '%s', raft-address: '%s', http-address: '%s'}\n"
              .formatted(m % 5, address(m, 0), address(m, 1), address(m, 2)));
    }
    List<String> settings =
        List.of(
            "cluster." + how + "=true",
            "node.id=n" + machine % 5,
            "node.data-dir=" + dir.resolve("data" + machine),
            "io.policy=none",
            "placement.automatic=false",
            "raft.keep-log-entries=10",
            "raft.transfer-rate=256KiB/s");
    Path file = Files.writeString(dir.resolve("node" + machine + ".yaml"), yaml);
    running.put(
        machine,
        KvNode.start(
            NodeConfigLoader.load(file, Map.of(), settings, 640 << 20),
            new FaultHandler(exits::add),
            System::nanoTime));
  }

  private void startAll(int... machines) throws IOException {
    try {
      Together.all(
          IntStream.of(machines).boxed().toList(),
          machine -> start(machine, "bootstrap", machines));
    } catch (Exception e) {
      throw new IOException(e);
    }
    for (int machine : machines) {
      assertThat(running.get(machine).ready()).succeedsWithin(LIMIT);
    }
  }

  private void join(int machine, int known) throws IOException {
    start(machine, "join", known, machine);
    assertThat(running.get(machine).ready()).succeedsWithin(LIMIT);
  }

  private void stop(int machine) {
    running.remove(machine).close();
  }

  private void copy(int machine) throws IOException {
    Path from = dir.resolve("data" + machine);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, dir.resolve("data" + (machine + 5)).resolve(from.relativize(file)));
      }
    }
  }

  private String run(int machine, String command) {
    return run(machine, command, 0);
  }

  private String run(int machine, String command, int exitCode) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    String line = command + " --deadline 30 --endpoint " + address(machine, 0);
    int code =
        OpsMain.run(new Console(out, out, false, System::nanoTime, Map.of()), line.split(" ", -1));
    assertThat(code).as("%s: %s", command, bytes.toString(UTF_8)).isEqualTo(exitCode);
    return bytes.toString(UTF_8);
  }

  private AdminClient admin(int machine) {
    return new AdminClient(List.of(address(machine, 0)), LIMIT);
  }

  private List<String> replicas(int machine) {
    try (AdminClient admin = admin(machine)) {
      return admin.map().shards().byId(2).replicas().stream().map(ReplicaRef::describe).toList();
    }
  }

  @Test
  void aCopyOfAMemberDoesNotStartButHarmlessChangesOfAddressDo() throws IOException {
    startAll(1, 2);
    join(3, 1);
    stop(3);
    copy(3);
    assertThatThrownBy(() -> start(8, "join", 6, 7, 8))
        .hasMessageContaining("names no other member");
    join(8, 1);
    stop(2);
    copy(2);
    assertThatThrownBy(() -> start(7, "join", 6, 7))
        .hasMessageContainingAll("raft-address", "cluster.join=true");
    Files.delete(dir.resolve("data7/SHARD_MAP"));
    assertThatThrownBy(() -> start(7, "join", 6, 7)).hasMessageContaining("raft-address");
    host = "localhost";
    join(2, 1);
  }

  @Test
  void aCopyOfASingleNodeLivesApartAndCanBeDrainedAndForgotten() throws IOException {
    startAll(1);
    run(1, "kv put owner original");
    stop(1);
    copy(1);
    startAll(1);
    startAll(6);
    run(6, "kv put owner copy");
    join(2, 6);
    try (AdminClient original = admin(1)) {
      long term = original.status(address(1, 0)).getReplicas(0).getTerm();
      run(6, "drain n1 --forget --wait 60");
      assertThat(original.status(address(1, 0)).getReplicas(0).getTerm()).isEqualTo(term);
      within(LIMIT).until(() -> !original.status(address(6, 0)).getReady());
    }
    assertThat(run(2, "status")).doesNotContain("n1");
    stop(6);
    assertThat(run(2, "kv get owner")).contains("copy");
    assertThat(run(1, "kv get owner")).contains("original");
  }

  @Test
  void doneMeansDoneThroughEveryEndpointEvenWithAWebProxySet() throws IOException {
    System.setProperty("https.proxyHost", "127.0.0.1");
    System.setProperty("https.proxyPort", Integer.toString(ports));
    System.setProperty("http.nonProxyHosts", "");
    try {
      startAll(1, 2);
      join(3, 1);
      run(3, "shard replace-replica 2 n1 n3 --wait 60");
      assertThat(replicas(1)).containsOnly("n2", "n3");
      run(1, "shard remove-replica 2 n2 --wait 60");
      assertThat(replicas(2)).containsOnly("n3");
      run(2, "shard replace-replica 2 n3 n1 --wait 60");
      assertThat(replicas(3)).containsOnly("n1");
      run(3, "shard add-replica 2 n2 --wait 60");
      run(3, "shard split 2 m --wait 60");
      run(3, "shard transfer-leader 3 n2");
      assertThat(run(3, "shard list")).containsPattern("(?m)^3 +m .* n2 +n1, n2");
    } finally {
      List.of("https.proxyHost", "https.proxyPort", "http.nonProxyHosts")
          .forEach(System::clearProperty);
    }
  }

  @Test
  void aMoveToASlowNodeOrADeadOneIsWithdrawn() throws IOException {
    startAll(1);
    join(2, 1);
    try (KvClient client =
            KvClient.builder().endpoints(List.of(address(1, 0))).deadline(LIMIT).build();
        AdminClient admin = admin(1)) {
      // Minutes' worth of checkpoint.
      SplittableRandom random = new SplittableRandom(1);
      for (int i = 0; i < 256; i++) {
        byte[] value = new byte[256 << 10];
        random.nextBytes(value);
        client.put(("k" + i).getBytes(UTF_8), value);
      }
      admin.flush(address(1, 0));
      within(LIMIT).until(() -> admin.status(address(1, 0)).getReplicas(1).getLogStartIndex() > 0);
      for (boolean dies : List.of(false, true)) {
        within(LIMIT).until(() -> admin.status(address(2, 0)).getReplicasCount() == 0);
        assertThat(run(2, "shard replace-replica 2 n1 n2 --wait 2", 3)).contains("not done");
        within(LIMIT).until(() -> !admin.status(address(1, 0)).getReplicas(1).getVotersSettled());
        if (dies) {
          stop(2);
        }
        run(1, dies ? "drain n2 --forget --wait 60" : "shard cancel 2 --wait 60");
        assertThat(replicas(1)).containsOnly("n1");
        run(1, "kv put a 1");
      }
    }
  }
}

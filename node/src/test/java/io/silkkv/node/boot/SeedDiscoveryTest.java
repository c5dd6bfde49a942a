package io.silkkv.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.KvNode;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.fault.FaultHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that know only their directory, their address and that of a member. */
class SeedDiscoveryTest {
  @TempDir private Path dir;

  private static String freeAddress() throws IOException {
    return "127.0.0.1:" + TestPorts.inARow(3);
  }

  private NodeConfig configure(String data, String address, String... settings) {
    List<String> all = new ArrayList<>();
    all.add("node.data-dir=" + dir.resolve(data));
    all.add("node.address=" + address);
    all.addAll(List.of("engine.memtable-budget-bytes=8MiB", "io.policy=none"));
    all.addAll(List.of(settings));
    return NodeConfigLoader.load(null, Map.of(), all, Capacity.SMALL);
  }

  private static KvNode start(NodeConfig config) {
    return KvNode.start(config, new FaultHandler(code -> {}), System::nanoTime);
  }

  private static NodeConfig complete(NodeConfig config) throws Exception {
    return SeedDiscovery.complete(config, System::nanoTime);
  }

  private static void assertRefused(NodeConfig config, int exitCode, String... words) {
    assertThatThrownBy(() -> complete(config))
        .hasMessageContainingAll(words)
        .isInstanceOfSatisfying(
            StartException.class, e -> assertThat(e.exitCode()).isEqualTo(exitCode));
  }

  @Test
  void joinsRestartsWithoutItsSeedAndTakesNobodysPlaceUnasked() throws Exception {
    String first = freeAddress();
    String second = freeAddress();
    String seed = "cluster.seeds=" + first;
    NodeConfig joining = configure("b", second, seed);
    String name = second.replace(':', '-');
    try (KvNode founder = start(configure("a", first, "cluster.bootstrap=true", "node.id=a"))) {
      founder.ready().get();
      try (KvNode joined = start(joining)) {
        joined.ready().get();
        assertThat(joined.self().id()).isEqualTo(name);
        assertThat(joined.self().http().port()).isEqualTo(joined.self().address().port() + 2);
        Path map = dir.resolve("b/SHARD_MAP");
        Awaitility.await()
            .forever()
            .ignoreExceptions()
            .until(() -> Files.readString(map, StandardCharsets.ISO_8859_1).contains(name));
      }
      try (KvNode again = start(configure("b", second, "cluster.seeds=" + freeAddress()))) {
        again.ready().get();
      }

      assertRefused(configure("c", freeAddress(), seed, "node.id=a"), 2, "already has a node a");
      assertRefused(configure("c", second, seed), 2, "already has a node " + name, "cluster.join");
      assertRefused(configure("c", second, seed, "node.id=c"), 2, "the address of node " + name);
      assertRefused(
          configure("c", freeAddress(), seed, "cluster.id=6f1c2a4e-0000-4000-8000-000000000001"),
          2,
          "but cluster.id is 6f1c2a4e");
      assertRefused(
          configure("c", freeAddress(), "cluster.seeds=" + founder.self().raft()),
          2,
          "not its Raft or HTTP port");
      assertThat(complete(configure("c", second, seed, "cluster.join=true")).self().id())
          .isEqualTo(name);
    }
    assertThat(dir.resolve("c")).doesNotExist();
    assertThat(complete(joining).get(Setting.CLUSTER_ID))
        .isEqualTo(complete(configure("a", first)).get(Setting.CLUSTER_ID));
    assertThat(complete(configure("a", first)).self().id()).isEqualTo("a");
  }

  @Test
  void saysWhatAnEmptyDirectoryNeeds() throws IOException {
    assertRefused(configure("a", freeAddress()), 2, "--join HOST:PORT", "cluster.bootstrap=true");
    String nobody = freeAddress();
    assertRefused(
        configure("a", freeAddress(), "cluster.seeds=" + nobody, "cluster.seed-wait-millis=0"),
        75,
        "cannot join through " + nobody);
  }

  @Test
  void givesItsSeedsUpAfterTheSeedWait() throws IOException {
    NodeConfig config =
        configure(
            "a", freeAddress(), "cluster.seeds=" + freeAddress(), "cluster.seed-wait-millis=90s");
    AtomicLong minutes = new AtomicLong();
    LongSupplier clock = () -> TimeUnit.MINUTES.toNanos(minutes.getAndIncrement());

    assertThatThrownBy(() -> SeedDiscovery.complete(config, clock))
        .hasMessageContaining("cannot join through");
    assertThat(minutes).as("looks at the clock: at the start, and after two tries").hasValue(3);
  }

  @Test
  void listensAtTheGivenRaftAndHttpAddresses() throws IOException {
    int port = TestPorts.inARow(5);
    NodeConfig config =
        configure(
            "a",
            "127.0.0.1:" + port,
            "cluster.bootstrap=true",
            "node.raft-address=127.0.0.1:" + (port + 3),
            "node.http-address=127.0.0.1:" + (port + 4));
    KvNode node = start(config);
    try (node) {
      assertThat(IntStream.range(0, 5).filter(offset -> isOpen(port + offset)))
          .containsExactly(0, 3, 4);
    }
  }

  private static boolean isOpen(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', cluster.seeds=127.0.0.1:7400, give --address",
    "127.0.0.1, cluster.seeds=127.0.0.1:7400, is not host:port",
    "127.0.0.1:7410, cluster.seeds=http://127.0.0.1:7400, is not host:port",
    "127.0.0.1:7410, cluster.seeds=127.0.0.1:7410, names only this node",
    "0.0.0.0:7410, cluster.seeds=127.0.0.1:7400, no address that others can connect to",
    "127.0.0.1:65535, cluster.seeds=127.0.0.1:7400, a lower port",
    "127.0.0.1:7410, node.raft-address=127.0.0.1:7412, must all differ"
  })
  void refusesAddressesThatCannotWork(String address, String setting, String complaint) {
    assertThatThrownBy(() -> configure("a", address, setting))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(complaint);
  }
}

package io.silkkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.boot.StartException;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.router.FeatureLevel;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.ShardMap;
import io.silkkv.v1.WriteRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes in this JVM, each a cluster of one. */
class KvNodeTest {
  private static final int LARGE = 1_500_000;

  @TempDir private Path dir;
  private final FaultHandler faults = new FaultHandler(code -> {});

  private NodeConfig configure(String id, String... settings) throws IOException {
    int port = TestPorts.inARow(3);
    String text =
        """
        cluster:
          id: 6f1c2a4e-0000-4000-8000-000000000001
          bootstrap: true
          nodes:
            - {id: %s, address: "127.0.0.1:%d", raft-address: "127.0.0.1:%d", http-address: "127.0.0.1:%d"}
        engine: {memtable-budget-bytes: 8MiB, block-cache-bytes: 1MiB}
        io: {policy: none}
        raft: {election-timeout-min-millis: 500, election-timeout-max-millis: 750}
        """
            .formatted(id, port, port + 1, port + 2);
    return NodeConfigLoader.load(
        Files.writeString(dir.resolve(id + ".yaml"), text),
        Map.of(),
        Stream.concat(
                Stream.of("node.id=" + id, "node.data-dir=" + dir.resolve(id)), Stream.of(settings))
            .toList(),
        Capacity.SMALL);
  }

  private KvNode start(NodeConfig config) {
    return KvNode.start(config, faults, System::nanoTime);
  }

  private void runUntilReady(NodeConfig config) throws Exception {
    try (KvNode node = start(config)) {
      node.ready().get();
    }
  }

  @Test
  void oneRestartsBesideAnother() throws Exception {
    try (KvNode other = start(configure("n1"))) {
      NodeConfig config = configure("n2");
      runUntilReady(config);
      runUntilReady(config);
      other.ready().get();
    }
    assertThat(faults.fault()).isNull();
  }

  @Test
  void showsWhereASlowWriteWaited() throws Exception {
    NodeConfig config = configure("n1", "requests.slow-millis=1ms");
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(config.self().address().toString()).usePlaintext().build();
    // Each reading of this clock takes a step of time, so that the write is slow on any machine.
    AtomicLong ahead = new AtomicLong();
    AtomicLong step = new AtomicLong();
    try (KvNode node =
        KvNode.start(config, faults, () -> System.nanoTime() + ahead.addAndGet(step.get()))) {
      node.ready().get();
      step.set(200_000);
      WriteRequest.Builder write = WriteRequest.newBuilder();
      write.addMutationsBuilder().getPutBuilder().setKey(ByteString.copyFromUtf8("late"));
      assertThat(KvGrpc.newBlockingStub(channel).write(write.build()).getApplied()).isTrue();
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(page(config, "/slow"))
                  .containsPattern("call=write class=short_write key=\"late\" .* log_sync_ms="));
      assertThat(page(config, "/metrics"))
          .contains("silkkv_call_wait_seconds_count{class=\"short_write\",stage=\"log_sync\"} 1");
    } finally {
      channel.shutdownNow();
    }
  }

  private static String page(NodeConfig config, String route) throws IOException {
    try (InputStream in =
        URI.create("http://" + config.self().http() + route).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void logEntriesAreCompressedUnlessThatIsTurnedOff() throws Exception {
    String logged = "silkkv_io_bytes_total{class=\"log\",direction=\"write\"}";
    assertThat(growthWithALargePut(logged, configure("n1"))).isLessThan(LARGE / 2);
    assertThat(growthWithALargePut(logged, configure("n2", "raft.compress-entries=false")))
        .isGreaterThan(LARGE);
  }

  @Test
  void theSchedulerCountsTheLogUnlessThatIsTurnedOff() throws Exception {
    String counted = "silkkv_io_counted_bytes_total";
    String silk = "io.policy=silk:budget=200MB/s";
    String plain = "raft.compress-entries=false";
    assertThat(growthWithALargePut(counted, configure("n1", silk, plain))).isGreaterThan(LARGE);
    assertThat(growthWithALargePut(counted, configure("n2", silk, plain, "io.count-log=false")))
        .isLessThan(LARGE);
  }

  private long growthWithALargePut(String series, NodeConfig config) throws Exception {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(config.self().address().toString()).usePlaintext().build();
    try (KvNode node = start(config)) {
      node.ready().get();

      long before = metric(config, series);
      WriteRequest.Builder write = WriteRequest.newBuilder();
      write
          .addMutationsBuilder()
          .getPutBuilder()
          .setKey(ByteString.copyFromUtf8("large"))
          .setValue(ByteString.copyFrom(new byte[LARGE]));
      assertThat(KvGrpc.newBlockingStub(channel).write(write.build()).getApplied()).isTrue();
      return metric(config, series) - before;
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void theEnginesGetTheConfiguredVolumeAndMemory() throws Exception {
    NodeConfig plain = configure("n1");
    NodeConfig given =
        configure(
            "n2",
            "io.policy=auto",
            "io.device-rate=8MB/s",
            "io.device-iops=200",
            "engine.memtable-budget-bytes=12MiB");
    KvNode first = start(plain);
    try (first) {
      assertThat(metric(plain, "silkkv_io_device_rate")).isZero();
      assertThat(metric(plain, "silkkv_io_device_iops")).isZero();
      assertThat(metric(plain, "silkkv_memtables_budget_bytes")).isEqualTo(8 << 20);
    }
    KvNode second = start(given);
    try (second) {
      // The scheduler may correct a rate to between a quarter and 16 times of it.
      assertThat(metric(given, "silkkv_io_device_rate")).isBetween(2_000_000L, 128_000_000L);
      assertThat(metric(given, "silkkv_io_device_iops")).isBetween(50L, 3_200L);
      assertThat(metric(given, "silkkv_memtables_budget_bytes")).isEqualTo(12 << 20);
    }
  }

  private static long metric(NodeConfig config, String series) throws IOException {
    return page(config, "/metrics")
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(series.length())))
        .findAny()
        .orElseThrow();
  }

  @Test
  void aVolumeIsMeasuredUnlessTheProbeHasNoTime() throws Exception {
    start(configure("n1", "io.policy=auto", "io.probe-millis=1")).close();
    start(configure("n2", "io.policy=auto", "io.probe-millis=0")).close();

    assertThat(dir.resolve("n1/VOLUME")).exists();
    assertThat(dir.resolve("n2/VOLUME")).doesNotExist();
  }

  @Test
  void theHttpPortAnswersUnderTheConfiguredNamesAndNoOthers() throws Exception {
    try (KvNode node = start(configure("n1", "node.http-hosts=proxy.example"))) {
      assertThat(statusUnder("proxy.example", node)).startsWith("HTTP/1.1 200");
      assertThat(statusUnder("other.example", node)).startsWith("HTTP/1.1 4");
    }
  }

  private static String statusUnder(String name, KvNode node) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.self().http().port())) {
      String request = "GET /status HTTP/1.0\r\nHost: " + name + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void anOnlyReplicaNoticesThatItsLogVolumeWasGivenUp() throws Exception {
    runUntilReady(configure("n1", "node.log-dir=" + Files.createDirectory(dir.resolve("logs"))));
    assertThat(dir.resolve("n1/raft")).doesNotExist();
    Files.delete(dir.resolve("n1/LOG_DIR"));
    NodeConfig onANewVolume =
        configure("n1", "node.log-dir=" + Files.createDirectory(dir.resolve("new")));
    assertThatExceptionOfType(StartException.class)
        .isThrownBy(() -> start(onANewVolume))
        .withMessageContaining("is missing or empty")
        .returns(StartException.DAMAGED, StartException::exitCode);
  }

  @Test
  void refusesTheDataOfANewerRelease() throws Exception {
    NodeConfig config = configure("n1");
    runUntilReady(config);
    try (DataDirectory data =
        DataDirectory.openStopped(new LocalMount(), config.get(Setting.NODE_DATA_DIR))) {
      ShardMap.Builder map = ShardMap.parseFrom(data.readShardMap()).toBuilder();
      data.writeShardMap(map.setFeatureLevel(FeatureLevel.CURRENT + 1).build().toByteArray());
    }
    assertThatExceptionOfType(StartException.class)
        .isThrownBy(() -> start(config))
        .withMessageContaining("use a newer SilkKV")
        .returns(StartException.BAD_INPUT, StartException::exitCode);
  }
}

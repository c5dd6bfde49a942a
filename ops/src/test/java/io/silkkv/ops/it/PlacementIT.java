package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.status.PlacementText;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.IoTraffic;
import io.silkkv.v1.PlacedNode;
import io.silkkv.v1.PlacedShard;
import io.silkkv.v1.PlacementReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of processes grows, splits, balances and repairs itself under load. The test only
 * starts nodes, kills one, and looks. {@code -Dsilkkv.placement.mib} is the size of the data,
 * {@code -Dsilkkv.placement.split-mib} that of a shard, and {@code -Dsilkkv.placement.value-bytes}
 * that of a value.
 */
@Tag("soak")
class PlacementIT {
  private static final long MIB = 1 << 20;
  private static final long BYTES = Long.getLong("silkkv.placement.mib", 64) * MIB;
  private static final long SPLIT_BYTES = Long.getLong("silkkv.placement.split-mib", 8) * MIB;
  private static final int ORDERS = (int) (BYTES / OrderLoad.ITEMS / OrderLoad.ITEM_BYTES);
  private static final Duration LIMIT = Duration.ofSeconds(300 + BYTES / MIB / 5);

  /** Longer than the window and the rest below, so that the planner has had its chance. */
  private static final Duration CALM = Duration.ofSeconds(6);

  /** Of the first node only. The others know nothing but its address. */
  private static final List<String> SETTINGS =
      List.of(
          "cluster.bootstrap=true",
          "cluster.keep-together=2:/",
          "placement.split-bytes=" + SPLIT_BYTES,
          "placement.window-millis=3s",
          "placement.rest-millis=3s",
          "placement.dead-after-millis=10s");

  private final int basePort = TestPorts.inARow(40);
  private final Map<String, Process> nodes = new TreeMap<>();
  private final AdminClient admin =
      new AdminClient(List.of(address("n1"), address("n2")), Duration.ofSeconds(10));
  private final long began = System.nanoTime();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path dir;

  PlacementIT() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    admin.close();
    for (Process node : nodes.values()) {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aClusterGrowsSplitsBalancesAndRepairsItself() throws Exception {
    start("n1");
    await("one node", report -> true);
    try (KvClient client =
            KvClient.builder().endpoints(List.of(address("n1"))).deadline(LIMIT).build();
        OrderLoad load = new OrderLoad(client)) {
      load.fillTo(ORDERS / 20);
      start("n2");
      start("n3");
      await("three replicas", report -> hasThreeReplicas(""));

      load.fillTo(ORDERS);
      say("loaded; the largest shard has %d MiB", largest(admin.placement()) / MIB);
      awaitCalm("splits", report -> largest(report) <= SPLIT_BYTES);

      addFourthNode(load);

      // The coordinator, so that a new one has to find out by itself.
      String victim = admin.placement().getCoordinatorNodeId();
      nodes.remove(victim).destroyForcibly().waitFor();
      say("killed %s", victim);
      await("the repair", report -> hasThreeReplicas(victim));

      start(victim);
      await(
          "the refill",
          report -> node(report, victim).getAnswers() && node(report, victim).getReplicas() > 0);
      assertHolds(client, load.stop());
    }
  }

  private void addFourthNode(OrderLoad load) throws IOException {
    Histogram unused = load.latencies();
    TestCluster.within(LIMIT).pollDelay(CALM.multipliedBy(2)).until(() -> true);
    Histogram before = load.latencies();
    long copiedBefore = copiedBytes();
    start("n4");
    await("the first move", report -> node(report, "n4").getReplicas() > 0);
    unused = load.latencies();
    Histogram during = new Histogram(3);
    PlacementReport balanced =
        awaitCalm(
            "the balance",
            report -> {
              Histogram lately = load.latencies();
              if (report.getUnderWayCount() > 0) {
                during.add(lately);
              }
              return true;
            });
    double share = balanced.getNodesList().stream().mapToLong(PlacedNode::getBytes).sum() / 4.0;
    long held = node(balanced, "n4").getBytes();
    say(
        "n4 holds %.1f %% of its share; %.2f times that share was copied; p99 %.1f ms before, %.1f"
            + " ms during (slowest %.0f and %.0f ms)",
        100 * held / share,
        (copiedBytes() - copiedBefore) / share,
        before.getValueAtPercentile(99) / 1e3,
        during.getValueAtPercentile(99) / 1e3,
        before.getMaxValue() / 1e3,
        during.getMaxValue() / 1e3);
    System.out.print(PlacementText.of(balanced, true));
    assertThat((double) held).isGreaterThan(share / 2);
  }

  private void assertHolds(KvClient client, Map<String, String> notes) {
    ShardMap map = admin.map().shards();
    Map<Long, Long> sizes = new HashMap<>();
    Map<String, String> found = new HashMap<>();
    long items = 0;
    try (KvScan scan = client.scan(ScanOptions.all())) {
      while (scan.hasNext()) {
        KvEntry entry = scan.next();
        String key = new String(entry.key(), UTF_8);
        long shardId = map.find(ByteString.copyFrom(entry.key())).shardId();
        sizes.merge(shardId, (long) entry.value().length, Long::sum);
        if (key.contains("/note")) {
          found.put(key, new String(entry.value(), UTF_8));
        } else if (Arrays.equals(entry.value(), OrderLoad.item(key))) {
          items++;
        }
      }
    }
    assertThat(items).isEqualTo((long) ORDERS * OrderLoad.ITEMS);
    assertThat(found).isEqualTo(notes);
    assertThat(sizes.values()).allMatch(bytes -> bytes <= 2 * SPLIT_BYTES);
    assertThat(map.shards().size()).as("shards").isLessThan((int) (4 * BYTES / SPLIT_BYTES));
    assertThat(map.shards())
        .as("no cut lies within an order")
        .noneMatch(shard -> shard.start().toStringUtf8().matches("order/\\d+/.+"));
    say("all is there, in %d shards", map.shards().size());
  }

  private String address(String nodeId) {
    return "127.0.0.1:" + (basePort + 10 * (nodeId.charAt(1) - '1'));
  }

  private void start(String nodeId) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "node",
                "--data-dir=" + dir.resolve(nodeId),
                "--address=" + address(nodeId),
                "--set=node.id=" + nodeId));
    if (nodeId.equals("n1")) {
      SETTINGS.forEach(setting -> arguments.add("--set=" + setting));
    } else {
      arguments.add("--join=" + address("n1"));
    }
    var log = ProcessBuilder.Redirect.appendTo(dir.resolve(nodeId + ".log").toFile());
    nodes.put(
        nodeId,
        TestCluster.launcher()
            .command(arguments)
            .redirectErrorStream(true)
            .redirectOutput(log)
            .start());
  }

  /** The meta shard too. */
  private boolean hasThreeReplicas(String without) {
    return admin.map().shards().all().stream()
        .allMatch(shard ->
            shard.replicas().size() == 3 && !shard.changing() && shard.replicaOn(without) == null);
  }

  private static long largest(PlacementReport report) {
    return report.getShardsList().stream().mapToLong(PlacedShard::getBytes).max().orElse(0);
  }

  private static PlacedNode node(PlacementReport report, String nodeId) {
    return report.getNodesList().stream()
        .filter(node -> node.getNodeId().equals(nodeId))
        .findFirst()
        .orElseThrow();
  }

  /** What all nodes have written for checkpoints that they received. */
  private long copiedBytes() {
    return nodes.keySet().stream()
        .flatMap(nodeId -> admin.status(address(nodeId)).getIo().getTrafficList().stream())
        .filter(traffic -> traffic.getName().equals("TRANSFER"))
        .mapToLong(IoTraffic::getWrittenBytes)
        .sum();
  }

  private PlacementReport awaitCalm(String what, Predicate<PlacementReport> done) {
    return await(
        what,
        CALM,
        report ->
            done.test(report)
                && report.getWatchingMillis() == 0
                && report.getUnderWayCount() == 0
                && report.getShardsList().stream().allMatch(PlacedShard::getMeasured));
  }

  private void await(String what, Predicate<PlacementReport> done) {
    PlacementReport _ = await(what, Duration.ZERO, done);
  }

  private PlacementReport await(String what, Duration lasting, Predicate<PlacementReport> done) {
    PlacementReport report =
        TestCluster.within(LIMIT)
            .alias(what + "; the logs are in " + dir)
            .pollInterval(Duration.ofMillis(500))
            .during(lasting)
            .until(admin::placement, done);
    say("done: %s", what);
    return Objects.requireNonNull(report);
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void say(String format, Object... values) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    System.out.println(seconds + " s: " + String.format(Locale.ROOT, format, values));
  }
}

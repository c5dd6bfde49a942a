package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.local.Launcher;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@link SampleLevelSix}, and what release 0.2.0 stores beyond it: the gateway's numbered
 * databases, log entries with expiry hints, and the early children of a split. Stored directories
 * were written with it, so what it writes must not change.
 */
final class SampleLevelSeven {
  private static final ByteString CUT = ByteString.copyFromUtf8("r");
  private static final int GATEWAY_KEYS = 2;

  private final TestCluster cluster;
  private final SampleLevelSix levelSix;

  SampleLevelSeven(TestCluster cluster) {
    this.cluster = cluster;
    this.levelSix = new SampleLevelSix(cluster);
  }

  void write(Launcher build) throws Exception {
    // Database 0 gets keys of the same names.
    assertThat(
            levelSix.askGatewayOf(
                build, "SELECT 1", "SET page first", "SELECT 15", "HSET user name Grace"))
        .startsWith("+OK", "+OK", "+OK", ":1");
    levelSix.write(build);
  }

  private double expiredKeys() throws IOException {
    String metric = "silkkv_expired_keys_total ";
    double sum = 0;
    for (String node : cluster.local().spec().nodeIds()) {
      sum +=
          cluster
              .metrics(node)
              .lines()
              .filter(line -> line.startsWith(metric))
              .mapToDouble(line -> Double.parseDouble(line.substring(metric.length())))
              .sum();
    }
    return sum;
  }

  /**
   * Leaves n1 and n2 with early children that lack two writes of their parent. A file is in the way
   * of n3's child, so the leader waits two seconds for n3 to try again. A busy machine may need
   * longer, and then this fails.
   */
  void killWhileASplitIsPrepared() throws Exception {
    // The delete of SampleFeatures' short-lived key carries a hint.
    TestCluster.within(TestCluster.START_LIMIT).until(() -> expiredKeys() > 0);
    KvClient client = cluster.client();
    client.put("region/deleted", "before the split");
    client.put("region/kept", "before the split");
    long parent = map().find(CUT).shardId();
    map().all().forEach(shard -> cluster.lead("n1", shard.shardId()));
    int replicas = cluster.status("n1").getReplicasCount();
    Path root = cluster.local().directory().root();
    Path obstacle = Files.createFile(root.resolve("n3/data/shards/" + (map().highestId() + 1)));
    cluster.admin().splitShard(parent, CUT);
    TestCluster.within(TestCluster.START_LIMIT).until(() -> earlyChildren(root).size() == 2);
    client.delete("region/deleted");
    client.put("region/mirrored", "while it was prepared");
    assertThat(cluster.status("n1").getReplicasList()).as("before the split").hasSize(replicas);
    cluster.killAll();
    Files.delete(obstacle);
  }

  /** The marks of all nodes' early children. */
  static List<Path> earlyChildren(Path root) throws IOException {
    List<Path> marks = new ArrayList<>();
    for (String node : List.of("n1", "n2", "n3")) {
      try (Stream<Path> shards = Files.list(root.resolve(node).resolve("data/shards"))) {
        shards
            .map(shard -> shard.resolve("engine/EARLY"))
            .filter(Files::exists)
            .forEach(marks::add);
      }
    }
    return marks;
  }

  /** Every replica has all that {@link #write} has written. */
  void assertWhole() throws IOException {
    assertWhole(() -> {});
  }

  private void assertWhole(Runnable further) throws IOException {
    levelSix.assertWhole(further);
    assertDatabases(cluster);
  }

  /** After {@link #killWhileASplitIsPrepared} and a start. */
  void assertSplitEndsAndAllIsWhole() throws IOException {
    TestCluster.within(TestCluster.START_LIMIT).until(() -> map().find(CUT).start().equals(CUT));
    assertWhole(() ->
        assertThat(cluster.client().stream(ScanOptions.prefix("region/")))
            .map(entry -> entry.keyText() + ": " + entry.valueText())
            .containsExactly(
                "region/kept: before the split", "region/mirrored: while it was prepared"));
  }

  void assertRestoresInto(TestCluster empty) throws IOException {
    levelSix.assertRestoresInto(empty, GATEWAY_KEYS);
    assertDatabases(empty);
  }

  private static void assertDatabases(TestCluster cluster) throws IOException {
    assertThat(SampleLevelSix.askGateway(cluster, "SELECT 1", "GET page", "EXISTS user"))
        .startsWith("+OK", "$5", "first", ":0");
    assertThat(SampleLevelSix.askGateway(cluster, "SELECT 15", "HGETALL user", "EXISTS page"))
        .startsWith("+OK", "*2", "$4", "name", "$5", "Grace", ":0");
  }

  private ShardMap map() {
    return cluster.admin().map().shards();
  }
}

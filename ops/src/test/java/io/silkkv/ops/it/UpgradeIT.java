package io.silkkv.ops.it;

import static io.silkkv.ops.it.TestCluster.DATA_SHARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.NodeProcess;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes and clients of the {@linkplain Release#previous previous release} beside those of this
 * build.
 */
@Tag("system")
@Needs(Tool.GIT_HISTORY)
@Timeout(value = 30, unit = TimeUnit.MINUTES) // The first test also builds the release.
class UpgradeIT {
  private static final Release PREVIOUS = Release.previous();
  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final Duration SETTLE_LIMIT = Duration.ofMinutes(2);

  @TempDir private Path dir;

  @Test
  void transactionsAndALockOfItsSdkGoOnThroughARollingUpgrade() throws Exception {
    ClusterRequest request = ClusterRequest.exactly(3, TestPorts.inARow(30), 1);
    try (TestCluster cluster =
        SampleFeatures.start(dir.resolve("cluster"), request, install(PREVIOUS.launcher()))) {
      SampleRecording recording = new SampleRecording(cluster);
      recording.writeSlowCall();
      SampleLevelSeven sample = new SampleLevelSeven(cluster);
      sample.write(PREVIOUS.launcher());

      Launcher current = TestCluster.launcher();
      List<String> endpoints = cluster.local().spec().endpoints();
      Map<String, String> acknowledged;
      try (ReleaseLoad load = new ReleaseLoad(PREVIOUS, endpoints, dir.resolve("load.log"))) {
        load.assertGoesOn();
        install(current);
        for (String node : cluster.local().spec().nodeIds()) {
          stop(cluster, node);
          cluster.restart(node);
          leadAndServeAShortLivedClient(cluster, node);
          load.assertGoesOn();
          sample.assertWhole();
          recording.assertHasSlowCall();
          if (node.equals("n2")) {
            Invocation.silkkv("status", cluster).ends(0, "once this release runs on n3");
            try (KvClient client = KvClient.builder().endpoints(endpoints.subList(0, 2)).build()) {
              assertThatThrownBy(() -> client.write(KvBatch.create().max("latest", 1)))
                  .isInstanceOf(KvException.InvalidRequest.class);
            }
            rollBackAndForth(cluster, "n1", current);
            load.assertGoesOn();
          }
        }
        TestCluster.within(SETTLE_LIMIT).until(() -> FeatureLevel.isCurrent(map(cluster)));
        load.assertGoesOn();
        acknowledged = load.stop();
      }
      String token = Files.readString(new SampleFeatures(cluster).watchToken()).strip();
      assertThat(
              Programs.output(
                  PREVIOUS.application(SdkApplication.class, String.join(",", endpoints), token)))
          .isEqualTo(SdkApplication.PRINTS);
      assertOldClientWorks(cluster);

      install(PREVIOUS.launcher());
      stop(cluster, "n1");
      assertThatThrownBy(() -> cluster.restart("n1")).hasMessageContaining("feature level 10");

      install(current);
      cluster.killAll();
      cluster.restartAll();
      for (String node : cluster.local().spec().nodeIds()) {
        assertThat(contentAt(cluster, node)).containsAllEntriesOf(acknowledged);
      }
    }
  }

  private void rollBackAndForth(TestCluster cluster, String node, Launcher current)
      throws Exception {
    for (Launcher build : List.of(PREVIOUS.launcher(), current)) {
      install(build);
      stop(cluster, node);
      cluster.restart(node);
      leadAndServeAShortLivedClient(cluster, node);
    }
  }

  @Test
  @Tag("soak")
  void nodesThatMeetTooOldAReleaseSaySoAndHarmNothing() throws Exception {
    Launcher old = Release.SEVENTH.launcher();
    Launcher current = TestCluster.launcher();
    try (TestCluster cluster = oldCluster(Release.SEVENTH, List.of())) {
      // That release raises the level of a new cluster after it is ready.
      TestCluster.within(SETTLE_LIMIT).until(() -> map(cluster).featureLevel() == 8);
      SampleData.write(cluster);
      stop(cluster, "n1");
      install(current);
      assertThatThrownBy(() -> cluster.restart("n1"))
          .hasMessageContainingAll("exit code 2", "runs release 0.5.0", "Stop all older nodes");
      install(old);
      cluster.restart("n1");
      SampleData.assertWhole(cluster);

      cluster.killAll();
      install(current);
      List<NodeProcess> upgraded = List.of(cluster.node("n1"), cluster.node("n2"));
      for (NodeProcess node : upgraded) {
        node.start(List.of());
      }
      for (NodeProcess node : upgraded) {
        node.awaitReady(TestCluster.START_LIMIT);
      }
      install(old);
      cluster.node("n3").start(List.of());
      TestCluster.within(SETTLE_LIMIT)
          .until(() ->
              cluster.logged("n1", "runs release 0.5.0")
                  && cluster.logged("n2", "runs release 0.5.0"));
      Invocation.silkkv("status", cluster).ends(3, "node n3 runs a release before 0.6.0");

      install(current);
      stop(cluster, "n1");
      cluster.restart("n1");
      cluster.client().put("beside", "an old node");
      stop(cluster, "n3");
      cluster.restart("n3");
      SampleData.assertWhole(cluster);
      assertThat(contentAt(cluster, "n3")).containsEntry("beside", "an old node");
    }
  }

  @Test
  @Tag("soak")
  void splitsAndMergesGoOnThroughARollingUpgrade() throws Exception {
    Launcher current = TestCluster.launcher();
    try (TestCluster cluster = oldCluster(PREVIOUS, List.of());
        SteadyLoad load = new SteadyLoad(cluster.local().spec().endpoints(), DEADLINE)) {

      install(current);
      List<String> nodes = cluster.local().spec().nodeIds();
      for (int i = 0; i < nodes.size(); i++) {
        // An old leader begins this split, and stops at once.
        cluster.lead(nodes.get(i), map(cluster).shards().get(0).shardId());
        long parent = beginSplit(cluster, Character.toString('d' + 6 * i));
        stop(cluster, nodes.get(i));
        cluster.restart(nodes.get(i));
        awaitRest(cluster, parent);
        cluster.lead(nodes.get(i), parent);
        splitAndMerge(cluster, Character.toString('g' + 6 * i));
      }
      Map<String, String> acknowledged = load.stop();
      assertThat(load.failures()).isEmpty();
      for (String node : nodes) {
        assertThat(contentAt(cluster, node)).containsAllEntriesOf(acknowledged);
      }
    }
  }

  @Test
  @Tag("soak")
  void checkpointsPassBothWays() throws Exception {
    Launcher current = TestCluster.launcher();
    List<String> settings = List.of("raft.keep-log-entries=1");
    try (TestCluster cluster = oldCluster(PREVIOUS, settings)) {
      // The only other node that runs must be the source.
      String digest = leaveBehind(cluster, "n1", "n2");
      stop(cluster, "n3");
      install(current);
      assertReturnsThroughACheckpoint(cluster, "n1", digest);

      install(PREVIOUS.launcher());
      digest = leaveBehind(cluster, "n3", "n1");
      stop(cluster, "n2");
      assertReturnsThroughACheckpoint(cluster, "n3", digest);
    }
  }

  private TestCluster oldCluster(Release release, List<String> settings) throws Exception {
    ClusterRequest request = ClusterRequest.exactly(3, TestPorts.inARow(30), 1);
    return TestCluster.start(
        dir.resolve("cluster"), request, install(release.launcher()), settings);
  }

  private static ShardMap map(TestCluster cluster) {
    return cluster.admin().map().shards();
  }

  private static void stop(TestCluster cluster, String node) throws Exception {
    if (cluster.node(node).isAlive()) {
      cluster.node(node).requestStop();
      assertThat(cluster.node(node).awaitExit(DEADLINE)).isTrue();
    }
  }

  /** Writes without a node until the source has purged what it lacks. Returns the data's digest. */
  private static String leaveBehind(TestCluster cluster, String node, String source)
      throws Exception {
    stop(cluster, node);
    cluster.lead(source, DATA_SHARD);
    long seen = cluster.replica(source, DATA_SHARD).getCommittedIndex();
    // More than a segment, also if compressed.
    Random random = new Random(seen);
    for (int i = 0; i < 200; i++) {
      byte[] value = new byte[64 << 10];
      random.nextBytes(value);
      cluster.client().put(("without-" + node + "-" + i).getBytes(StandardCharsets.UTF_8), value);
    }
    cluster.admin().flush(cluster.local().spec().address(source));
    TestCluster.within(SETTLE_LIMIT)
        .until(() -> cluster.replica(source, DATA_SHARD).getLogStartIndex() > seen + 1);
    return cluster.digest().hex();
  }

  private static void assertReturnsThroughACheckpoint(
      TestCluster cluster, String node, String digest) throws Exception {
    cluster.restart(node);
    cluster.lead(node, DATA_SHARD);
    assertThat(cluster.replica(node, DATA_SHARD).getInstalledCheckpoints()).isPositive();
    assertThat(cluster.digest().hex()).isEqualTo(digest);
  }

  /** Returns the id of the parent. */
  private static long beginSplit(TestCluster cluster, String key) {
    ByteString at = ByteString.copyFromUtf8(key);
    long parent = map(cluster).find(at).shardId();
    cluster.admin().splitShard(parent, at);
    return parent;
  }

  private static void splitAndMerge(TestCluster cluster, String key) {
    long parent = beginSplit(cluster, key);
    awaitRest(cluster, parent);
    cluster.admin().mergeShards(parent, map(cluster).find(ByteString.copyFromUtf8(key)).shardId());
    awaitRest(cluster, parent);
  }

  private static void awaitRest(TestCluster cluster, long shard) {
    TestCluster.within(SETTLE_LIMIT).until(() -> map(cluster).atRest(shard));
  }

  private static Map<String, String> contentAt(TestCluster cluster, String node) {
    map(cluster).shards().forEach(shard -> cluster.lead(node, shard.shardId()));
    Map<String, String> content = new HashMap<>();
    try (KvScan scan = cluster.client().scan(ScanOptions.all())) {
      scan.forEachRemaining(entry -> content.put(entry.keyText(), entry.valueText()));
    }
    return content;
  }

  /** Nodes that start from now on are of this build. */
  private Launcher install(Launcher build) throws IOException {
    Path link = dir.resolve("silkkv");
    Files.deleteIfExists(link);
    return new Launcher(Files.createSymbolicLink(link, build.script()), build.javaHome());
  }

  /** An old follower would end at a log entry that it does not know. */
  private static void leadAndServeAShortLivedClient(TestCluster cluster, String node) {
    for (Shard shard : cluster.admin().map().shards().all()) {
      cluster.lead(node, shard.shardId());
    }
    try (KvClient client =
        KvClient.builder()
            .endpoints(cluster.local().spec().endpoints())
            .deadline(DEADLINE)
            .build()) {
      // The leader compresses this entry.
      client.put("led-by", node.repeat(10_000));
      client.put("led-by", node);
      // These commute only at the current level. A new SDK also reads through an old node.
      client.write(KvBatch.create().increment("!led", 1).increment("~led", 1).withoutCounters());
      boolean agree =
          client.transact(tx ->
              tx.get("!led")
                  .orElseThrow()
                  .valueText()
                  .equals(tx.get("~led").orElseThrow().valueText()));
      assertThat(agree).isTrue();
    }
  }

  private void assertOldClientWorks(TestCluster cluster) throws Exception {
    Path file = Files.writeString(dir.resolve("old.tsv"), "old/a\t1\nold/b\t2\n");
    oldClient(cluster, "load", file.toString());
    oldClient(cluster, "kv", "put", "old/c", "3");
    oldClient(cluster, "kv", "del", "old/a");
    assertThat(oldClient(cluster, "kv", "get", "old/b")).isEqualTo("2\n");
    assertThat(oldClient(cluster, "kv", "scan", "--prefix=old/")).isEqualTo("old/b\t2\nold/c\t3\n");
    assertThat(oldClient(cluster, "digest")).contains(cluster.digest().hex());
    assertThat(oldClient(cluster, "status")).contains("n1", "n2", "n3");
  }

  private static String oldClient(TestCluster cluster, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--endpoint=" + cluster.local().spec().address("n1"));
    all.add("--deadline=" + DEADLINE.toSeconds());
    return Programs.output(PREVIOUS.launcher().command(all));
  }
}

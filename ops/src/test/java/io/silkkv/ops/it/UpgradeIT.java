package io.silkkv.ops.it;

import static io.silkkv.ops.it.TestCluster.DATA_SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.ops.local.Launcher;
import io.silkkv.router.Feature;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes and clients of each {@link Release} beside those of this build. Each release has tests of
 * its own, because Maven cannot select one parameter.
 */
@Tag("system")
@Needs(Tool.GIT_HISTORY)
class UpgradeIT {
  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final Duration SETTLE_LIMIT = Duration.ofMinutes(2);

  @TempDir private Path dir;

  private interface Check {
    void run() throws IOException;
  }

  @Test
  @Tag("soak")
  void aClusterIsUpgradedNodeByNodeUnderLoadAndOldClientsGoOn() throws Exception {
    Launcher current = TestCluster.launcher();
    try (TestCluster cluster = oldCluster(Release.FIRST, 3, List.of());
        ReleaseLoad load = load(Release.FIRST, cluster)) {
      load.assertGoesOn();
      SampleData.write(cluster);
      install(current);
      for (String node : cluster.local().spec().nodeIds()) {
        assertThat(map(cluster).groups())
            .as("beside an old node")
            .hasSameSizeAs(map(cluster).all());
        stop(cluster, node);
        // The automatic number would depend on this machine's CPUs.
        cluster.local().restart(node, List.of("cluster.groups=1"), TestCluster.START_LIMIT);
        leadAndServeAShortLivedClient(cluster, node);
        SampleData.assertWhole(cluster);
        load.assertGoesOn();
      }
      TestCluster.within(SETTLE_LIMIT)
          .untilAsserted(
              () -> assertThat(map(cluster).groups()).as("meta and one more").hasSize(2));
      load.assertGoesOn();
      splitMergeAndHandOver(cluster, load);
      Map<String, String> acknowledged = load.stop();
      assertOldClientWorks(Release.FIRST, cluster);
      TestCluster.within(SETTLE_LIMIT).untilAsserted(() -> assertNoOrphans(cluster));

      cluster.killAll();
      cluster.local().start(List.of("cluster.groups=1"), TestCluster.START_LIMIT);
      SampleData.assertWhole(cluster);
      for (String node : cluster.local().spec().nodeIds()) {
        assertThat(contentAt(cluster, node)).containsAllEntriesOf(acknowledged);
      }
    }
  }

  @Test
  @Tag("soak")
  void aClusterWithAllFeaturesIsUpgradedNodeByNodeAndItsSdkGoesOn() throws Exception {
    Release release = Release.SECOND;
    Launcher current = TestCluster.launcher();
    try (TestCluster cluster = oldClusterForSamples(release)) {
      SampleFeatures features = new SampleFeatures(cluster);
      features.write(release.launcher());
      Map<String, String> acknowledged;
      try (ReleaseLoad load = load(release, cluster)) {
        load.assertGoesOn();
        install(current);
        for (String node : cluster.local().spec().nodeIds()) {
          stop(cluster, node);
          cluster.restart(node);
          leadAndServeAShortLivedClient(cluster, node);
          features.assertWhole();
          load.assertGoesOn();
        }
        acknowledged = load.stop();
      }
      String endpoints = String.join(",", cluster.local().spec().endpoints());
      String token = Files.readString(features.watchToken()).strip();
      assertThat(Programs.output(release.application(SdkApplication.class, endpoints, token)))
          .isEqualTo(SdkApplication.PRINTS);
      assertOldClientWorks(release, cluster);

      cluster.killAll();
      cluster.restartAll();
      features.assertWhole();
      for (String node : cluster.local().spec().nodeIds()) {
        assertThat(contentAt(cluster, node)).containsAllEntriesOf(acknowledged);
      }
    }
  }

  @Test
  @Tag("soak")
  void transactionsAndALockGoOnThroughAnUpgradeFromLevelSix() throws Exception {
    try (TestCluster cluster = oldClusterForSamples(Release.THIRD)) {
      SampleLevelSix sample = new SampleLevelSix(cluster);
      sample.write(Release.THIRD.launcher());
      upgradeUnderTransactions(Release.THIRD, 6, cluster, sample::assertWhole);
    }
  }

  @Test
  @Tag("soak")
  void transactionsAndALockGoOnThroughAnUpgradeFromTheFourthRelease() throws Exception {
    try (TestCluster cluster = oldClusterForSamples(Release.FOURTH)) {
      SampleLevelSeven sample = new SampleLevelSeven(cluster);
      sample.write(Release.FOURTH.launcher());
      upgradeUnderTransactions(Release.FOURTH, 7, cluster, sample::assertWhole);
    }
  }

  @Test
  @Tag("soak")
  void transactionsAndALockGoOnThroughAnUpgradeFromTheFifthRelease() throws Exception {
    upgradeWithRecordings(Release.FIFTH, 7);
  }

  @Test
  void transactionsAndALockGoOnThroughAnUpgradeFromTheLatestRelease() throws Exception {
    upgradeWithRecordings(Release.latest(), 8);
  }

  private void upgradeWithRecordings(Release release, int level) throws Exception {
    try (TestCluster cluster = oldClusterForSamples(release)) {
      SampleRecording recording = new SampleRecording(cluster);
      recording.writeSlowCall();
      SampleLevelSeven sample = new SampleLevelSeven(cluster);
      sample.write(release.launcher());
      upgradeUnderTransactions(
          release,
          level,
          cluster,
          () -> {
            sample.assertWhole();
            recording.assertHasSlowCall();
          });
    }
  }

  /** Other tests hold the product to these lists, which proves nothing if a line can be removed. */
  @Test
  void theApiListsKeepEveryLineOfTheLatestRelease() throws Exception {
    try (Stream<Path> released = Files.list(Release.latest().api())) {
      assertThat(released)
          .isNotEmpty()
          .allSatisfy(
              list ->
                  assertThat(Files.readAllLines(Checkout.file("ops/api/" + list.getFileName())))
                      .as("ops/api/%s", list.getFileName())
                      .containsAll(Files.readAllLines(list)));
    }
  }

  /**
   * The load comes from the release's SDK.
   *
   * @param level the release's feature level, which may be that of this build
   */
  private void upgradeUnderTransactions(
      Release release, int level, TestCluster cluster, Check assertWhole) throws Exception {
    Launcher current = TestCluster.launcher();
    List<String> endpoints = cluster.local().spec().endpoints();
    Map<String, String> acknowledged;
    try (ReleaseLoad load =
        new ReleaseLoad(release, TransactionLoad.class, endpoints, dir.resolve("load.log"))) {
      load.assertGoesOn();
      install(current);
      for (String node : cluster.local().spec().nodeIds()) {
        assertThat(map(cluster).featureLevel()).as("beside an old node").isEqualTo(level);
        stop(cluster, node);
        cluster.restart(node);
        leadAndServeAShortLivedClient(cluster, node);
        load.assertGoesOn();
        assertWhole.run();
      }
      TestCluster.within(SETTLE_LIMIT)
          .until(() -> map(cluster).featureLevel() == Feature.SUPPORTED_LEVEL);
      load.assertGoesOn();
      acknowledged = load.stop();
    }
    String token = Files.readString(new SampleFeatures(cluster).watchToken()).strip();
    assertThat(
            Programs.output(
                release.application(SdkApplication.class, String.join(",", endpoints), token)))
        .isEqualTo(SdkApplication.PRINTS);
    assertOldClientWorks(release, cluster);

    cluster.killAll();
    cluster.restartAll();
    for (String node : cluster.local().spec().nodeIds()) {
      assertThat(contentAt(cluster, node)).containsAllEntriesOf(acknowledged);
    }
  }

  @Test
  @Tag("soak")
  void splitsAndMergesGoOnThroughAnUpgradeFromTheThirdRelease() throws Exception {
    assertSplitsAndMergesFailNoCall(Release.THIRD);
  }

  @Test
  @Tag("soak")
  void splitsAndMergesGoOnThroughAnUpgradeFromTheFourthRelease() throws Exception {
    assertSplitsAndMergesFailNoCall(Release.FOURTH);
  }

  @Test
  @Tag("soak")
  void splitsAndMergesGoOnThroughAnUpgradeFromTheFifthRelease() throws Exception {
    assertSplitsAndMergesFailNoCall(Release.FIFTH);
  }

  @Test
  @Tag("soak")
  void splitsAndMergesGoOnThroughAnUpgradeFromTheSixthRelease() throws Exception {
    assertSplitsAndMergesFailNoCall(Release.SIXTH);
  }

  private void assertSplitsAndMergesFailNoCall(Release release) throws Exception {
    Launcher current = TestCluster.launcher();
    try (TestCluster cluster = oldCluster(release, 1, List.of());
        SteadyLoad load = new SteadyLoad(cluster.local().spec().endpoints(), DEADLINE)) {
      TestCluster.within(SETTLE_LIMIT).until(() -> map(cluster).allows(Feature.TRANSACTIONS));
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
  void checkpointsPassToAndFromTheFirstRelease() throws Exception {
    assertCheckpointsPassBothWays(Release.FIRST);
  }

  @Test
  @Tag("soak")
  void checkpointsPassToAndFromTheSecondRelease() throws Exception {
    assertCheckpointsPassBothWays(Release.SECOND);
  }

  @Test
  @Tag("soak")
  void checkpointsPassToAndFromTheThirdRelease() throws Exception {
    assertCheckpointsPassBothWays(Release.THIRD);
  }

  @Test
  @Tag("soak")
  void checkpointsPassToAndFromTheFourthRelease() throws Exception {
    assertCheckpointsPassBothWays(Release.FOURTH);
  }

  @Test
  @Tag("soak")
  void checkpointsPassToAndFromTheFifthRelease() throws Exception {
    assertCheckpointsPassBothWays(Release.FIFTH);
  }

  @Test
  @Tag("soak")
  void checkpointsPassToAndFromTheSixthRelease() throws Exception {
    assertCheckpointsPassBothWays(Release.SIXTH);
  }

  private void assertCheckpointsPassBothWays(Release release) throws Exception {
    Launcher current = TestCluster.launcher();
    List<String> settings = List.of("raft.keep-log-entries=1");
    try (TestCluster cluster = oldCluster(release, 1, settings)) {
      // The only other node that runs must be the source.
      String digest = leaveBehind(cluster, "n1", "n2");
      stop(cluster, "n3");
      install(current);
      assertReturnsThroughACheckpoint(cluster, "n1", digest);

      install(release.launcher());
      digest = leaveBehind(cluster, "n3", "n1");
      stop(cluster, "n2");
      assertReturnsThroughACheckpoint(cluster, "n3", digest);
    }
  }

  private TestCluster oldCluster(Release release, int shards, List<String> settings)
      throws Exception {
    ClusterWish wish = ClusterWish.exactly(3, TestPorts.inARow(30), shards);
    return TestCluster.start(dir.resolve("cluster"), wish, install(release.launcher()), settings);
  }

  private TestCluster oldClusterForSamples(Release release) throws Exception {
    ClusterWish wish = ClusterWish.exactly(3, TestPorts.inARow(30), 1);
    return SampleFeatures.start(dir.resolve("cluster"), wish, install(release.launcher()));
  }

  private ReleaseLoad load(Release release, TestCluster cluster) throws Exception {
    return new ReleaseLoad(
        release,
        ReleaseLoad.Program.class,
        cluster.local().spec().endpoints(),
        dir.resolve("load.log"));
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
    // More than a segment, also if compressed, and more than the 64 entries that an old node
    // purges.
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

  private static void splitMergeAndHandOver(TestCluster cluster, ReleaseLoad load)
      throws IOException {
    ByteString at = ByteString.copyFromUtf8("6");
    cluster.admin().splitShard(DATA_SHARD, at);
    awaitRest(cluster, DATA_SHARD, load);
    assertThat(map(cluster).find(at).start()).isEqualTo(at);

    // The two halves of the old split.
    long left = map(cluster).find(ByteString.copyFromUtf8("s")).shardId();
    long right = map(cluster).find(ByteString.copyFromUtf8("t")).shardId();
    long merged = cluster.admin().mergeShards(left, right);
    awaitRest(cluster, left, load);

    long group = cluster.admin().handOver(merged, AdminClient.NEW_GROUP);
    awaitRest(cluster, merged, load);
    assertThat(map(cluster).byId(merged).groupNumber()).isEqualTo(group);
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

  private static void awaitRest(TestCluster cluster, long shard, ReleaseLoad load)
      throws IOException {
    awaitRest(cluster, shard);
    load.assertGoesOn();
  }

  private static void assertNoOrphans(TestCluster cluster) {
    ShardMap map = map(cluster);
    Set<String> groups = new HashSet<>();
    Set<String> numbers = new HashSet<>();
    for (Shard shard : map.all()) {
      groups.add(shard.groupId().toString());
      numbers.add(Long.toString(shard.groupNumber()));
      numbers.add(Long.toString(shard.shardId()));
    }
    for (String node : cluster.local().spec().nodeIds()) {
      Path data = cluster.local().directory().dataDirectory(node);
      assertThat(data.resolve("raft").toFile().list()).as(node).hasSameElementsAs(groups);
      assertThat(data.resolve("witness").toFile().list()).as(node).hasSameElementsAs(groups);
      assertThat(data.resolve("raft-removed").toFile().list()).as(node).isNullOrEmpty();
      assertThat(data.resolve("shards").toFile().list()).as(node).hasSameElementsAs(numbers);
      for (String number : numbers) {
        if (map.byId(Long.parseLong(number)) == null) {
          assertThat(data.resolve("shards/" + number + "/engine")).doesNotExist();
        }
      }
    }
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
      // The leader must not compress this entry while a follower could not read it.
      client.put("led-by", node.repeat(10_000));
      client.put("led-by", node);
    }
  }

  private void assertOldClientWorks(Release release, TestCluster cluster) throws Exception {
    Path file = Files.writeString(dir.resolve("old.tsv"), "old/a\t1\nold/b\t2\n");
    oldClient(release, cluster, "load", file.toString());
    oldClient(release, cluster, "kv", "put", "old/c", "3");
    oldClient(release, cluster, "kv", "del", "old/a");
    assertThat(oldClient(release, cluster, "kv", "get", "old/b")).isEqualTo("2\n");
    assertThat(oldClient(release, cluster, "kv", "scan", "--prefix=old/"))
        .isEqualTo("old/b\t2\nold/c\t3\n");
    assertThat(oldClient(release, cluster, "digest")).contains(cluster.digest().hex());
    assertThat(oldClient(release, cluster, "status")).contains("n1", "n2", "n3");
  }

  private static String oldClient(Release release, TestCluster cluster, String... arguments)
      throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--endpoint=" + cluster.local().spec().address("n1"));
    all.add("--deadline=" + DEADLINE.toSeconds());
    return Programs.output(release.launcher().command(all));
  }
}

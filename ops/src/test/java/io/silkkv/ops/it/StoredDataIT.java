package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.NodeProcess;
import io.silkkv.router.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Data directories that releases wrote with {@link SampleWriter} open whole. */
@Tag("system")
class StoredDataIT {
  @TempDir private Path dir;

  @Test
  void aKilledClusterOfTheFirstReleaseGoesOn() throws Exception {
    Release.FIRST.unpackCluster(dir);
    try (TestCluster cluster = TestCluster.inThisJvm(dir, SampleData.STORED_CLUSTER)) {
      assertThat(cluster.admin().map().shards().shards()).hasSize(2);
      assertReplayed(cluster);
      SampleData.assertWhole(cluster);
      assertVersionsGoOn(cluster);
    }
  }

  @Test
  void aKilledClusterWithAllFeaturesGoesOnAndItsBackupRestores() throws Exception {
    Release.SECOND.unpackCluster(dir);
    ClusterRequest single = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
    try (TestCluster cluster = TestCluster.inThisJvm(dir, SampleData.STORED_CLUSTER);
        TestCluster empty = TestCluster.inThisJvm(dir.resolve("restored"), single)) {
      SampleFeatures features = new SampleFeatures(cluster);
      assertReplayed(cluster);
      features.assertWhole();
      features.assertRestoresInto(empty, 0);
      assertVersionsGoOn(cluster);
      silkkv("backup", features.backups(), cluster).ends(0, "");
      silkkv("backup", "prune", features.backups(), "--keep=1").ends(0, "");
      silkkv("backup", "verify", features.backups()).ends(0, "");
    }
  }

  @Test
  void aKilledClusterWithBlobFilesAndHashesGoesOnAndItsBackupRestores() throws Exception {
    Release.THIRD.unpackCluster(dir);
    ClusterRequest single = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
    try (TestCluster cluster = TestCluster.inThisJvm(dir, SampleData.STORED_CLUSTER);
        TestCluster empty = TestCluster.inThisJvm(dir.resolve("restored"), single)) {
      SampleLevelSix sample = new SampleLevelSix(cluster);
      assertReplayed(cluster);
      sample.assertWhole();
      sample.assertRestoresInto(empty, 0);
      assertVersionsGoOn(cluster);
    }
  }

  @ParameterizedTest
  @CsvSource({"FOURTH, false", "FIFTH, true", "SIXTH, true", "SEVENTH, true"})
  void aClusterKilledWhileItPreparedASplitFinishesItAndItsBackupRestores(
      Release release, boolean hasRecordings) throws Exception {
    release.unpackCluster(dir);
    assertThat(SampleLevelSeven.earlyChildren(dir)).hasSize(2);
    ClusterRequest single = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
    try (TestCluster cluster = TestCluster.inThisJvm(dir, SampleData.STORED_CLUSTER);
        TestCluster empty = TestCluster.inThisJvm(dir.resolve("restored"), single)) {
      SampleLevelSeven sample = new SampleLevelSeven(cluster);
      assertReplayed(cluster);
      sample.assertSplitEndsAndAllIsWhole();
      sample.assertRestoresInto(empty);
      if (hasRecordings) {
        new SampleRecording(cluster).assertWhole();
      }
      assertVersionsGoOn(cluster);
    }
  }

  @Test
  @Tag("soak")
  void aClusterOfTheEighthReleaseFinishesItsSplitAndItsBackupRestores() throws Exception {
    aClusterKilledWhileItPreparedASplitFinishesItAndItsBackupRestores(Release.EIGHTH, true);
  }

  @ParameterizedTest
  @CsvSource({
    "THIRD, LEVEL_SIX",
    "FOURTH, LEVEL_SEVEN",
    "FIFTH, LEVEL_SEVEN",
    "SIXTH, LEVEL_SEVEN",
    "SEVENTH, LEVEL_SEVEN",
    "EIGHTH, LEVEL_SEVEN"
  })
  void transactionsThatAReleaseLeftOpenEndAsTheirVotesSay(Release release, SampleIntents intents)
      throws Exception {
    release.unpackCluster(dir);
    intents.assertDecided(dir);
  }

  @ParameterizedTest
  @EnumSource(names = {"SIXTH", "SEVENTH", "EIGHTH"})
  void aKilledNodeWithCompressedEntriesAndWaitingRunsGoesOn(Release release) throws Exception {
    release.unpackCluster(dir);
    SampleLevelEight.assertWhole(dir);
  }

  @ParameterizedTest
  @EnumSource(names = {"SEVENTH", "EIGHTH"})
  void aKilledNodeKeepsItsIncarnationIdAndItsTermAfterALoss(Release release) throws Exception {
    release.unpackCluster(dir);
    SampleIncarnation.assertWhole(dir);
  }

  @Test
  void openTransactionsOverRangesEndAsTheirVotesSayAndKeepTheirVersions() throws Exception {
    Release.EIGHTH.unpackCluster(dir);
    SampleLevelNine.assertWhole(dir);
  }

  @Test
  void aKilledNodeKeepsItsSafeguards() throws Exception {
    Release.EIGHTH.unpackCluster(dir);
    new SampleSafeguards(dir).assertWhole();
  }

  /** The test of the prepared split asks {@code why} and {@code slow} about them. */
  @Test
  void storedRecordingsHaveServedCalls() throws Exception {
    Release.EIGHTH.unpackCluster(dir);
    SampleRecording.assertHasServedCalls(dir);
  }

  @Test
  void aStoredUsersTokenHasItsPermissionsAndNoMore() throws Exception {
    Release.SECOND.unpackCluster(dir);
    try (TestCluster cluster = TestCluster.inThisJvm(dir, SampleData.STORED_CLUSTER.withTls())) {
      Map<String, String> trust = Map.of("SILKKV_CACERT", cluster.credentials().ca().toString());
      String token = "--token-file=" + new SampleFeatures(cluster).userToken();
      Invocation.run(trust, "kv", "get", "count/visits", token, "--deadline=60", cluster)
          .ends(0, "42");
      Invocation.run(trust, "kv", "get", "bulk/1", token, "--deadline=60", cluster)
          .ends(ExitCode.DENIED, "shop");
    }
  }

  @Test
  void aKillWhileTheFirstReleaseIsMigratedLosesNothing() throws Exception {
    Release.FIRST.unpackCluster(dir);
    killDuringTheMigration();
    try (TestCluster cluster = TestCluster.inThisJvm(dir, SampleData.STORED_CLUSTER)) {
      SampleData.assertWhole(cluster);
      assertVersionsGoOn(cluster);
    }
  }

  @ParameterizedTest
  @Tag("soak")
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FIRST")
  void aKillWhileALaterReleaseIsMigratedLosesNothing(Release release) throws Exception {
    release.unpackCluster(dir);
    killDuringTheMigration();
    try (TestCluster cluster = TestCluster.inThisJvm(dir, SampleData.STORED_CLUSTER)) {
      switch (release) {
        case SECOND -> new SampleFeatures(cluster).assertWhole();
        case THIRD -> new SampleLevelSix(cluster).assertWhole();
        default -> new SampleLevelSeven(cluster).assertSplitEndsAndAllIsWhole();
      }
      assertVersionsGoOn(cluster);
    }
  }

  /** Kills all nodes as one writes the raised map, and again as another takes it. */
  private void killDuringTheMigration() throws Exception {
    try (TestCluster cluster = TestCluster.notStarted(dir, SampleData.STORED_CLUSTER, List.of())) {
      for (String step : List.of("Raises the shard map", "Uses shard map version")) {
        for (NodeProcess node : cluster.local().nodes()) {
          Files.deleteIfExists(node.logFile());
          cluster.local().directory().writeNodeConfig(cluster.local().spec(), node.id(), false);
          node.setEnvironment(SecondVolume.environment(cluster.local(), node.id()));
          node.start(List.of());
        }
        TestCluster.within(TestCluster.START_LIMIT)
            .pollInterval(Duration.ofMillis(2))
            .until(() -> anyLogged(cluster, step) || anyLogged(cluster, "KvNode - ready"));
        cluster.killAll();
      }
    }
  }

  private static boolean anyLogged(TestCluster cluster, String text) throws IOException {
    return cluster.logged("n1", text) || cluster.logged("n2", text) || cluster.logged("n3", text);
  }

  @Test
  void theMigrationWaitsForNoNodeAndOneThatMissedASplitGetsItsShard() throws Exception {
    Path root = SampleSplit.MISSED.unpack(dir);
    try (TestCluster cluster = TestCluster.notStarted(root, SampleData.STORED_CLUSTER, List.of())) {
      cluster.embedded().start(List.of("n3", "n1"));
      assertThat(cluster.admin().map().shards().featureLevel()).isEqualTo(FeatureLevel.PREVIOUS);
      assertHolds(cluster, "n3", SampleSplit.MISSED.content());

      cluster.embedded().start(List.of("n2"));
      assertHolds(cluster, "n2", SampleSplit.MISSED.content());
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> FeatureLevel.isCurrent(cluster.admin().map().shards()));
    }
  }

  @Test
  void aPendingSplitOfTheFirstReleaseIsRefusedAndRecoveredWhole() throws Exception {
    Path root = SampleSplit.PENDING.unpack(dir);
    try (TestCluster cluster = TestCluster.notStarted(root, SampleData.STORED_CLUSTER, List.of())) {
      List<String> nodes = cluster.local().spec().nodeIds();
      // Which nodes end is open, so it waits for none.
      assertThatThrownBy(() -> cluster.local().start(List.of(), Duration.ZERO))
          .isInstanceOf(OpsException.class);
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> nodes.stream().anyMatch(node -> !cluster.node(node).isAlive()));
      String ended =
          nodes.stream().filter(node -> !cluster.node(node).isAlive()).findAny().orElseThrow();
      assertThat(cluster.node(ended).logFile()).content().contains("silkkv recover");
      cluster.killAll();
    }
    silkkv("recover", root, "--yes").ends(0, "");
    try (TestCluster cluster = TestCluster.inThisJvm(root, SampleData.STORED_CLUSTER)) {
      assertThat(contentOf(cluster)).isEqualTo(SampleSplit.PENDING.content());
    }
  }

  private static void assertHolds(TestCluster cluster, String node, Map<String, String> content) {
    cluster.admin().map().shards().shards().forEach(shard -> cluster.lead(node, shard.shardId()));
    assertThat(contentOf(cluster)).as("at %s", node).isEqualTo(content);
  }

  private static Map<String, String> contentOf(TestCluster cluster) {
    return cluster.client().stream(ScanOptions.all())
        .collect(Collectors.toMap(KvEntry::keyText, KvEntry::valueText));
  }

  private static void assertReplayed(TestCluster cluster) {
    assertThat(cluster.replica("n1", TestCluster.DATA_SHARD).getReplayedEntries()).isPositive();
  }

  private static void assertVersionsGoOn(TestCluster cluster) {
    long version = cluster.client().get("sample/z-logged").orElseThrow().version();
    assertThat(cluster.client().put("sample/z-logged", "newer")).isGreaterThan(version);
  }
}

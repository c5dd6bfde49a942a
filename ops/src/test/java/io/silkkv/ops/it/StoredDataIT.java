package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.local.ClusterWish;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Data directories that releases wrote with {@link SampleData#main} open whole. */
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
    ClusterWish single = ClusterWish.exactly(1, TestPorts.inARow(10), 1);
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
    ClusterWish single = ClusterWish.exactly(1, TestPorts.inARow(10), 1);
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
    ClusterWish single = ClusterWish.exactly(1, TestPorts.inARow(10), 1);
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

  @ParameterizedTest
  @CsvSource({
    "THIRD, LEVEL_SIX",
    "FOURTH, LEVEL_SEVEN",
    "FIFTH, LEVEL_SEVEN",
    "SIXTH, LEVEL_SEVEN",
    "SEVENTH, LEVEL_SEVEN"
  })
  void transactionsThatAReleaseLeftOpenEndAsTheirVotesSay(Release release, SampleIntents intents)
      throws Exception {
    release.unpackCluster(dir);
    intents.assertDecided(dir);
  }

  @ParameterizedTest
  @EnumSource(names = {"SIXTH", "SEVENTH"})
  void aKilledNodeWithCompressedEntriesAndWaitingRunsGoesOn(Release release) throws Exception {
    release.unpackCluster(dir);
    SampleLevelEight.assertWhole(dir);
  }

  @Test
  void aKilledNodeKeepsItsFoundingIdAndItsTermAfterALoss() throws Exception {
    Release.SEVENTH.unpackCluster(dir);
    SampleFounding.assertWhole(dir);
  }

  @Test
  void aStoredUsersTokenHasItsRightsAndNoMore() throws Exception {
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

  private static void assertReplayed(TestCluster cluster) {
    assertThat(cluster.replica("n1", TestCluster.DATA_SHARD).getReplayedEntries()).isPositive();
  }

  private static void assertVersionsGoOn(TestCluster cluster) {
    long version = cluster.client().get("sample/z-logged").orElseThrow().version();
    assertThat(cluster.client().put("sample/z-logged", "newer")).isGreaterThan(version);
  }
}

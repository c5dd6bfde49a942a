package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data directories that older builds wrote with {@link SampleData#main} open whole. */
class StoredDataIT {
  @ParameterizedTest
  @ValueSource(strings = Baseline.COMMIT)
  void aKilledClusterOfAnOlderBuildGoesOn(String commit, @TempDir Path dir) throws Exception {
    Path stored = Checkout.file("ops/src/test/data/cluster-" + commit + ".tar.gz");
    Programs.output(dir, "tar", "-xzf", stored.toString());
    try (TestCluster cluster = TestCluster.inThisJvm(dir, SampleData.STORED_CLUSTER)) {
      assertThat(cluster.admin().map().shards().shards()).hasSize(2);
      assertThat(cluster.replica("n1", TestCluster.DATA_SHARD).getReplayedEntries()).isPositive();
      SampleData.assertWhole(cluster);
      long version = cluster.client().get("sample/z-logged").orElseThrow().version();
      assertThat(cluster.client().put("sample/z-logged", "newer")).isGreaterThan(version);
    }
  }
}

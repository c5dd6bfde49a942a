package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values in blob files, where features meet. */
@Tag("soak")
class LargeValuesIT {
  private static final int VALUE_BYTES = 16 << 10;

  @TempDir Path dir;

  @Test
  void theySurviveSplitMergeBackupAndRestoreAndDeletesFreeThem() throws Exception {
    Path backups = dir.resolve("backups");
    String digest;
    try (TestCluster source = RestoreIT.cluster(dir.resolve("source"), 3, 1)) {
      TestCluster.within(TestCluster.START_LIMIT).until(() -> writesBlobs(source));
      fillAndFlush(source, 2);
      ByteString at = ByteString.copyFromUtf8("m");
      silkkv("shard", "split", TestCluster.DATA_SHARD, "m", source).ends(0, "");
      fillAndFlush(source, 3);
      digest = source.digest().hex();
      long right = source.admin().map().shards().find(at).shardId();
      silkkv("shard", "merge", TestCluster.DATA_SHARD, right, source).ends(0, "");
      assertThat(source.digest().hex()).isEqualTo(digest);
      silkkv("backup", backups, source).ends(0, "");

      source.client().deleteRange(new byte[] {0}, new byte[] {-1});
      long merged = source.admin().map().shards().find(at).shardId();
      TestCluster.within(Duration.ofMinutes(2))
          .until(() -> source.replica("n1", merged).getBlobBytes() < 16L * VALUE_BYTES);
    }
    try (TestCluster target = RestoreIT.cluster(dir.resolve("target"), 1, 1)) {
      silkkv("restore", backups, target).ends(0, "restored");
      assertThat(target.digest().hex()).isEqualTo(digest);
    }
  }

  private static boolean writesBlobs(TestCluster cluster) {
    fillAndFlush(cluster, 1);
    return cluster.local().spec().nodeIds().stream()
        .allMatch(node -> cluster.replica(node, TestCluster.DATA_SHARD).getBlobFiles() > 0);
  }

  private static void fillAndFlush(TestCluster cluster, long seed) {
    RestoreIT.fill(cluster, seed, VALUE_BYTES);
    cluster.local().spec().endpoints().forEach(cluster.admin()::flush);
  }
}

package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.ScanOptions;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.router.ShardMap;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A killed node with what release 0.5.0 stores beyond {@link SampleLevelEight}: the file {@code
 * FOUNDING}, a log across an accepted loss, and partial restore points. Stored directories were
 * written with it, so what it writes must not change.
 */
final class SampleIncarnation {
  private static final String DIRECTORY = "founding";
  private static final ClusterRequest CLUSTER = ClusterRequest.exactly(1, 23_400, 1);
  private static final String[] SETTINGS = {"cluster.groups=1"};
  private static final long TERM_AFTER_A_LOSS = 1_000_000_000_000_000L;

  private SampleIncarnation() {}

  /** Leaves its restore points in {@code archive/partial}. */
  static void write(Path root, Launcher build) throws Exception {
    try (TestCluster cluster =
        TestCluster.start(root.resolve(DIRECTORY), CLUSTER, build, List.of(SETTINGS))) {
      new SampleArchive(cluster, build).writePartial(root.resolve("archive/partial"));
      cluster.killAll();
      Path ban = root.resolve(DIRECTORY).resolve("n1/data/shards/2/vote-ban");
      Files.createFile(Files.createDirectories(ban).resolve("accept-loss"));
      cluster.restartAll();
      cluster.client().put("loss/accepted", "logged");
      cluster.killAll();
    }
  }

  /** Starts the stored node, which must have all of it. */
  static void assertWhole(Path root) throws Exception {
    Path incarnation = root.resolve(DIRECTORY).resolve("n1/data/FOUNDING");
    byte[] stored = Files.readAllBytes(incarnation);
    try (TestCluster cluster = TestCluster.inThisJvm(root.resolve(DIRECTORY), CLUSTER, SETTINGS)) {
      assertThat(cluster.client().stream(ScanOptions.all()))
          .map(entry -> entry.keyText() + ": " + entry.valueText())
          .containsExactly(
              "beside/1: base", "beside/2: change", "bulk/1: 1", "loss/accepted: logged");
      assertThat(cluster.replica("n1", TestCluster.DATA_SHARD).getTerm())
          .isGreaterThan(TERM_AFTER_A_LOSS);
      ShardMap map = cluster.admin().map().shards();
      assertThat(map.incarnationId()).isNotEqualTo(map.clusterId());
    }
    assertThat(incarnation).hasBinaryContent(stored);
  }
}

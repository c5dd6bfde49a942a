package io.silkkv.ops.it;

import static io.silkkv.ops.it.TestCluster.DATA_SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.v1.Event;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk is lost, and nobody has turned {@code cluster.bootstrap} off. */
class WipedFounderIT {
  @Test
  void itHasNoVoteUntilItHasCaughtUp(@TempDir Path dir) throws Exception {
    ClusterWish wish = ClusterWish.exactly(3, TestPorts.inARow(30), 1);
    try (TestCluster cluster = TestCluster.inThisJvm(dir, wish, "cluster.bootstrap=true")) {
      cluster.lead("n1", DATA_SHARD);
      cluster.client().put("key", "acknowledged");
      cluster.awaitCaughtUp("n3", DATA_SHARD);
      cluster.embedded().stop("n3");
      cluster.local().wipe("n3");

      cluster.embedded().start(List.of("n3"));

      cluster.lead("n3", DATA_SHARD);
      assertThat(cluster.admin().events(cluster.local().spec().address("n3")))
          .filteredOn(event -> event.getShardId() == DATA_SHARD)
          .extracting(Event::getKind)
          .containsSubsequence("vote_banned", "votes_again");
      assertThat(cluster.client().get("key").orElseThrow().valueText()).isEqualTo("acknowledged");
    }
  }
}

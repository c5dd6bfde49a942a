package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.ClusterRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class WatchAfterLossIT {
  private static final WatchOptions KEY = WatchOptions.key("k");

  @Test
  void aTokenFromBeforeAnAcceptedLossIsRefusedAndALaterOneWorks(@TempDir Path dir)
      throws Exception {
    ClusterRequest request = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
    try (TestCluster cluster =
        TestCluster.inThisJvm(dir.resolve("cluster"), request, "io.probe-millis=0")) {
      KvClient client = cluster.client();
      WatchToken before = token(client);
      cluster.embedded().stop("n1");
      Files.createFile(
          Files.createDirectories(dir.resolve("cluster/n1/data/shards/2/vote-ban"))
              .resolve("accept-loss"));
      cluster.embedded().start(List.of("n1"));
      TestCluster.within(TestCluster.START_LIMIT).until(() -> client.put("other", "1") > 0);
      WatchToken after = token(client);
      long version = client.put("k", "1");

      assertThatThrownBy(() -> client.watch(KEY.after(before)))
          .isInstanceOf(KvException.HistoryLost.class)
          .hasMessageContaining("a loss was accepted");
      try (KvWatch watch = client.watch(KEY.after(after))) {
        assertThat(watch.next().changes()).extracting(KvChange::version).containsExactly(version);
      }
    }
  }

  private static WatchToken token(KvClient client) {
    try (KvWatch watch = client.watch(KEY)) {
      return watch.token();
    }
  }
}

package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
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
      acceptLoss(dir);
      start(cluster);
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

  @Test
  void noVersionRepeatsAndAWatchEndsAlsoIfItsShardHasLeftTheGroup(@TempDir Path dir)
      throws Exception {
    ClusterRequest request = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
    try (TestCluster cluster =
        TestCluster.inThisJvm(dir.resolve("cluster"), request, "io.probe-millis=0")) {
      KvClient client = cluster.client();
      silkkv("shard", "split", TestCluster.DATA_SHARD, "c", cluster).ends(0, "");
      var _ = token(client);
      Path data = dir.resolve("cluster/n1/data");
      cluster.embedded().stop("n1");
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.toList()) {
          Files.copy(file, dir.resolve("older").resolve(data.relativize(file)));
        }
      }
      start(cluster);
      long seen = LongStream.range(0, 5).map(i -> client.put("k", "lost")).max().orElseThrow();
      WatchToken before = token(client);

      cluster.embedded().stop("n1");
      Files.move(data, dir.resolve("lost"));
      Files.move(dir.resolve("older"), data);
      acceptLoss(dir);
      start(cluster);

      assertThat(LongStream.range(0, 10).map(i -> client.put("k", "new")).min().orElseThrow())
          .isGreaterThan(seen);
      silkkv("shard", "handover", 3, "new", cluster).ends(0, "");
      assertThatThrownBy(
              () -> {
                try (KvWatch watch = client.watch(KEY.after(before))) {
                  var _ = watch.next();
                }
              })
          .isInstanceOf(KvException.HistoryLost.class)
          .hasMessageContaining("has lost writes");
    }
  }

  private static void acceptLoss(Path dir) throws IOException {
    Path ban = Files.createDirectories(dir.resolve("cluster/n1/data/shards/2/vote-ban"));
    Files.createFile(ban.resolve("accept-loss"));
  }

  private static void start(TestCluster cluster) throws Exception {
    cluster.embedded().start(List.of("n1"));
    TestCluster.within(TestCluster.START_LIMIT).until(() -> cluster.client().put("other", "1") > 0);
  }

  private static WatchToken token(KvClient client) {
    try (KvWatch watch = client.watch(KEY)) {
      return watch.token();
    }
  }
}

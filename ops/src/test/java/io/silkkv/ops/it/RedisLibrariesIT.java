package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.resp.RespServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unchanged lock and rate-limit libraries from npm, on two gateways, while a leader is killed. */
@Tag("system")
@Needs(Tool.NODE_JS)
class RedisLibrariesIT {
  @Test
  void aLockHasOneHolderAndALimiterAdmitsExactlyItsLimit(@TempDir Path dir) throws Exception {
    for (String file : List.of("package.json", "package-lock.json", "failover.js")) {
      Files.copy(Checkout.file("ops/src/test/redis-libraries/" + file), dir.resolve(file));
    }
    Programs.output(dir, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
    try (TestCluster cluster = TestCluster.start(dir.resolve("cluster"), 1, List.of());
        RespServer first = gateway(cluster);
        RespServer second = gateway(cluster)) {
      Process load =
          new ProcessBuilder("node", "failover.js", port(first), port(second))
              .directory(dir.toFile())
              .redirectErrorStream(true)
              .start();
      try (BufferedReader said = load.inputReader(StandardCharsets.UTF_8)) {
        assertThat(said.readLine()).isEqualTo("under load");
        cluster.node(cluster.leader(TestCluster.DATA_SHARD)).kill();
        load.getOutputStream().close();

        assertThat(said.lines().toList())
            .containsExactly("most holders: 1", "lost updates: 0", "admitted of 30 calls: 20");
      } finally {
        load.destroyForcibly();
      }
    }
  }

  private static RespServer gateway(TestCluster cluster) throws IOException {
    return RespServer.builder(() ->
            KvClient.builder()
                .endpoints(cluster.local().spec().endpoints())
                .deadline(Duration.ofMinutes(1)))
        .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .start();
  }

  private static String port(RespServer gateway) {
    return Integer.toString(gateway.address().getPort());
  }
}

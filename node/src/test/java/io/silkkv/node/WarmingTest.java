package io.silkkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.boot.NodeOptions;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.platform.config.Configs;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WarmingTest {
  @TempDir private Path dir;

  @Test
  void aRestartBesideStoppedNodesWarmsUpOnlyIfThatIsAskedFor() throws IOException {
    assumeTrue(dir.toFile().getUsableSpace() > 2L << 30, "a nearly full disk gets no warm-up");

    assertThat(rehearses()).isFalse();
    assertThat(rehearses("node.warm-up-after-outage=true")).isTrue();
  }

  /** Each reading of the clock takes a day, so a rehearsal ends as soon as it has its directory. */
  private boolean rehearses(String... settings) throws IOException {
    NodeConfig config = firstOfTwo(settings);
    AtomicBoolean rehearsed = new AtomicBoolean();
    AtomicLong days = new AtomicLong();
    LongSupplier clock =
        () -> {
          rehearsed.compareAndSet(false, Files.exists(dir.resolve("warm-up")));
          return TimeUnit.DAYS.toNanos(days.incrementAndGet());
        };
    var stored = new ShardMapHolder(NodeOptions.initialMap(config), true);
    Warming.run(config, stored, NodeTls.OFF, 1, clock);
    return rehearsed.get();
  }

  private NodeConfig firstOfTwo(String... settings) throws IOException {
    int port = TestPorts.inARow(6);
    Map<Setting<?>, Object> given = Configs.parse(settings);
    given.put(Setting.CLUSTER_NODES, List.of(member("n1", port), member("n2", port + 3)));
    given.put(Setting.NODE_ID, "n1");
    given.put(Setting.NODE_DATA_DIR, dir.toString());
    return Configs.of(given);
  }

  private static Map<String, String> member(String id, int port) {
    return Map.of(
        "id", id,
        "address", "127.0.0.1:" + port,
        "raft-address", "127.0.0.1:" + (port + 1),
        "http-address", "127.0.0.1:" + (port + 2));
  }
}

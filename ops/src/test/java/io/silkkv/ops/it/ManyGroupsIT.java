package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.local.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many Raft groups in each of three processes.
 *
 * <p>{@code -Dsilkkv.groups=100} for as many as the product promises; a usual build takes fewer.
 */
@Tag("long")
class ManyGroupsIT {
  private static final int SHARDS = Integer.getInteger("silkkv.groups", 24);

  /** Longer than any election timeout, as a collection of garbage may take that went wrong. */
  private static final Duration PAUSE = Duration.ofSeconds(6);

  /** At least one for each shard: shards are cut evenly over pairs of these characters. */
  private static List<String> keys() {
    String digits = "0123456789abcdefghijklmnopqrstuvwxyz";
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < digits.length(); i++) {
      for (int j = 0; j < digits.length(); j += 4) {
        keys.add("" + digits.charAt(i) + digits.charAt(j));
      }
    }
    return keys;
  }

  private static void writeAll(TestCluster cluster, String value) {
    for (String key : keys()) {
      cluster.client().put(key, value);
    }
  }

  private static void assertAll(TestCluster cluster, String value) {
    for (String key : keys()) {
      assertThat(cluster.client().get(key).orElseThrow().valueText()).as(key).isEqualTo(value);
    }
  }

  @Test
  void manyGroupsStartStopAndOutliveAPauseOfOneProcess(@TempDir Path dir) throws Exception {
    try (TestCluster cluster =
        TestCluster.start(dir.resolve("cluster"), SHARDS, List.of("raft.session-bytes=16MiB"))) {
      writeAll(cluster, "first");
      // All at once, as after a power cut.
      cluster.killAll();
      cluster.restartAll();
      assertAll(cluster, "first");

      NodeProcess paused = cluster.node("n2");
      long pid = paused.pid();
      paused.pause();
      long end = System.nanoTime() + PAUSE.toNanos();
      try {
        for (int round = 0; round == 0 || System.nanoTime() - end < 0; round++) {
          writeAll(cluster, "second");
        }
      } finally {
        paused.resume();
      }
      cluster.awaitLeaders();
      assertAll(cluster, "second");
      assertThat(paused.isAlive()).isTrue();
      assertThat(cluster.node("n2").pid()).isEqualTo(pid);
      for (NodeProcess node : cluster.local().nodes()) {
        node.requestStop();
      }
      for (NodeProcess node : cluster.local().nodes()) {
        assertThat(node.awaitExit(Duration.ofSeconds(90))).as(node.id()).isTrue();
        assertThat(node.exitCode()).as(node.id()).isZero();
      }
    }
  }
}

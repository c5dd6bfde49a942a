package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class WarmUpIT {
  private static final List<String> WARM = List.of("node.warm-up-millis=80s");

  @Test
  void aNodeWarmsUpUnlessAQuorumWaitsAndLeavesNothingBehind(@TempDir Path dir) throws Exception {
    try (TestCluster cluster = TestCluster.start(dir, 1, List.of())) {
      cluster.client().put("key", "value");
      NodeProcess node = cluster.node("n1");
      Path scratch = cluster.local().directory().dataDirectory("n1").resolve("warm-up");

      node.kill();
      node.start(WARM);
      TestCluster.within(TestCluster.START_LIMIT).until(() -> Files.exists(scratch));
      node.kill();
      cluster.local().restart("n1", WARM, Duration.ofMinutes(3));
      assertThat(node.logFile()).content().containsPattern("warmed up for .*: [1-9][0-9]* calls");
      assertThat(scratch).doesNotExist();

      node.kill();
      cluster.node("n2").kill();
      long warmUps = warmUps(node);
      cluster.local().restart("n1", WARM, TestCluster.START_LIMIT);
      assertThat(warmUps(node)).isEqualTo(warmUps);

      node.kill();
      cluster.node("n3").kill();
      node.start(WARM);
      cluster.local().restart("n3", WARM, TestCluster.START_LIMIT);
      assertThat(warmUps(node)).isEqualTo(warmUps);

      try (KvScan all = cluster.client().scan(ScanOptions.all())) {
        assertThat(all.next().valueText()).isEqualTo("value");
        assertThat(all.hasNext()).isFalse();
      }
    }
  }

  private static long warmUps(NodeProcess node) throws IOException {
    return Files.readAllLines(node.logFile()).stream()
        .filter(l -> l.contains("warming up"))
        .count();
  }
}

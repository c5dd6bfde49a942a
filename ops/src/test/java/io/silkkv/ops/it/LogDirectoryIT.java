package io.silkkv.ops.it;

import static io.silkkv.ops.it.TestCluster.START_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An only replica, which nobody can help: what it has acknowledged must be in its own log. */
@Tag("soak")
class LogDirectoryIT {
  @TempDir Path dir;

  @Test
  void writesSurviveKillsWhileTheLogsMoveOutAreRecoveredAndMoveBack() throws Exception {
    Path logs = Files.createDirectory(dir.resolve("logs"));
    List<String> apart = List.of("node.log-dir=" + logs);
    try (TestCluster cluster =
        TestCluster.start(dir.resolve("cluster"), 1, 1, List.of("io.policy=none"))) {
      Path data = cluster.local().directory().dataDirectory("n1");
      cluster.client().put("before", "1");

      killAndStart(cluster, apart);
      cluster.client().put("apart", "1");
      assertThat(data.resolve("raft")).isEmptyDirectory();
      assertThat(logs.resolve("raft")).isNotEmptyDirectory();

      killAndStart(cluster, apart);
      assertHas(cluster, "before", "apart");
      cluster.client().put("only-logged", "1");

      assertThatThrownBy(() -> killAndStart(cluster, List.of()))
          .hasMessageContaining("node.log-dir is not set");
      assertThat(cluster.node("n1").exitCode()).isEqualTo(2);

      Invocation.silkkv("recover", data, "--yes").ends(0, "");
      assertThat(logs.resolve("raft/before-recovery-1")).isNotEmptyDirectory();
      killAndStart(cluster, apart);
      cluster.client().put("recovered", "1");

      killAndStart(cluster, List.of("node.log-dir=" + data));
      assertHas(cluster, "before", "apart", "only-logged", "recovered");
      assertThat(logs.toFile().list()).containsExactly("LOCK");
    }
  }

  private static void killAndStart(TestCluster cluster, List<String> settings) throws Exception {
    cluster.killAll();
    List<String> all = new ArrayList<>(settings);
    all.add("io.policy=none");
    cluster.local().restart("n1", all, START_LIMIT);
  }

  private static void assertHas(TestCluster cluster, String... keys) {
    for (String key : keys) {
      assertThat(cluster.client().get(key)).as(key).isPresent();
    }
  }
}

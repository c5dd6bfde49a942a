package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.chaos.sabotage.SabotageAgent;
import io.silkkv.ops.chaos.sabotage.SabotagedLauncher;
import io.silkkv.ops.device.RamDisk;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real file system loses what was not synced. The node is alone, so no peer hides a loss. */
@Tag("system")
@Needs(Tool.LOOP_DEVICES)
class PowerCutIT {
  private static final List<String> KEYS = IntStream.range(0, 50).mapToObj(i -> "k" + i).toList();
  private static final List<String> SETTINGS =
      List.of("io.probe-millis=0", "node.disk-reserve-bytes=16MiB");

  @TempDir private Path dir;

  @Test
  void everyAcknowledgedWriteSurvives() throws Exception {
    assertThat(survivors(TestCluster.launcher())).isEqualTo(KEYS);
  }

  @Test
  void aNodeThatAcknowledgesBeforeTheFsyncIsFoundOut() throws Exception {
    Launcher sabotaged = SabotagedLauncher.of(dir, SabotageAgent.class, "ACK_BEFORE_FSYNC");
    assertThat(survivors(sabotaged)).isNotEqualTo(KEYS);
  }

  private List<String> survivors(Launcher launcher) throws Exception {
    RamDisk disk =
        RamDisk.journaled(Files.createDirectory(dir.resolve("ram")), dir.resolve("disk"));
    try {
      disk.create(256 << 20);
      Path root = disk.directory().resolve("cluster");
      ClusterRequest wish = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
      try (TestCluster cluster = TestCluster.start(root, wish, launcher, SETTINGS)) {
        cluster.client().put("first", "before the last sync");
        Programs.output(dir, "sync", "--file-system", root.toString());
        KEYS.forEach(key -> cluster.client().put(key, "acknowledged"));
        disk.cutPower();
        cluster.killAll();
      }
      disk.restorePower();
      try (TestCluster cluster = TestCluster.start(root, wish, TestCluster.launcher(), SETTINGS)) {
        return KEYS.stream().filter(key -> cluster.client().get(key).isPresent()).toList();
      }
    } finally {
      disk.remove();
    }
  }
}

package io.silkkv.ops.it;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.chaos.cluster.ProcessCluster;
import io.silkkv.ops.local.ClusterRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a machine does to processes, and needs root or tools: its power is cut, so that the disks
 * forget what was not synced; disks are full; clocks are wrong.
 *
 * <p>{@code -Dsilkkv.chaos.seconds=N} gives each of them more time than a usual build does.
 */
@Tag("soak")
@Needs(Tool.LOOP_DEVICES)
class ChaosMachineIT {
  private static final long DISK_BYTES = 512L << 20;
  private static final List<String> NEMESES =
      List.of(
          "power-cut",
          "dead-disk",
          "hung-disk",
          "full-disk",
          "filled-disk",
          "returning-volumes",
          "clock");

  private final long seed = Seeded.ofThisRun();
  private final int seconds = Integer.getInteger("silkkv.chaos.seconds", 15);

  @Test
  void nothingAcknowledgedIsLostWithoutPowerOrSpaceOrTheRightTime(@TempDir Path dir)
      throws Exception {
    try (ProcessCluster cluster =
        ProcessCluster.open(
            dir.resolve("cluster"),
            ClusterRequest.exactly(3, TestPorts.inARow(30), 2),
            new ProcessCluster.Options(ChaosIT.SETTINGS, DISK_BYTES, TestCluster.launcher(), seed),
            System::nanoTime)) {
      ChaosIT.run(cluster, NEMESES, seconds, seed);
    }
  }
}

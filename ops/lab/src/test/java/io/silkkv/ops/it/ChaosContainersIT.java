package io.silkkv.ops.it;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.chaos.cluster.DockerCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quick profile of the chaos suite in containers: partitions, disks, processors. */
@Tag("system")
@Needs({Tool.CONTAINERS, Tool.LOOP_DEVICES})
class ChaosContainersIT {
  private static final int SECONDS_EACH = 12;
  private static final List<String> NEMESES =
      List.of(
          "kill",
          "kill-all",
          "stop",
          "pause",
          "partition-majority",
          "partition-minority",
          "partition-one-way",
          "partition-bridge",
          "isolate",
          "slow-disk",
          "full-disk",
          "dead-disk",
          "slow-cpu",
          "little-memory",
          "rolling-restart");

  private final long seed = Seeded.ofThisRun();

  @Test
  void containersKeepEveryPromiseWhateverHappensToThem(@TempDir Path dir) throws Exception {
    String image = Image.build();
    try (DockerCluster cluster =
        new DockerCluster(
            dir.resolve("cluster"),
            new DockerCluster.Options(image, 3, 4, ChaosIT.SETTINGS),
            System::nanoTime)) {
      ChaosIT.run(cluster, NEMESES, SECONDS_EACH, seed);
    }
  }
}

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

/** Chaos in containers: crashes, partitions, disks, processors and memory. */
@Tag("system")
@Needs({Tool.CONTAINERS, Tool.LOOP_DEVICES})
class ChaosContainersIT {
  private static final int SECONDS_EACH = 12;
  private final long seed = Seeded.ofThisRun();

  @Test
  void containersKeepEveryPromiseThroughOneFaultOfEachKind(@TempDir Path dir) throws Exception {
    run(dir, "kill-all", "pause", "partition-majority", "full-disk");
  }

  @Test
  @Tag("soak")
  void containersKeepEveryPromiseThroughTheOtherFaults(@TempDir Path dir) throws Exception {
    run(
        dir,
        "kill",
        "stop",
        "partition-minority",
        "partition-one-way",
        "partition-bridge",
        "isolate",
        "slow-disk",
        "dead-disk",
        "slow-cpu",
        "little-memory",
        "rolling-restart");
  }

  private void run(Path dir, String... nemeses) throws Exception {
    String image = Image.build();
    try (DockerCluster cluster =
        new DockerCluster(
            dir.resolve("cluster"),
            new DockerCluster.Options(image, 3, 4, ChaosIT.SETTINGS),
            System::nanoTime)) {
      ChaosIT.run(cluster, List.of(nemeses), SECONDS_EACH, seed);
    }
  }
}

package io.silkkv.ops.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.chaos.cluster.ProcessCluster;
import io.silkkv.ops.chaos.report.ChaosText;
import io.silkkv.ops.chaos.run.ChaosPlan;
import io.silkkv.ops.chaos.run.ChaosResult;
import io.silkkv.ops.chaos.run.ChaosRun;
import io.silkkv.ops.chaos.sabotage.FsyncAgent;
import io.silkkv.ops.chaos.sabotage.SabotagedLauncher;
import io.silkkv.ops.local.ClusterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A disk that cannot sync: the node must end itself, because what it said to be durable may not be,
 * and nothing that was acknowledged may be lost.
 */
@Tag("soak")
class FsyncFaultIT {
  private static final Duration LONGEST = Duration.ofSeconds(30);

  private static void strike(Scene scene, Path root) throws IOException, InterruptedException {
    String victim = scene.victim();
    scene.with(
        List.of(victim),
        () -> {
          Path trigger = root.resolve(victim).resolve(FsyncAgent.TRIGGER);
          Files.createFile(trigger);
          try {
            // Tables are rare, and this one may be the last thing that the node does.
            DataFaults.flush(scene, victim);
            DiskFaults.endsItself(scene, victim);
          } finally {
            Files.delete(trigger);
            scene.revive(List.of(victim));
          }
        });
  }

  /** The log syncs through the first of these classes, tables and votes through the second. */
  @ParameterizedTest
  @ValueSource(strings = {"FileChannelImpl", "SimpleAsynchronousFileChannelImpl"})
  void aNodeWhoseDiskCannotSyncEndsItselfAndNothingIsLost(String channel, @TempDir Path dir)
      throws Exception {
    long seed = Seeded.ofThisRun();
    Path root = dir.resolve("cluster");
    try (ProcessCluster cluster =
        ProcessCluster.open(
            root,
            ClusterRequest.exactly(3, TestPorts.inARow(30), 2),
            new ProcessCluster.Options(
                List.of("engine.memtable-bytes=2MiB"),
                0,
                SabotagedLauncher.of(dir, FsyncAgent.class, channel),
                seed),
            System::nanoTime)) {
      Nemeses.Kind kind =
          new Nemeses.Kind(
              "fsync-failure", "fsync fails", scene -> strike(scene, root), any -> true);
      ChaosPlan plan =
          new ChaosPlan(
              List.of(kind),
              ChaosPlan.Order.RANDOM,
              Duration.ofSeconds(12),
              Strikes.Pace.upTo(LONGEST, Duration.ofSeconds(1)),
              ChaosPlan.Load.of(200, 12),
              seed,
              ChaosPlan.Goal.VERDICT);
      ChaosResult result = new ChaosRun(plan, cluster, System::nanoTime, System.out::println).run();
      assertThat(result.strikes()).isNotEmpty();
      assertThat(result.findings()).as(ChaosText.of(result)).isEmpty();
    }
  }
}

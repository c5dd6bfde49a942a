package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.ops.chaos.cluster.ProcessCluster;
import io.silkkv.ops.chaos.nemesis.Nemeses;
import io.silkkv.ops.chaos.nemesis.Strikes;
import io.silkkv.ops.chaos.report.ChaosText;
import io.silkkv.ops.chaos.run.ChaosPlan;
import io.silkkv.ops.chaos.run.ChaosResult;
import io.silkkv.ops.chaos.run.ChaosRun;
import io.silkkv.ops.local.ClusterRequest;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quick profile of the chaos suite: each nemesis in its turn, judged by itself. */
@Tag("soak")
class ChaosIT {
  private static final int RATE = 150;
  static final List<String> SETTINGS =
      List.of(
          "engine.memtable-bytes=2MiB",
          "engine.options=target-file-bytes=1MiB",
          "raft.keep-log-entries=64",
          "raft.unflushed-log-bytes=2MiB",
          "node.warm-up-millis=0",
          "cluster.groups=3");

  private final long seed = Seeded.ofThisRun();

  static void run(ChaosCluster cluster, List<String> nemeses, int secondsEach, long seed)
      throws Exception {
    Duration length = Duration.ofSeconds((long) secondsEach * nemeses.size());
    run(cluster, nemeses, ChaosPlan.Order.TURNS, length, seed);
  }

  static void run(
      ChaosCluster cluster, List<String> nemeses, ChaosPlan.Order order, Duration length, long seed)
      throws Exception {
    System.out.println("chaos seed " + seed);
    ChaosPlan plan =
        new ChaosPlan(
            Nemeses.named(nemeses, cluster),
            order,
            length,
            Strikes.Pace.upTo(Duration.ofSeconds(5), Duration.ofSeconds(1)),
            ChaosPlan.Load.of(RATE, 12),
            seed,
            ChaosPlan.Goal.VERDICT);
    ChaosResult result = new ChaosRun(plan, cluster, System::nanoTime, System.out::println).run();
    System.out.println(ChaosText.of(result));
    assertThat(result.findings()).as("seed %d", seed).isEmpty();
    assertThat(result.rows()).allSatisfy(row -> assertThat(row.checked()).isPositive());
    assertThat(result.replicasCompared()).isPositive();
  }

  @Test
  void aRunThatIsEndedEarlyIsStillJudged(@TempDir Path dir) throws Exception {
    File said = dir.resolve("said").toFile();
    List<String> arguments =
        List.of("chaos", "--minutes", "600", "--nemesis", "kill", "--quiet", "3600");
    Process chaos =
        TestCluster.launcher()
            .command(arguments)
            .redirectErrorStream(true)
            .redirectOutput(said)
            .start();
    try {
      while (!Files.readString(said.toPath()).contains("kill: ")) {
        assertThat(chaos.waitFor(100, TimeUnit.MILLISECONDS)).as(said::toString).isFalse();
      }
      chaos.destroy();
      assertThat(chaos.waitFor(5, TimeUnit.MINUTES)).isTrue();
    } finally {
      chaos.destroyForcibly();
    }
    assertThat(said)
        .content()
        .containsSubsequence(
            "starting the nodes", "faults begin", "kill: ", "comparing the replicas")
        .containsPattern("kill +1 ")
        .contains("OK: every promise held");
  }

  @Test
  void backupsUnderFaultsAreWholeAndConsistent() throws Exception {
    String arguments =
        "chaos --backups --transactions --minutes 1 --quiet 1 --rate 100 --order turns --nemesis kill,transfers,splits,merges,handovers --seed "
            + seed;
    System.out.println(arguments);

    assertThat(Programs.output(TestCluster.launcher().command(List.of(arguments.split(" ")))))
        .contains("1 restored", "fenced writes applied", "Ranges: ", "OK: every promise held");
  }

  @Test
  void fiveProcessesKeepEveryPromiseUnderDelaysAndDamage(@TempDir Path dir) throws Exception {
    runOnFiveProcesses(
        dir,
        "delay",
        "loss",
        "thin-links",
        "small-packets",
        "resets",
        "late-answers",
        "corrupt-table",
        "corrupt-log",
        "lost-files",
        "old-files",
        "greedy-client",
        "stalled-threads");
  }

  @Test
  void fiveProcessesKeepEveryPromiseWhileShardsChange(@TempDir Path dir) throws Exception {
    runOnFiveProcesses(
        dir,
        "transfers",
        "refusing-leader",
        "replicas",
        "splits",
        "merges",
        "handovers",
        "moves",
        "kill-in-split",
        "kill-in-merge",
        "kill-in-handover",
        "kill-in-move");
  }

  private void runOnFiveProcesses(Path dir, String... nemeses) throws Exception {
    try (ProcessCluster cluster =
        ProcessCluster.open(
            dir.resolve("cluster"),
            ClusterRequest.exactly(5, TestPorts.inARow(50), 32),
            new ProcessCluster.Options(SETTINGS, 0, TestCluster.launcher(), seed),
            System::nanoTime)) {
      run(cluster, List.of(nemeses), 8, seed);
    }
  }
}

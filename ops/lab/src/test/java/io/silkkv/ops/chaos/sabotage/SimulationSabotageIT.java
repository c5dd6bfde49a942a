package io.silkkv.ops.chaos.sabotage;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.sim.ClusterSimulation;
import io.silkkv.node.sim.ReshapeSimulation;
import io.silkkv.ops.chaos.client.ClientSimulation;
import io.silkkv.ops.chaos.txn.TransactionSimulation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The simulation proves itself: it finds each known bug above Raft. Seeds are tried from 0 until
 * one shows it, in a JVM of its own, under the one kind of fault that it needs.
 */
@Tag("long")
class SimulationSabotageIT {
  private static final String MINUTES = "3";

  @TempDir private Path dir;

  @ParameterizedTest
  @ValueSource(classes = {ClusterSimulation.class, ClientSimulation.class})
  void oneSeedGivesOneTraceInEveryProcess(Class<?> simulation) throws Exception {
    String seed = Long.toString(Math.floorMod(Long.getLong("silkkv.seed", 0), 1L << 40));

    String first = simulate(simulation, List.of(), seed, "3", minutes(simulation));

    assertThat(first).contains("findings=[]");
    // Also with other identity hashes.
    List<String> other = List.of("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=0");
    assertThat(simulate(simulation, other, seed, "3", minutes(simulation))).isEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource({
    "disks-come-back, RETURNING_DISKS, no rest after healing|lost write",
    "abdicates-with-lease, STALLED_DISK,  two owners|stale read",
    "clock-drift, KILL,  early expiry",
    "leader-in-repair, DAMAGE,  leader in repair"
  })
  void findsAFaultWhoseFixIsTakenOut(String fault, String strikes, String finding)
      throws Exception {
    assertThat(search(ClusterSimulation.class, RegressionAgent.class, fault, strikes))
        .containsPattern(finding);
  }

  @ParameterizedTest
  @CsvSource({
    "SESSIONS_LOST, KILL,  not exactly once|gap in a watch",
    "SESSIONS_LOST_IN_A_SPLIT, KILL,  not exactly once|gap in a watch",
    "FLUSHED_AHEAD, KILL,  lost write|not exactly once|replicas differ|gap in a watch|early expiry",
    "NEEDED_LOG_PURGED, POWER_CUT_OF_ALL,  no rest after healing",
    "CUT_WITHOUT_HOLD, BACKUP,  writes passed a hold",
    "LIFETIMES_HALVED, KILL,  early expiry",
    "CHANGES_DROPPED, KILL,  gap in a watch",
    "TOMBSTONES_DROPPED, KILL,  lost write|replicas differ|no rest after healing",
    "BLOB_FILES_DROPPED, KILL,  NoSuchFile|missing|damaged"
  })
  void findsASabotage(Bug bug, String strikes, String finding) throws Exception {
    assertThat(search(ClusterSimulation.class, SabotageAgent.class, bug.name(), strikes))
        .containsPattern(finding);
  }

  @ParameterizedTest
  @CsvSource({
    "shared-locks-ignored, KILL,  dependency cycle|a snapshot has",
    "reads-pass-locks, KILL,  dependency cycle|a snapshot has|stale read",
    "abort-by-timeout, BACKUP,  dependency cycle|has half a transfer|transfers in|lost write",
    "votes-lost-in-a-split, KILL,  dependency cycle|has half a transfer|transfers in|lost write",
    "backup-without-votes, KILL,  a backup has"
  })
  void findsASabotageOfTransactions(String bug, String strikes, String finding) throws Exception {
    assertThat(search(TransactionSimulation.class, TransactionAgent.class, bug, strikes))
        .containsPattern(finding);
  }

  @ParameterizedTest
  @CsvSource({
    "writes-overtake, out of order|misses write",
    "range-deletes-overtaken, misses write",
    "scan-ends-early, a scan misses write"
  })
  void findsASabotageThroughTheClient(String bug, String finding) throws Exception {
    assertThat(search(ClientSimulation.class, ClientAgent.class, bug, "KILL"))
        .containsPattern(finding);
  }

  @ParameterizedTest
  @CsvSource({
    "full-disk-is-fatal, FULL_DISK_IN_A_WRITE,  stops itself",
    "wiped-node-keeps-its-id, LOST_DISK,  two disks are the peer",
    "missing-table-ignored, KILL,  lost write: .~ingested|replicas differ"
  })
  void findsASabotageOfStorage(String bug, String strikes, String finding) throws Exception {
    assertThat(search(ClusterSimulation.class, StorageAgent.class, bug, strikes))
        .containsPattern(finding);
  }

  @Test
  void findsABackupWithWritesFromAfterItsCut() throws Exception {
    assertThat(
            search(TransactionSimulation.class, StorageAgent.class, "backup-past-its-cut", "KILL"))
        .contains("a backup has");
  }

  @Test
  void findsAParentThatFlushesPastASplitBeforeItsChild() throws Exception {
    assertThat(search(ReshapeSimulation.class, RegressionAgent.class, "parent-flushes-early", ""))
        .containsPattern("no end of a split .* no log on this node goes on");
  }

  private String search(Class<?> simulation, Class<?> agent, String argument, String strikes)
      throws Exception {
    Path jar = dir.resolve("sabotage.jar");
    SabotagedLauncher.writeAgent(jar, agent);
    // Nothing else happens while an advice waits.
    var options = List.of("-javaagent:" + jar + "=" + argument, "-Dsilkkv.sabotage.polls=1");
    return simulate(simulation, options, "0", "200", minutes(simulation), strikes);
  }

  private static String minutes(Class<?> simulation) {
    return simulation == ClusterSimulation.class ? MINUTES : "1";
  }

  private String simulate(Class<?> simulation, List<String> options, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(options);
    command.add(simulation.getName());
    command.addAll(List.of(arguments));
    Path output = dir.resolve("outcomes");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(dir.resolve("errors").toFile())
            .start();
    try {
      assertThat(process.waitFor(15, TimeUnit.MINUTES)).as("ends").isTrue();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(output);
  }
}

package io.silkkv.ops.chaos.sabotage;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.sim.ClusterSimulation;
import io.silkkv.node.sim.ReshapeSimulation;
import io.silkkv.ops.chaos.client.ClientSimulation;
import io.silkkv.ops.chaos.range.RangeSimulation;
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
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The simulation proves itself: it finds each known bug above Raft. Seeds are tried from 0 until
 * one shows it, in a JVM of its own, under the one kind of fault that it needs. Each bug has a test
 * of its own, because Maven cannot select one parameter.
 */
@Tag("system")
class SimulationSabotageIT {
  private static final String MINUTES = "3";

  /** A torn read shows as the second if the old value equals the new one. */
  private static final String NO_SERIAL_ORDER = "phantom or torn read|wrong version";

  @TempDir private Path dir;

  @ParameterizedTest
  @Tag("soak")
  @ValueSource(classes = {ClusterSimulation.class, ClientSimulation.class, RangeSimulation.class})
  void oneSeedGivesOneTraceInEveryProcess(Class<?> simulation) throws Exception {
    String seed = Long.toString(Math.floorMod(Seeded.ofThisRun(), 1L << 40));

    String next = Long.toString(Long.parseLong(seed) + 1);
    List<String> otherHashes = List.of("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=0");

    // Each seed is the first of one process, and follows the other seed in the other process.
    try (Run up = start(simulation, List.of(), seed, "2", minutes(simulation));
        Run down = start(simulation, otherHashes, next, "-2", minutes(simulation))) {
      List<String> outcomes = up.outcomes();

      assertThat(outcomes).allMatch(outcome -> outcome.endsWith("findings=[]]")).hasSize(2);
      assertThat(down.outcomes()).containsExactly(outcomes.get(1), outcomes.get(0));
    }
  }

  @Test
  @Tag("soak")
  void disksComeBack() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                RegressionAgent.class,
                "disks-come-back",
                "RETURNING_DISKS"))
        .containsPattern("no rest after healing|lost write");
  }

  @Test
  @Tag("soak")
  void abdicatesWithLease() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                RegressionAgent.class,
                "abdicates-with-lease",
                "STALLED_DISK"))
        .containsPattern("two owners|stale read");
  }

  @Test
  @Tag("soak")
  void clockDrift() throws Exception {
    assertThat(search(ClusterSimulation.class, RegressionAgent.class, "clock-drift", "KILL"))
        .containsPattern("early expiry");
  }

  @Test
  @Tag("soak")
  void leaderInRepair() throws Exception {
    assertThat(search(ClusterSimulation.class, RegressionAgent.class, "leader-in-repair", "DAMAGE"))
        .containsPattern("leader in repair");
  }

  @Test
  void sessionsLost() throws Exception {
    assertThat(
            search(ClusterSimulation.class, SabotageAgent.class, Bug.SESSIONS_LOST.name(), "KILL"))
        .containsPattern("not exactly once|gap in a watch");
  }

  @Test
  @Tag("soak")
  void sessionsLostInASplit() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                SabotageAgent.class,
                Bug.SESSIONS_LOST_IN_A_SPLIT.name(),
                "KILL"))
        .containsPattern("not exactly once|gap in a watch");
  }

  @Test
  @Tag("soak")
  void flushedAhead() throws Exception {
    assertThat(
            search(ClusterSimulation.class, SabotageAgent.class, Bug.FLUSHED_AHEAD.name(), "KILL"))
        .containsPattern("lost write|not exactly once|replicas differ|gap in a watch|early expiry");
  }

  @Test
  @Tag("soak")
  void neededLogPurged() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                SabotageAgent.class,
                Bug.NEEDED_LOG_PURGED.name(),
                "POWER_CUT_OF_ALL"))
        .containsPattern("no rest after healing");
  }

  @Test
  @Tag("soak")
  void cutWithoutHold() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                SabotageAgent.class,
                Bug.CUT_WITHOUT_HOLD.name(),
                "BACKUP"))
        .containsPattern("writes passed a hold");
  }

  @Test
  @Tag("soak")
  void ttlsHalved() throws Exception {
    assertThat(search(ClusterSimulation.class, SabotageAgent.class, Bug.TTLS_HALVED.name(), "KILL"))
        .containsPattern("early expiry");
  }

  @Test
  @Tag("soak")
  void changesDropped() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class, SabotageAgent.class, Bug.CHANGES_DROPPED.name(), "KILL"))
        .containsPattern("gap in a watch");
  }

  @Test
  @Tag("soak")
  void tombstonesDropped() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                SabotageAgent.class,
                Bug.TOMBSTONES_DROPPED.name(),
                "KILL"))
        .containsPattern("lost write|replicas differ|no rest after healing");
  }

  @Test
  @Tag("soak")
  void blobFilesDropped() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                SabotageAgent.class,
                Bug.BLOB_FILES_DROPPED.name(),
                "KILL"))
        .containsPattern("NoSuchFile|missing|damaged");
  }

  @Test
  @Tag("soak")
  void sharedLocksIgnored() throws Exception {
    assertThat(
            search(
                TransactionSimulation.class,
                TransactionAgent.class,
                "shared-locks-ignored",
                "KILL"))
        .containsPattern("dependency cycle|a snapshot has");
  }

  @Test
  @Tag("soak")
  void readsPassLocks() throws Exception {
    assertThat(
            search(TransactionSimulation.class, TransactionAgent.class, "reads-pass-locks", "KILL"))
        .containsPattern("dependency cycle|a snapshot has|stale read");
  }

  @Test
  @Tag("soak")
  void abortByTimeout() throws Exception {
    assertThat(
            search(
                TransactionSimulation.class, TransactionAgent.class, "abort-by-timeout", "BACKUP"))
        .containsPattern(
            "dependency cycle|has half a transfer|transfers in|lost write|no rest after healing");
  }

  @Test
  @Tag("soak")
  void votesLostInASplit() throws Exception {
    assertThat(
            search(
                TransactionSimulation.class,
                TransactionAgent.class,
                "votes-lost-in-a-split",
                "KILL"))
        .containsPattern("dependency cycle|has half a transfer|transfers in|lost write");
  }

  @Test
  @Tag("soak")
  void backupWithoutVotes() throws Exception {
    assertThat(
            search(
                TransactionSimulation.class,
                TransactionAgent.class,
                "backup-without-votes",
                "KILL"))
        .containsPattern("a backup has");
  }

  @Test
  @Tag("soak")
  void boundsIgnorePending() throws Exception {
    assertThat(
            search(
                TransactionSimulation.class,
                TransactionAgent.class,
                "bounds-ignore-pending",
                "KILL"))
        .containsPattern("has passed a bound|had room");
  }

  @Test
  @Tag("soak")
  void readsPassCommutingLocks() throws Exception {
    assertThat(
            search(
                TransactionSimulation.class,
                TransactionAgent.class,
                "reads-pass-commuting-locks",
                "KILL"))
        .containsPattern("has no serial order|lacks a change|has half a change");
  }

  @Test
  @Tag("soak")
  void firstGetUnconfirmed() throws Exception {
    assertThat(search(RangeSimulation.class, RangeAgent.class, "first-get-unconfirmed", "KILL"))
        .containsPattern(NO_SERIAL_ORDER);
  }

  @Test
  void rangeConditionsIgnored() throws Exception {
    assertThat(
            search(
                RangeSimulation.class,
                SabotageAgent.class,
                Bug.RANGE_CONDITIONS_IGNORED.name(),
                "KILL"))
        .containsPattern(NO_SERIAL_ORDER);
  }

  @Test
  @Tag("soak")
  void rangeLocksIgnored() throws Exception {
    assertThat(search(RangeSimulation.class, RangeAgent.class, "range-locks-ignored", "KILL"))
        .containsPattern(NO_SERIAL_ORDER);
  }

  @Test
  @Tag("soak")
  void pagesSeemOlder() throws Exception {
    assertThat(search(RangeSimulation.class, RangeAgent.class, "pages-seem-older", "KILL"))
        .contains("conflict without a change");
  }

  @Test
  @Tag("soak")
  void versionsOffByOne() throws Exception {
    assertThat(search(RangeSimulation.class, RangeAgent.class, "versions-off-by-one", "KILL"))
        .contains("wrong version");
  }

  @Test
  @Tag("soak")
  void secondReadBlind() throws Exception {
    assertThat(search(RangeSimulation.class, RangeAgent.class, "second-look-blind", "KILL"))
        .containsPattern(NO_SERIAL_ORDER);
  }

  @Test
  @Tag("soak")
  void pinsPassLocks() throws Exception {
    assertThat(search(RangeSimulation.class, RangeAgent.class, "pins-pass-locks", "KILL"))
        .containsPattern(NO_SERIAL_ORDER);
  }

  @Test
  @Tag("soak")
  void viewsMissExpiry() throws Exception {
    assertThat(search(RangeSimulation.class, RangeAgent.class, "views-miss-expiry", "KILL"))
        .containsPattern(NO_SERIAL_ORDER);
  }

  @Test
  @Tag("soak")
  void writesOvertake() throws Exception {
    assertThat(search(ClientSimulation.class, ClientAgent.class, "writes-overtake", "KILL"))
        .containsPattern("out of order|misses write");
  }

  @Test
  @Tag("soak")
  void rangeDeletesOvertaken() throws Exception {
    assertThat(search(ClientSimulation.class, ClientAgent.class, "range-deletes-overtaken", "KILL"))
        .containsPattern("misses write");
  }

  @Test
  @Tag("soak")
  void scanEndsEarly() throws Exception {
    assertThat(search(ClientSimulation.class, ClientAgent.class, "scan-ends-early", "KILL"))
        .containsPattern("a scan misses write");
  }

  @Test
  @Tag("soak")
  void fullDiskIsFatal() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                StorageAgent.class,
                "full-disk-is-fatal",
                "FULL_DISK_IN_A_WRITE"))
        .containsPattern("stops itself");
  }

  @Test
  @Tag("soak")
  void wipedNodeKeepsItsId() throws Exception {
    assertThat(
            search(
                ClusterSimulation.class,
                StorageAgent.class,
                "wiped-node-keeps-its-id",
                "LOST_DISK"))
        .containsPattern("two disks are the peer");
  }

  @Test
  @Tag("soak")
  void missingTableIgnored() throws Exception {
    assertThat(search(ClusterSimulation.class, StorageAgent.class, "missing-table-ignored", "KILL"))
        .containsPattern("lost write: .~ingested|replicas differ");
  }

  @Test
  void backupPastItsCut() throws Exception {
    assertThat(
            search(TransactionSimulation.class, StorageAgent.class, "backup-past-its-cut", "KILL"))
        .containsPattern("a backup has");
  }

  @Test
  @Tag("soak")
  void parentFlushesEarly() throws Exception {
    assertThat(search(ReshapeSimulation.class, RegressionAgent.class, "parent-flushes-early", ""))
        .containsPattern("no end of a split .* no log on this node goes on");
  }

  private String search(Class<?> simulation, Class<?> agent, String argument, String strikes)
      throws Exception {
    Path jar = dir.resolve("sabotage.jar");
    SabotagedLauncher.writeAgent(jar, agent);
    // Nothing else happens while an advice waits.
    var options = List.of("-javaagent:" + jar + "=" + argument, "-Dsilkkv.sabotage.polls=1");
    try (Run run = start(simulation, options, "0", "200", minutes(simulation), strikes)) {
      return run.printed();
    }
  }

  private static String minutes(Class<?> simulation) {
    return simulation == ClusterSimulation.class ? MINUTES : "1";
  }

  private Run start(Class<?> simulation, List<String> options, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(options);
    command.add(simulation.getName());
    command.addAll(List.of(arguments));
    Path output = Files.createTempFile(dir, "outcomes", "");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(Files.createTempFile(dir, "errors", "").toFile())
            .start();
    return new Run(process, output);
  }

  /** A simulation in a JVM of its own. */
  private record Run(Process process, Path output) implements AutoCloseable {
    /** Waits for its end. */
    String printed() throws Exception {
      assertThat(process.waitFor(15, TimeUnit.MINUTES)).as("ends").isTrue();
      return Files.readString(output);
    }

    /** The first line of each seed's outcome. */
    List<String> outcomes() throws Exception {
      return printed().lines().filter(line -> line.startsWith("Outcome[")).toList();
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }
}

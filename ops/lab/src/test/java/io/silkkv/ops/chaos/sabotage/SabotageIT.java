package io.silkkv.ops.chaos.sabotage;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.chaos.backup.BackupCheck;
import io.silkkv.ops.chaos.check.SideCheck;
import io.silkkv.ops.chaos.cluster.ProcessCluster;
import io.silkkv.ops.chaos.nemesis.Nemeses;
import io.silkkv.ops.chaos.nemesis.Strikes;
import io.silkkv.ops.chaos.range.RangeCheck;
import io.silkkv.ops.chaos.range.Ranges;
import io.silkkv.ops.chaos.report.ChaosText;
import io.silkkv.ops.chaos.run.ChaosPlan;
import io.silkkv.ops.chaos.run.ChaosResult;
import io.silkkv.ops.chaos.run.ChaosRun;
import io.silkkv.ops.chaos.txn.Bank;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The suite proves itself: nodes with a known bug are found out, by a check that can tell. Ends at
 * the first finding of the judges; what they did not see shows when replicas are compared at the
 * end. Each bug has a test of its own, because Maven cannot select one parameter.
 */
@Tag("soak")
class SabotageIT {
  private static final ChaosPlan.Load LOAD = new ChaosPlan.Load(300, 16, Duration.ofSeconds(2));
  private static final Duration LONGEST_HOLD = Duration.ofSeconds(4);
  private static final Duration QUIET = Duration.ofMillis(500);

  @TempDir private Path dir;

  @Test
  void ackBeforeQuorum() throws Exception {
    assertFound(Bug.ACK_BEFORE_QUORUM);
  }

  @Test
  void readWithoutLease() throws Exception {
    assertFound(Bug.READ_WITHOUT_LEASE);
  }

  @Test
  void promiseBroken() throws Exception {
    assertFound(Bug.PROMISE_BROKEN);
  }

  @Test
  void sessionsLost() throws Exception {
    assertFound(Bug.SESSIONS_LOST);
  }

  @Test
  void sessionsLostInASplit() throws Exception {
    assertFound(Bug.SESSIONS_LOST_IN_A_SPLIT);
  }

  @Test
  void flushedAhead() throws Exception {
    assertFound(Bug.FLUSHED_AHEAD);
  }

  @Test
  void neededLogPurged() throws Exception {
    assertFound(Bug.NEEDED_LOG_PURGED);
  }

  @Test
  void cutWithoutHold() throws Exception {
    assertFound(Bug.CUT_WITHOUT_HOLD);
  }

  @Test
  void lateAppend() throws Exception {
    assertFound(Bug.LATE_APPEND);
  }

  @Test
  void ttlsHalved() throws Exception {
    assertFound(Bug.TTLS_HALVED);
  }

  @Test
  void changesDropped() throws Exception {
    assertFound(Bug.CHANGES_DROPPED);
  }

  @Test
  void rangeConditionsIgnored() throws Exception {
    assertFound(Bug.RANGE_CONDITIONS_IGNORED);
  }

  @Test
  void tombstonesDropped() throws Exception {
    assertFound(Bug.TOMBSTONES_DROPPED);
  }

  @Test
  void blobFilesDropped() throws Exception {
    assertFound(Bug.BLOB_FILES_DROPPED);
  }

  @Test
  @Needs(Tool.LOOP_DEVICES)
  void ackBeforeFsync() throws Exception {
    assertFound(Bug.ACK_BEFORE_FSYNC);
  }

  private void assertFound(Bug bug) throws Exception {
    long seed = Seeded.ofThisRun() + bug.name().hashCode();
    System.out.println(bug + " seed " + seed);
    Launcher launcher = SabotagedLauncher.of(dir, SabotageAgent.class, bug.name());
    try (ProcessCluster cluster =
            ProcessCluster.open(
                dir.resolve("cluster"),
                ClusterRequest.exactly(3, TestPorts.inARow(30), 2),
                new ProcessCluster.Options(bug.settings(), bug.diskBytes(), launcher, seed),
                System::nanoTime);
        BackupCheck backups =
            bug.checks().contains(BackupCheck.NAME)
                ? new BackupCheck(cluster, dir, launcher, new Bank(), System::nanoTime)
                : null;
        RangeCheck ranges =
            bug.checks().contains(Ranges.NAME)
                ? new RangeCheck(cluster, seed, System::nanoTime)
                : null) {
      ChaosPlan plan =
          new ChaosPlan(
              Nemeses.named(bug.nemeses(), cluster),
              bug.order(),
              bug.length(),
              new Strikes.Pace(bug.shortestHold(), LONGEST_HOLD, QUIET, Integer.MAX_VALUE),
              LOAD,
              seed,
              bug == Bug.TTLS_HALVED || bug == Bug.CHANGES_DROPPED || bug == Bug.ACK_BEFORE_QUORUM
                  ? ChaosPlan.Goal.FIRST_FEED_FINDING
                  : ChaosPlan.Goal.FIRST_FINDING);
      ChaosResult result =
          new ChaosRun(
                  plan,
                  cluster,
                  System::nanoTime,
                  System.out::println,
                  Stream.<SideCheck>of(backups, ranges).filter(Objects::nonNull).toList())
              .run();
      assertThat(result.findings())
          .as(ChaosText.of(result))
          .anySatisfy(finding -> assertThat(finding.check()).isIn(bug.checks()));
      System.out.print(
          String.format(
              "%s found after %d calls: %s%n", bug, result.done(), result.findings().get(0)));
    }
  }
}

package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.propose.EntryTimes;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.propose.TimedOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas with real engines and real Raft, three nodes in this process. */
@Tag("system")
class ReplicaClusterTest {
  private static final EngineOptions SMALL =
      EngineOptions.DEFAULTS.toBuilder().set(EngineOption.MEMTABLE_BYTES, 1 << 20).build();

  @TempDir Path directory;

  private static byte[] value(int seed, int size) {
    byte[] bytes = new byte[size];
    new java.util.SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  @Test
  void aRangeConditionFromBeforeAFlushIsJudgedAlikeByAllReplicas() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), SMALL, List.of(2L)).startAll()) {
      long read = ((CommandResult.Applied) cluster.put(2, "a", value(0, 1))).version();
      cluster.put(2, "m", value(0, 1));
      cluster.replica(cluster.awaitLeader(2), 2).flush().get();

      for (String end : List.of("m", "n")) {
        var range = new Condition.NoneNewer(Slice.EMPTY, Slice.utf8(end), read);
        var put = new WriteBatch().put(Slice.utf8("z" + end), Slice.EMPTY);
        assertThat(cluster.write(2, new Command(null, List.of(range), put)))
            .isInstanceOf(
                end.equals("m")
                    ? CommandResult.Applied.class
                    : CommandResult.ConditionFailed.class);
      }

      cluster.awaitAllApplied(2);
      cluster
          .names()
          .forEach(name -> assertThat(cluster.content(name, 2)).containsOnlyKeys("a", "m", "zm"));
    }
  }

  @Test
  void writesAreReplicatedReadableAndSurviveLeaderChangeAndRestart() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), SMALL, List.of(1L, 2L)).startAll()) {
      for (int i = 0; i < 50; i++) {
        assertThat(cluster.put(1 + i % 2, "k" + i, value(i, 100)))
            .isInstanceOf(CommandResult.Applied.class);
      }
      String leader = cluster.awaitLeader(2);
      ShardReplica replica = cluster.replica(leader, 2);
      Awaitility.await().until(replica::hasMajority);
      replica.readBarrier().get();
      assertThat(cluster.get(leader, 2, "k1")).isEqualTo(value(1, 100));

      String next = cluster.others(leader).get(0);
      replica.group().transferLeadership(next).get();
      assertThat(replica.hasMajority()).isFalse();
      assertThat(cluster.awaitLeader(2)).isEqualTo(next);
      assertThat(cluster.get(next, 2, "k49")).isEqualTo(value(49, 100));

      cluster.stopAll();
      cluster.startAll();
      for (long shard : new long[] {1, 2}) {
        String now = cluster.awaitLeader(shard);
        cluster.replica(now, shard).readBarrier().get();
        for (int i = 0; i < 50; i++) {
          if (1 + i % 2 == shard) {
            assertThat(cluster.get(now, shard, "k" + i)).isEqualTo(value(i, 100));
          }
        }
      }
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void aWriteTellsWhereItWaitedAndEveryReplicaReportsItsLogSyncs() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), SMALL, List.of(2L)).startAll()) {
      cluster.put(2, "first", value(1, 10));
      ShardReplica leader = cluster.replica(cluster.awaitLeader(2), 2);
      long before = System.nanoTime();
      var outcome =
          (TimedOutcome)
              leader.propose(
                  new Command(
                      null, List.of(), new WriteBatch().put(Slice.utf8("k"), Slice.utf8("v"))));
      outcome.get();
      EntryTimes times = outcome.times();
      assertThat(
              List.of(
                  before,
                  times.appendedNanos(),
                  times.syncedNanos(),
                  times.committedNanos(),
                  times.appliedNanos(),
                  System.nanoTime()))
          .isSorted()
          .doesNotHaveDuplicates();
      Awaitility.await().until(() -> cluster.logSyncs.keySet().containsAll(cluster.names()));
    }
  }

  /** Shard 1 is the cluster's own: whatever users' shards do, it compares versions. */
  @Test
  void shardsWithoutVersionsRefuseToCompareThemButTheMetaShardDoesNot() throws Exception {
    EngineOptions forgets = SMALL.toBuilder().set(EngineOption.KEY_VERSIONS, false).build();
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), forgets, List.of(1L, 2L)).startAll()) {
      Slice key = Slice.utf8("k");
      CommandResult.Applied first = (CommandResult.Applied) cluster.put(1, "k", value(1, 10));
      cluster.put(2, "k", value(1, 10));
      Command sameVersion =
          new Command(
              null,
              List.of(new Condition.VersionEquals(key, first.version())),
              new WriteBatch().put(key, Slice.utf8("2")));
      assertThat(cluster.write(1, sameVersion)).isInstanceOf(CommandResult.Applied.class);
      ShardReplica replica = cluster.replica(cluster.awaitLeader(2), 2);
      assertThatThrownBy(() -> replica.propose(sameVersion).get())
          .cause()
          .isInstanceOfSatisfying(
              ProposalException.class,
              refusal -> {
                assertThat(refusal.reason()).isEqualTo(ProposalException.Reason.NO_VERSIONS);
                assertThat(refusal.maybeApplied()).isFalse();
              });
      Command absent =
          new Command(
              null, List.of(new Condition.Absent(key)), new WriteBatch().put(key, Slice.utf8("2")));
      assertThat(cluster.write(2, absent)).isEqualTo(new CommandResult.ConditionFailed(0, 0));
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void isolatedLeaderRefusesReadsWithinItsLease() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), SMALL, List.of(2L)).startAll()) {
      cluster.put(2, "k", value(1, 10));
      String leader = cluster.awaitLeader(2);
      ShardReplica replica = cluster.replica(leader, 2);
      Awaitility.await().until(replica::hasMajority);
      cluster.others(leader).forEach(cluster::stop);
      Awaitility.await().pollInterval(Duration.ofMillis(5)).until(() -> !replica.hasMajority());
      assertThatThrownBy(() -> replica.readBarrier().get())
          .hasCauseInstanceOf(ProposalException.class);
    }
  }

  @Test
  void largeEntriesStayInTheLogOnlyUntilEveryMemberHasThem() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), SMALL, List.of(2L)).startAll()) {
      cluster.put(2, "first", value(0, 10));
      cluster.awaitAllApplied(2);
      String away = cluster.others(cluster.awaitLeader(2)).get(0);
      cluster.stop(away);
      for (int i = 0; i < 18; i++) {
        cluster.put(2, "k" + i, value(i, 1 << 20));
      }

      // It replays faster than it flushes, and no write follows.
      CompletableFuture<Void> replayed = new CompletableFuture<>();
      cluster.disk(real ->
          new ForwardingFileSystem(real) {
            @Override
            public WritableFile createUncached(Path file, IoClass why) throws IOException {
              replayed.join();
              return super.createUncached(file, why);
            }
          });
      try {
        cluster.start(away);
        cluster.awaitAllApplied(2);
      } finally {
        replayed.complete(null);
      }

      for (String name : cluster.names()) {
        Awaitility.await()
            .until(() -> cluster.replica(name, 2).state(), state -> state.logStartIndex() > 10);
      }
      assertThat(cluster.replica(away, 2).state().installedCheckpoints()).isZero();
    }
  }

  @Test
  void replicaThatMissedPurgedLogComesBackThroughACheckpoint() throws Exception {
    RaftSettings settings = TestSettings.keepingNoLog(6 << 20);
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, settings, SMALL, List.of(2L)).startAll()) {
      cluster.put(2, "first", value(0, 10));
      String leader = cluster.awaitLeader(2);
      String away = cluster.others(leader).get(0);
      cluster.stop(away);
      // Far more than a segment.
      int count = 300;
      for (int i = 0; i < count; i++) {
        cluster.put(2, "k" + i, value(i, 64 << 10));
      }
      ShardReplica leading = cluster.replica(cluster.awaitLeader(2), 2);
      leading.flush().get();
      Awaitility.await()
          .untilAsserted(() -> assertThat(leading.state().logStartIndex()).isGreaterThan(50));

      cluster.start(away);
      cluster.put(2, "last", value(7, 10));
      Awaitility.await()
          .ignoreExceptions()
          .untilAsserted(() -> {
            assertThat(cluster.get(away, 2, "last")).isEqualTo(value(7, 10));
            assertThat(cluster.replica(away, 2).state().installedCheckpoints()).isOne();
          });
      for (int i = 0; i < count; i++) {
        assertThat(cluster.get(away, 2, "k" + i)).isEqualTo(value(i, 64 << 10));
      }
      assertThat(cluster.server(away).replication().checkpointBytesReceived())
          .isGreaterThan(10 << 20);
      assertThat(directory.resolve(away + "/shards/2/incoming")).doesNotExist();
      Path pins = directory.resolve(leading.state().leaderPeerId() + "/shards/2/checkpoints");
      Awaitility.await()
          .untilAsserted(() -> {
            if (Files.exists(pins)) {
              assertThat(pins).isEmptyDirectory();
            }
          });
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void entriesLargerThanTheLogFilesOfANodeWithManyShardsPassAndComeBack() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), SMALL, List.of(2L))) {
      cluster.expectShards(1_000_000);
      cluster.startAll();
      for (int i = 0; i < 5; i++) {
        cluster.put(2, "big" + i, value(i, 3 << 19));
        cluster.put(2, "small" + i, value(i, 10));
      }
      String other = cluster.others(cluster.awaitLeader(2)).get(0);
      cluster.stop(other);
      try (Stream<Path> files = Files.walk(directory.resolve(other).resolve("raft"))) {
        assertThat(files.filter(file -> file.getFileName().toString().matches("log_\\d+-\\d+")))
            .as("files of the log that are full")
            .hasSizeGreaterThanOrEqualTo(4);
      }
      cluster.start(other);
      Awaitility.await()
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(cluster.get(other, 2, "small4")).isEqualTo(value(4, 10)));
      assertThat(cluster.get(other, 2, "big4")).isEqualTo(value(4, 3 << 19));
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void commandsOfTheLargestSizePassAndLargerOnesLeaveTheLeaderInPlace() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), SMALL, List.of(2L)).startAll()) {
      String leader = cluster.awaitLeader(2);
      ShardReplica replica = cluster.replica(leader, 2);
      long term = replica.state().term();
      byte[] big = value(3, 2 << 20);
      List<CompletableFuture<CommandResult>> writes = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        writes.add(
            replica.propose(
                Command.of(new WriteBatch().put(Slice.utf8("big" + i), Slice.wrap(big)))));
      }
      for (CompletableFuture<CommandResult> write : writes) {
        assertThat(write.get()).isInstanceOf(CommandResult.Applied.class);
      }
      assertThatThrownBy(() ->
              replica
                  .propose(
                      Command.of(
                          new WriteBatch().put(Slice.utf8("huge"), Slice.wrap(new byte[3 << 20]))))
                  .get())
          .cause()
          .isInstanceOfSatisfying(
              ProposalException.class,
              e -> assertThat(e.reason()).isEqualTo(ProposalException.Reason.TOO_LARGE));
      cluster.put(2, "after", value(4, 10));
      assertThat(replica.state().term()).isEqualTo(term);
      assertThat(cluster.get(leader, 2, "big3")).isEqualTo(big);
    }
  }
}

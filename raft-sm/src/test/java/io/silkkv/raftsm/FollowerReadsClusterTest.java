package io.silkkv.raftsm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.read.FollowerReads.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads at replicas that follow, in a group of three real ones. */
@Tag("system")
class FollowerReadsClusterTest {
  private static final long SHARD = 4;

  @TempDir Path directory;

  private static CompletableFuture<Long> leadersIndex(ReplicaCluster cluster, String leader) {
    ShardReplica replica = cluster.replica(leader, SHARD);
    return replica
        .readBarrier()
        .thenApply(confirmed -> {
          replica.tellCommitted();
          return replica.appliedIndex();
        });
  }

  private ReplicaCluster start() throws Exception {
    return new ReplicaCluster(directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(SHARD))
        .startAll();
  }

  @Test
  void aReadAtAFollowerShowsEveryAcknowledgedWriteAlsoAfterTheLeaderMoved() throws Exception {
    try (ReplicaCluster cluster = start()) {
      String leader = cluster.awaitLeader(SHARD);
      for (int i = 0; i < 60; i++) {
        if (i == 30) {
          String next = cluster.others(leader).get(0);
          cluster.replica(leader, SHARD).group().transferLeadership(next).get();
          leader = next;
        }
        byte[] value = Integer.toString(i).getBytes(UTF_8);
        cluster.put(SHARD, "k", value);
        String leads = cluster.awaitLeader(SHARD);
        for (String follower : cluster.others(leads)) {
          Outcome outcome =
              cluster
                  .replica(follower, SHARD)
                  .reads()
                  .confirm(() -> leadersIndex(cluster, leads))
                  .get();
          // A refusal is allowed on a slow machine, an old value is not.
          if (outcome == Outcome.CONFIRMED) {
            assertThat(cluster.get(follower, SHARD, "k"))
                .as("at %s after write %s", follower, i)
                .isEqualTo(value);
          }
        }
      }
      assertThat(
              cluster.others(cluster.awaitLeader(SHARD)).stream()
                  .map(name -> cluster.replica(name, SHARD).reads().statistics())
                  .mapToLong(statistics -> statistics.shared() - statistics.refused())
                  .sum())
          .as("reads at followers that were answered")
          .isPositive();
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void aFollowerWithoutALeaderRefusesOnceItsStateIsTooOldAndServesAgainAfterwards()
      throws Exception {
    try (ReplicaCluster cluster = start()) {
      cluster.put(SHARD, "k", "1".getBytes(UTF_8));
      String leader = cluster.awaitLeader(SHARD);
      List<String> others = new ArrayList<>(cluster.others(leader));
      ShardReplica last = cluster.replica(others.get(0), SHARD);
      Duration maxAge = Duration.ofMillis(300);
      awaitFresh(last, maxAge, () -> leadersIndex(cluster, leader));
      assertThat(cluster.get(others.get(0), SHARD, "k")).isEqualTo("1".getBytes(UTF_8));

      cluster.stop(leader);
      cluster.stop(others.get(1));
      Awaitility.await().until(() -> !last.fresherThan(maxAge));
      assertThat(
              last.reads()
                  .freshWithin(
                      maxAge,
                      () -> CompletableFuture.failedFuture(new IllegalStateException("cut off")))
                  .get())
          .isEqualTo(Outcome.NOT_CONFIRMED);

      cluster.start(others.get(1));
      String next = cluster.awaitLeader(SHARD);
      String follower =
          cluster.others(next).stream().filter(others::contains).findAny().orElseThrow();
      awaitFresh(
          cluster.replica(follower, SHARD),
          Duration.ofSeconds(10),
          () -> leadersIndex(cluster, next));
      assertThat(cluster.get(follower, SHARD, "k")).isEqualTo("1".getBytes(UTF_8));
    }
  }

  private static void awaitFresh(
      ShardReplica replica, Duration maxAge, Supplier<CompletableFuture<Long>> leader) {
    Awaitility.await()
        .until(() -> replica.reads().freshWithin(maxAge, leader).get() == Outcome.CONFIRMED);
  }

  /** The next heartbeat is 500 ms away, so one quick round shows that none was waited for. */
  @Test
  void followersSoonApplyTheLastWriteToAWatchedShard() throws Exception {
    try (ReplicaCluster cluster = start()) {
      cluster.write(SHARD, Command.watching(600_000));
      Duration quickest = Duration.ofDays(1);
      for (int i = 0; i < 10; i++) {
        cluster.put(SHARD, "k", new byte[] {1});
        String leader = cluster.awaitLeader(SHARD);
        long index = cluster.replica(leader, SHARD).appliedIndex();
        ShardReplica follower = cluster.replica(cluster.others(leader).get(0), SHARD);
        long began = System.nanoTime();
        Awaitility.await()
            .pollInterval(Duration.ofMillis(5))
            .until(() -> follower.appliedIndex() >= index);
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        quickest = Collections.min(List.of(quickest, took));
      }
      assertThat(quickest).isLessThan(Duration.ofMillis(200));
    }
  }
}

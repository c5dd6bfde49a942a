package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.status.RepairStatus;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged files of one of three real replicas, and how it gets intact ones. */
class ReplicaRepairTest {
  private static final long SHARD = 2;

  /** The background verification reads a table soon after the start. */
  private static final EngineOptions SCRUBBING =
      EngineOptions.DEFAULTS.toBuilder().set(EngineOption.MEMTABLE_BYTES, 1 << 20).build();

  private static final EngineOptions SMALL =
      SCRUBBING.toBuilder().set(EngineOption.SCRUB_PERIOD_SECONDS, 0).build();

  @TempDir Path directory;

  private ReplicaCluster cluster(RaftSettings settings, EngineOptions engine) throws IOException {
    return new ReplicaCluster(directory, settings, engine, List.of(SHARD)).startAll();
  }

  private static byte[] value(int seed) {
    byte[] bytes = new byte[2_000];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  private Path engine(String node) {
    return directory.resolve(node + "/shards/" + SHARD + "/engine");
  }

  /** Some keys in the files of all replicas, and some that are in the log only. */
  private void fill(ReplicaCluster cluster) throws Exception {
    for (int i = 0; i < 100; i++) {
      cluster.put(SHARD, "k" + i, value(i));
    }
    cluster.awaitAllApplied(SHARD);
    for (String name : cluster.names()) {
      cluster.replica(name, SHARD).flush().get();
    }
    for (int i = 100; i < 120; i++) {
      cluster.put(SHARD, "k" + i, value(i));
    }
    cluster.awaitAllApplied(SHARD);
  }

  /** Flips a byte in the first blocks of each table. */
  private void damageTables(String node) throws IOException {
    try (Stream<Path> all = Files.list(engine(node))) {
      for (Path table : all.filter(path -> path.toString().endsWith(".sst")).toList()) {
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
          for (long at = 1_000; at < file.length() / 2; at += 16_384) {
            file.seek(at);
            int before = file.read();
            file.seek(at);
            file.write(before ^ 0x10);
          }
        }
      }
    }
  }

  private static CorruptionException readAll(ReplicaCluster cluster, String node) {
    return catchThrowableOfType(
        CorruptionException.class,
        () -> {
          for (int i = 0; i < 120; i++) {
            cluster.get(node, SHARD, "k" + i);
          }
        });
  }

  private static void awaitRepaired(ReplicaCluster cluster, String node) {
    Awaitility.await()
        .ignoreExceptions()
        .untilAsserted(() -> {
          RepairStatus status = cluster.replica(node, SHARD).state().repair();
          assertThat(status.phase()).isEqualTo(RepairStatus.Phase.HEALTHY);
          assertThat(status.repairs()).isOne();
        });
  }

  private static void assertAllEqual(ReplicaCluster cluster) {
    cluster.awaitAllApplied(SHARD);
    String leader = cluster.awaitLeader(SHARD);
    for (String other : cluster.others(leader)) {
      assertThat(cluster.content(other, SHARD)).isEqualTo(cluster.content(leader, SHARD));
    }
    assertThat(cluster.fatals()).isEmpty();
  }

  @Test
  @Tag("soak")
  void aFollowerWithAFlippedByteInATableIsRepairedAndLosesNothing() throws Exception {
    try (ReplicaCluster cluster = cluster(HostCluster.fast(), SCRUBBING)) {
      fill(cluster);
      String hurt = cluster.others(cluster.awaitLeader(SHARD)).get(0);
      cluster.stop(hurt);
      damageTables(hurt);
      cluster.start(hurt);
      for (int i = 120; i < 160; i++) {
        cluster.put(SHARD, "k" + i, value(i));
      }

      awaitRepaired(cluster, hurt);
      assertThat(readAll(cluster, hurt)).isNull();
      assertAllEqual(cluster);
      assertThat(cluster.events())
          .anyMatch(event -> event.startsWith(hurt + " DAMAGED 2 {cause=corrupt file "))
          .anyMatch(event -> event.startsWith(hurt + " REPAIRED 2 {from="));
      // What was repaired is what a restart finds.
      cluster.stop(hurt);
      cluster.start(hurt);
      assertAllEqual(cluster);
      assertThat(readAll(cluster, hurt)).isNull();
    }
  }

  @Test
  void aLeaderThatNeedsADamagedBlockToApplyHandsOverAndIsRepaired() throws Exception {
    try (ReplicaCluster cluster = cluster(HostCluster.fast(), SMALL)) {
      fill(cluster);
      String hurt = cluster.awaitLeader(SHARD);
      cluster.stop(hurt);
      damageTables(hurt);
      cluster.start(hurt);
      cluster.awaitAllApplied(SHARD);
      String leader = cluster.awaitLeader(SHARD);
      if (!leader.equals(hurt)) {
        cluster.replica(leader, SHARD).group().transferLeadership(hurt).get();
      }
      assertThat(cluster.awaitLeader(SHARD)).isEqualTo(hurt);

      // Its condition is in a block that only this replica cannot read.
      Command command =
          new Command(
              new SessionStamp(new UUID(1, 2), 1, 0),
              List.of(new Condition.ValueEquals(Slice.utf8("k1"), Slice.wrap(value(1)))),
              new WriteBatch().put(Slice.utf8("k1"), Slice.utf8("changed")));
      assertThat(cluster.write(SHARD, command)).isInstanceOf(CommandResult.Applied.class);

      awaitRepaired(cluster, hurt);
      assertThat(cluster.awaitLeader(SHARD)).isNotEqualTo(hurt);
      assertAllEqual(cluster);
      assertThat(cluster.get(hurt, SHARD, "k1")).isEqualTo(Slice.utf8("changed").toByteArray());
    }
  }

  @Test
  @Tag("soak")
  void aReplicaWhoseManifestIsLostIsRepairedAlthoughItsLogBeginsLater() throws Exception {
    RaftSettings settings = TestSettings.keepingNoLog(6 << 20);
    try (ReplicaCluster cluster = cluster(settings, SMALL)) {
      byte[] large = new byte[64 << 10];
      for (int i = 0; i < 200; i++) {
        cluster.put(SHARD, "large" + i, large);
      }
      cluster.awaitAllApplied(SHARD);
      String hurt = cluster.others(cluster.awaitLeader(SHARD)).get(0);
      cluster.replica(hurt, SHARD).flush().get();
      Awaitility.await().until(() -> cluster.replica(hurt, SHARD).state().logStartIndex() > 50);
      cluster.stop(hurt);
      Files.writeString(engine(hurt).resolve("CURRENT"), "nonsense");

      cluster.start(hurt);

      awaitRepaired(cluster, hurt);
      cluster.put(SHARD, "last", large);
      assertAllEqual(cluster);
      assertThat(directory.resolve(hurt + "/shards/" + SHARD + "/damaged")).doesNotExist();
    }
  }
}

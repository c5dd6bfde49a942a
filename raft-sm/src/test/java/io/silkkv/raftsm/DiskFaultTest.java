package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Call;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.status.RepairStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disks of real replicas that are full or broken, at the files of engines and checkpoints. */
class DiskFaultTest {
  private static final long SHARD = 2;
  private static final EngineOptions SMALL =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 1 << 20)
          .set(EngineOption.SCRUB_PERIOD_SECONDS, 0)
          .build();

  @TempDir Path directory;

  /** What fails, on the disk of any node. */
  private final List<Predicate<Call>> faults = new CopyOnWriteArrayList<>();

  private ReplicaCluster cluster(RaftSettings settings) throws IOException {
    ReplicaCluster cluster = new ReplicaCluster(directory, settings, SMALL, List.of(SHARD));
    cluster.disk(files -> {
      FaultInjectingFileSystem disk = new FaultInjectingFileSystem(files);
      disk.failWhen(call -> faults.stream().anyMatch(fault -> fault.test(call)));
      return disk;
    });
    return cluster.startAll();
  }

  private static byte[] value(int seed, int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  private Path of(String node) {
    return directory.resolve(node + "/shards/" + SHARD);
  }

  private static void await(Runnable assertion) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions()
        .untilAsserted(assertion::run);
  }

  private static void awaitFailedInstall(ReplicaCluster cluster, String node, String cause) {
    await(() ->
        assertThat(cluster.events())
            .anyMatch(
                event -> event.startsWith(node + " INSTALL_FAILED 2 ") && event.contains(cause)));
  }

  private static void assertAllEqual(ReplicaCluster cluster) {
    cluster.awaitAllApplied(SHARD);
    String leader = cluster.awaitLeader(SHARD);
    for (String other : cluster.others(leader)) {
      assertThat(cluster.content(other, SHARD)).isEqualTo(cluster.content(leader, SHARD));
    }
  }

  @Test
  @Tag("soak")
  void aCheckpointThatFindsNoSpaceAtSourceOrReceiverIsInstalledOnceThereIs() throws Exception {
    RaftSettings settings = TestSettings.keepingNoLog(6 << 20);
    try (ReplicaCluster cluster = cluster(settings)) {
      String leader = cluster.awaitLeader(SHARD);
      String away = cluster.others(leader).get(0);
      cluster.stop(away);
      for (int i = 0; i < 300; i++) {
        cluster.put(SHARD, "k" + i, value(i, 64 << 10));
      }
      ShardReplica leading = cluster.replica(cluster.awaitLeader(SHARD), SHARD);
      leading.flush().get();
      await(() -> assertThat(leading.state().logStartIndex()).isGreaterThan(50));

      // The source has no space for so much as the names of the files.
      faults.add(
          call -> call.operation() == Operation.LINK && call.path().toString().contains("checkpo"));
      cluster.start(away);
      awaitFailedInstall(cluster, away, "gives no checkpoint of shard 2");
      faults.clear();

      // The receiver's disk is full, and nobody knew.
      faults.add(call ->
          call.operation() == Operation.WRITE
              && call.path().startsWith(of(away).resolve("incoming")));
      awaitFailedInstall(cluster, away, "injected fault: WRITE");
      assertThat(of(away).resolve("incoming")).doesNotExist();

      // It is known to be.
      cluster.space(1_000);
      faults.clear();
      awaitFailedInstall(cluster, away, "space for 1000; free space");
      cluster.put(SHARD, "meanwhile", value(1, 10));
      assertThat(cluster.fatals()).isEmpty();

      cluster.space(Long.MAX_VALUE);
      await(() -> assertThat(cluster.replica(away, SHARD).state().installedCheckpoints()).isOne());
      assertAllEqual(cluster);
      for (String name : cluster.names()) {
        Path pins = of(name).resolve("checkpoints");
        await(() ->
            assertThat(pins.toFile().list())
                .satisfiesAnyOf(
                    none -> assertThat(none).isNull(), some -> assertThat(some).isEmpty()));
      }
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void aTableThatAFollowerCannotReadIsReplacedByAHealthyOne() throws Exception {
    try (ReplicaCluster cluster = cluster(HostCluster.fast())) {
      for (int i = 0; i < 100; i++) {
        cluster.put(SHARD, "k" + i, value(i, 2_000));
      }
      cluster.awaitAllApplied(SHARD);
      String hurt = cluster.others(cluster.awaitLeader(SHARD)).get(0);
      cluster.replica(hurt, SHARD).flush().get();
      cluster.stop(hurt);
      // Bad sectors under the files of today, and not under those that take their place.
      Path engine = of(hurt).resolve("engine");
      AtomicBoolean replaced = new AtomicBoolean();
      faults.add(call -> {
        if (call.operation() == Operation.RENAME && call.path().equals(engine)) {
          replaced.set(true);
        }
        return call.operation() == Operation.READ
            && call.path().startsWith(engine)
            && call.path().toString().endsWith(".sst")
            && !replaced.get();
      });
      cluster.start(hurt);
      if (catchThrowable(() -> cluster.get(hurt, SHARD, "k1")) instanceof CorruptionException e) {
        cluster.replica(hurt, SHARD).damaged(e);
      }
      await(() -> {
        assertThat(cluster.replica(hurt, SHARD).state().repair().phase())
            .isEqualTo(RepairStatus.Phase.HEALTHY);
        assertThat(cluster.replica(hurt, SHARD).state().repair().repairs()).isOne();
      });
      assertThat(cluster.events())
          .anyMatch(
              event -> event.startsWith(hurt + " DAMAGED 2 ") && event.contains("cannot be read"));
      cluster.put(SHARD, "after", value(1, 10));
      assertAllEqual(cluster);
      assertThat(cluster.fatals()).isEmpty();
    }
  }
}

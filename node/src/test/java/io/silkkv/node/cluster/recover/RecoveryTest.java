package io.silkkv.node.cluster.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.WallOrigins;
import io.silkkv.raftsm.shard.LsmOpener;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStep;
import io.silkkv.raftsm.shard.StoreSetup;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.VersionFloor;
import io.silkkv.v1.Survivor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryTest {
  private static final ShardMap MAP = RecoveryPlannerTest.MAP;

  /** A kill loses nothing in the page cache, so fsyncs would only cost time. */
  private final FileSystem files =
      new ForwardingFileSystem(new LocalFileSystem(new IoCounters())) {
        @Override
        public void syncDirectory(Path directory) {}

        @Override
        public void createDirectories(Path directory) throws IOException {
          Files.createDirectories(directory);
        }

        @Override
        public WritableFile create(Path file, IoClass why) throws IOException {
          return new ForwardingFileSystem.ForwardingWritableFile(super.create(file, why)) {
            @Override
            public void sync() {}
          };
        }
      };

  private final EngineResources resources =
      EngineResources.create(files, 8L << 20, 1L << 20, System::nanoTime, 1);

  @TempDir Path dir;
  private Instant now = Instant.parse("2027-01-01T00:00:00Z");

  @AfterEach
  void close() {
    resources.close();
  }

  private DataDirectory open(Path root) throws IOException {
    return DataDirectory.open(
        new LocalMount(files),
        root,
        new DataDirectory.Owner(MAP.clusterId(), root.getFileName().toString()),
        DataDirectory.Claim.JOIN,
        UUID::randomUUID);
  }

  private ReplicaStore store(Path root, long shardId) {
    var engines = new LsmOpener(new EngineSettings(EngineOptions.DEFAULTS), resources, root);
    var store =
        new ReplicaStore(
            shardId,
            new StoreSetup(
                files,
                root.resolve("shards"),
                engines,
                engines,
                SessionOptions.DEFAULT,
                (what, cause) -> {}));
    store.open(true);
    return store;
  }

  private Path disk(String name, long shardId, int keys) throws IOException {
    Path root = dir.resolve(name);
    try (DataDirectory directory = open(root);
        ReplicaStore store = store(root, shardId)) {
      directory.writeShardMap(MAP.toProto().toByteArray());
      SplittableRandom random = new SplittableRandom(1);
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < keys; i++) {
        byte[] value = new byte[500];
        random.nextBytes(value);
        batch.put(Slice.utf8((shardId == 2 ? "a" : "z") + (1000 + i)), Slice.wrap(value));
      }
      var _ =
          store
              .steps()
              .apply(new ShardEntry(0, 0, List.of(Command.of(batch))), new ShardStep(-1, 1, keys));
      store.flushes().flush().join();
    }
    return root;
  }

  private Recovery recovery(FileSystem through, Path... roots) throws IOException {
    Recovery recovery = new Recovery(through, line -> {}, System::nanoTime, () -> now);
    for (Path root : roots) {
      recovery.add(root);
    }
    return recovery;
  }

  private RecoveryPlan recover(FileSystem through, List<Survivor> reports, Path... roots)
      throws IOException {
    try (Recovery recovery = recovery(through, roots)) {
      RecoveryPlan plan = recovery.plan(reports);
      recovery.apply(plan);
      return plan;
    }
  }

  private int keys(RecoveryPlan plan, Path anyRoot) throws IOException {
    int keys = 0;
    for (Shard shard : plan.after().shards()) {
      Path root = anyRoot.resolveSibling(shard.replicas().get(0).nodeId());
      try (DataDirectory directory = open(root);
          ReplicaStore store = store(root, shard.shardId());
          ReadView view = store.engine().view();
          Cursor cursor = view.cursor(null, null)) {
        assertThat(directory.shardMap()).isEqualTo(plan.after());
        assertThat(directory.identity().peerId()).isEqualTo(shard.replicas().get(0).peerId());
        assertThat(store.applied().sequence()).isEqualTo(VersionFloor.above(plan.sequence(), now));
        for (cursor.first(); cursor.valid(); cursor.next()) {
          keys++;
        }
      }
    }
    return keys;
  }

  @Test
  void aSurvivorsWallClockGoesOnCountingTtlsUnderItsNewPeerId() throws IOException {
    Path root = disk("n1", 2, 3);
    try (DataDirectory directory = open(root);
        ReplicaStore store = store(root, 2)) {
      var origins = new WallOrigins(Map.of(directory.identity().peerId(), 4711L, "lost", 5L));
      Command stamp = Command.of(new WriteBatch()).at(new TimeStamp(1, 0, 100, origins));
      var _ = store.steps().apply(new ShardEntry(0, 0, List.of(stamp)), new ShardStep(3, 1, 4));
      store.flushes().flush().join();
    }

    RecoveryPlan plan = recover(files, List.of(), root);

    try (ReplicaStore store = store(root, 2)) {
      assertThat(store.expiry().clock().logged().origins().byPeer())
          .containsEntry(plan.after().node("n1").peerId(), 4711L);
    }
  }

  @Test
  void aSecondRecoveryOfTheSameStateRepeatsNoVersionOfTheFirst() throws IOException {
    long seen = 3;
    for (String name : List.of("first/n1", "second/n1")) {
      Path root = disk(name, 2, 3);
      recover(files, List.of(), root);
      try (ReplicaStore store = store(root, 2)) {
        assertThat(store.applied().sequence()).isGreaterThan(seen);
        seen = store.applied().sequence() + 1_000_000;
      }
      now = now.plusSeconds(10);
    }
  }

  @Test
  void aRecoveryThatIsKilledAtAnyStepEndsTheSame() throws IOException {

    for (int steps = 0; ; steps++) {
      Path one = disk(steps + "/n1", 2, 3);
      Path other = disk(steps + "/n2", 3, 4);
      AtomicInteger left = new AtomicInteger(steps);
      var dying = new FaultInjectingFileSystem(files);
      dying.failWhen(call -> (isStep(call) ? left.decrementAndGet() : left.get()) < 0);
      try {
        recover(dying, List.of(), one, other);
        assertThat(steps).isGreaterThan(10);

        return;
      } catch (IOException killed) {
        if (Files.exists(one.resolve("RECOVERY"))) {
          assertThatThrownBy(() -> open(one)).hasMessageContaining("interrupted");
        }
      }
      RecoveryPlan plan = recover(files, List.of(), one, other);
      assertThat(plan.after().recoveries()).isOne();
      assertThat(keys(plan, one)).as("killed at step %d", steps).isEqualTo(7);
    }
  }

  private static boolean isStep(FaultInjectingFileSystem.Call call) {
    return switch (call.operation()) {
      case RENAME -> !call.path().getParent().endsWith("engine");
      case DELETE -> call.path().endsWith("RECOVERY");
      default -> false;
    };
  }

  @Test
  void theKeysOfACorruptBlockComeFromAnOlderSurvivorOrAreNamedAsLost() throws IOException {
    Path newer = disk("n1", 2, 500);
    try (Stream<Path> names = Files.list(newer.resolve("shards/2/engine"))) {
      Path table = names.filter(name -> name.toString().endsWith(".sst")).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[bytes.length / 2] ^= 1;
      Files.write(table, bytes);
    }
    try (Recovery alone = recovery(files, newer)) {
      RecoveryPlan plan = alone.plan(List.of());
      assertThat(plan.survivors().get(0).getWarningsList())
          .containsExactly("shard 2 has damaged SST files");
      assertThat(plan.after().shards())
          .extracting(shard -> plan.sources().containsKey(shard.shardId()))
          .containsExactly(true, false, true, false);
    }
    assertThat(keys(recover(files, List.of(), newer, disk("n2", 2, 400)), newer)).isEqualTo(500);
  }

  @Test
  void aReportCountsOnlyForTheDirectoryAsItWasAndOnlyOnce() throws IOException {
    Path one = disk("n1", 2, 3);
    List<Survivor> reports;
    try (Recovery recovery = recovery(files, one)) {
      reports = recovery.survey();
    }
    assertThat(files.list(one.resolve("shards"))).containsExactly("2");
    assertThatThrownBy(() -> recover(files, reports, disk("later/n1", 2, 4)))
        .hasMessageContaining("has changed");
    assertThatThrownBy(() -> recover(files, reports, disk("n2", 2, 3)))
        .hasMessageContaining("none of the reports");
    RecoveryPlan first = recover(files, reports, one);
    assertThat(recover(files, reports, one)).isEqualTo(first);

    RecoveryPlan second = recover(files, List.of(), one);
    assertThat(second.sequence()).isGreaterThan(first.sequence());
    assertThat(keys(second, one)).isEqualTo(3);
  }
}

package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.backup.catalog.ArchiveTest;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupKey;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.ops.restore.BackupReader;
import io.silkkv.ops.restore.RestoreSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restore points while shards change, and while nodes and the follower die. */
@Tag("system")
class FollowFaultsIT {
  @TempDir Path dir;
  private ProcessBuilder command;
  private Process follower;

  @AfterEach
  void kill() {
    if (follower != null) {
      follower.destroyForcibly().onExit().join();
    }
  }

  @Test
  void everyPointOfTwoFollowersHasTheBankThroughASplitAndAMerge() throws Exception {
    Path backups = dir.resolve("backups");
    try (TestCluster cluster = PointInTimeIT.started(dir.resolve("cluster"), 1, 3)) {
      SeededBank bank = new SeededBank(cluster.client(), InstantSource.system());
      try (bank;
          Following one = new Following(backups, cluster)) {
        one.nextPoint();
        try (Following other = new Following(backups, cluster, "--base-every=2s")) {
          silkkv("shard", "split", shard(cluster, "0"), "5", cluster).ends(0, "");
          other.nextPoint();
          silkkv("shard", "merge", shard(cluster, "0"), shard(cluster, "8"), cluster).ends(0, "");
          other.nextPoint();
        }
        one.nextPoint();
        assertThat(one.output()).doesNotContain("gap");
      }
      auditAll(BackupCatalog.at(backups), bank);
    }
  }

  @Test
  @Needs(Tool.S3_SERVER)
  @Tag("soak")
  void everyEncryptedPointInS3HasTheBankThroughKills() throws Exception {
    BackupKey key = BackupKey.create(dir.resolve("key"));
    String keyFile = "--encryption-key-file=" + dir.resolve("key");
    try (S3Server s3 = new S3Server(Files.createDirectory(dir.resolve("s3")));
        ObjectStore store = s3.store("points");
        TestCluster cluster = TestCluster.start(dir.resolve("cluster"), 3, List.of())) {
      command =
          TestCluster.launcher()
              .command(
                  Invocation.words(
                      "backup",
                      "follow",
                      store,
                      cluster,
                      keyFile,
                      "--every=1s",
                      "--max-hold=2s",
                      "--base-every=30s"));
      s3.isolate(command);
      command.environment().putAll(s3.environment());
      command
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(dir.resolve("output").toFile()));
      SeededBank bank = new SeededBank(cluster.client(), InstantSource.system());
      try (bank) {
        strike(cluster);
      }
      nextPoint();
      kill();

      BackupCatalog catalog = new BackupCatalog(store, InstantSource.system(), key);
      auditAll(catalog, bank);
      assertThat(ArchiveTest.pointsOf(catalog).stream().map(PointName::series).distinct())
          .hasSize(1);

      String digest = cluster.digest().hex();
      cluster.client().deleteAll();
      Invocation.run(s3.environment(), "restore", store, cluster, keyFile, "--at=latest")
          .ends(0, "restored");
      assertThat(cluster.digest().hex()).isEqualTo(digest);
      damageIsNoticed(store, catalog);
      Invocation.run(s3.environment(), "backup", "verify", store, keyFile).ends(1, "is missing");
    }
  }

  private void strike(TestCluster cluster) throws Exception {
    follower = command.start();
    nextPoint();
    silkkv("shard", "handover", shard(cluster, "z"), "new", cluster).ends(0, "");
    for (String key : List.of("0", "z")) {
      silkkv("shard", "split", shard(cluster, "0"), "5", cluster).ends(0, "");
      String leader =
          TestCluster.within(TestCluster.START_LIMIT)
              .until(() -> cluster.leader(shard(cluster, key)), found -> true);
      cluster.node(leader).kill();
      nextPoint();
      kill();
      cluster.restart(leader);
      silkkv("shard", "merge", shard(cluster, "0"), shard(cluster, "8"), cluster).ends(0, "");
      follower = command.start();
      nextPoint();
    }
  }

  private void damageIsNoticed(ObjectStore store, BackupCatalog catalog) throws IOException {
    PointName point = ArchiveTest.pointsOf(catalog).get(1);
    List<String> paths =
        store.list("changes").stream()
            .map(item -> "changes/" + item.name())
            .filter(path -> path.contains(point.run()))
            .sorted()
            .toList();
    try (InputStream own = store.open(paths.get(0));
        InputStream other = store.open(paths.get(1))) {
      byte[] whole = own.readAllBytes();
      for (byte[] bad : List.of(Arrays.copyOf(whole, whole.length - 1), other.readAllBytes())) {
        store.put(paths.get(0), bad);
        assertThatThrownBy(() -> read(catalog, point)).hasMessageContaining("fails authentication");
      }
    }
    store.delete(paths.get(0));
    assertThatThrownBy(() -> read(catalog, point)).hasMessageContaining("is missing");
  }

  @Test
  @Tag("soak")
  void whatMayTakeWritesBackOrLoseTheBaseBeginsANewSeries() throws Exception {
    Path backups = dir.resolve("backups");
    try (TestCluster cluster = PointInTimeIT.started(dir.resolve("cluster"), 3, 1)) {
      try (Following running = new Following(backups, cluster)) {
        running.nextPoint();
        silkkv("backup", "prune", backups, "--backup", BackupCatalog.at(backups).ids().get(0))
            .ends(0, "");
        running.nextPoint();
        assertThat(running.output()).contains("was deleted; restore points have a gap");
      }
      cluster.embedded().close();
      cluster.embedded().start(cluster.local().spec().nodeIds());
      cluster.client().put("a", "after all that");
      try (Following again = new Following(backups, cluster)) {
        silkkv("backup", "export", backups, "--at", again.nextPoint()).ends(0, "after all that");
        assertThat(again.output()).contains("all nodes have restarted", "base backup 2");

        // Last, because the group may end its watches at any later time.
        cluster.embedded().stop("n3");
        Files.createFile(
            Files.createDirectories(dir.resolve("cluster/n3/data/shards/2/vote-ban"))
                .resolve("accept-loss"));
        cluster.embedded().start(List.of("n3"));
        TestCluster.within(TestCluster.START_LIMIT)
            .until(again::output, text -> text.contains("a loss was accepted"));
        again.nextPoint();
      }
    }
  }

  @Test
  void aLossIsNoticedThoughItsNodeHasStoppedAgain() throws Exception {
    Path backups = dir.resolve("backups");
    try (TestCluster cluster = PointInTimeIT.started(dir.resolve("cluster"), 3, 1)) {
      try (Following before = new Following(backups, cluster)) {
        before.nextPoint();
      }
      // Only n3 can now give the group a majority.
      cluster.embedded().stop("n3");
      cluster.embedded().stop("n2");
      Files.createFile(
          Files.createDirectories(dir.resolve("cluster/n3/data/shards/2/vote-ban"))
              .resolve("accept-loss"));
      cluster.embedded().start(List.of("n3"));
      TestCluster.within(TestCluster.START_LIMIT).until(() -> cluster.client().put("a", "1") > 0);
      cluster.embedded().stop("n3");
      cluster.embedded().start(List.of("n2"));

      try (Following after = new Following(backups, cluster)) {
        after.nextPoint();
        assertThat(after.output()).contains("a loss was accepted", "base backup 2");
      }
    }
  }

  private void auditAll(BackupCatalog catalog, SeededBank bank) throws Exception {
    List<PointName> points = ArchiveTest.pointsOf(catalog);
    assertThat(points).hasSizeGreaterThan(5);
    for (PointName point : points) {
      bank.audit(read(catalog, point), point.taken());
    }
  }

  private Map<String, Long> read(BackupCatalog catalog, PointName point) throws Exception {
    Map<String, Long> state = new HashMap<>();
    try (var reader =
        new BackupReader(catalog, RestoreSource.of(catalog, point), KeyRange.ALL, dir)) {
      reader.read((key, value, left) ->
          state.put(new String(key, UTF_8), Long.valueOf(new String(value, UTF_8))));
    }
    return state;
  }

  private void nextPoint() {
    Following.nextPoint(() -> Files.readString(dir.resolve("output")), follower::isAlive);
  }

  private static long shard(TestCluster cluster, String key) {
    return cluster.admin().map().shards().find(ByteString.copyFromUtf8(key)).shardId();
  }
}

package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.router.Shard;
import io.silkkv.router.VersionFloor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From one cluster through a directory into another. */
@Tag("system")
class RestoreIT {
  @TempDir Path dir;

  static TestCluster cluster(Path dir, int nodes, int shards) throws Exception {
    return cluster(dir, ClusterRequest.exactly(nodes, TestPorts.inARow(10 * nodes), shards));
  }

  private static TestCluster cluster(Path dir, ClusterRequest request) throws Exception {
    TestCluster cluster = TestCluster.inThisJvm(dir, request);
    return cluster;
  }

  /** One key for each first byte. */
  static void fill(TestCluster cluster, long seed, int valueBytes) {
    Random random = new Random(seed);
    List<CompletableFuture<?>> puts = new ArrayList<>();
    for (int first = 0; first < 256; first++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      puts.add(
          cluster.client().async().put(new byte[] {(byte) first, (byte) random.nextInt(3)}, value));
    }
    puts.forEach(CompletableFuture::join);
  }

  @Test
  @Tag("soak")
  void threeNodesRestoreToOneAndToFive() throws Exception {
    Path backups = dir.resolve("backups");
    String digest;
    try (TestCluster source = cluster(dir.resolve("source"), 3, 4)) {
      fill(source, 1, 1_000);
      silkkv("backup", backups, source).ends(0, "");
      fill(source, 2, 1_000);
      silkkv("kv", "del", "--range", "a", "f", source).ends(0, "");
      long shard = source.admin().map().shards().find(ByteString.copyFromUtf8("mm")).shardId();
      silkkv("shard", "split", shard, "mm", source).ends(0, "");
      silkkv("backup", backups, source).ends(0, "");
      digest = source.digest().hex();
    }
    for (int nodes : new int[] {1, 5}) {
      try (TestCluster target = cluster(dir.resolve("target" + nodes), nodes, nodes)) {
        silkkv("restore", backups, target).ends(0, "restored");
        assertThat(target.digest().hex()).isEqualTo(digest);
      }
    }
  }

  @Test
  void aRestoreKeepsShardsRaisesVersionsAndMayBeRepeated() throws Exception {
    Path backups = dir.resolve("backups");
    try (TestCluster source = cluster(dir.resolve("source"), 1, 3);
        TestCluster target = cluster(dir.resolve("target"), 1, 1)) {
      List.of("a", "b", "c").forEach(key -> source.client().put(key, "old"));
      silkkv("role", "add", "clerk", source).ends(0, "");
      silkkv("backup", backups, source).ends(0, "");
      String digest = source.digest().hex();
      silkkv("restore", backups, source).ends(2, "not empty");
      source.client().put("a", "after the backup");
      long seen = source.client().get("a").orElseThrow().version();

      silkkv("restore", backups, target).ends(0, "restored 3 keys");
      silkkv("role", "list", target).ends(0, "clerk");
      assertThat(starts(target)).isEqualTo(starts(source));
      assertThat(target.digest().hex()).isEqualTo(digest);
      assertThat(target.client().get("a").orElseThrow().version()).isGreaterThan(seen);
      for (ByteString start : starts(target)) {
        byte[] key = start.concat(ByteString.fromHex("00")).toByteArray();
        target.client().put(key, key);
        assertThat(target.client().get(key).orElseThrow().version()).isGreaterThan(1L << 32);
        silkkv("restore", backups, target).ends(2, "not empty");
        target.client().delete(key);
      }

      // A killed restore leaves some of the keys.
      target.client().delete("b");
      long restored = target.client().get("a").orElseThrow().version();
      silkkv("restore", backups, target).ends(0, "restored 3 keys");
      assertThat(target.client().get("a").orElseThrow().version()).isEqualTo(restored);
      target.client().put("c", "new");
      silkkv("restore", backups, target).ends(2, "not empty");
      target.client().put("c", "old");

      // This backup holds ingested tables.
      silkkv("backup", backups, target).ends(0, "");
      silkkv("restore", backups, source).ends(2, "several clusters");
      String newest = BackupCatalog.at(backups).ids().get(1);
      silkkv("restore", backups, source, "--backup", newest, "--overwrite", "-y").ends(0, "3 keys");
      assertThat(source.digest().hex()).isEqualTo(digest);
      assertThat(source.client().get("a").orElseThrow().version()).isGreaterThan(2L << 32);
    }
  }

  @Test
  void aSecondRestoreOfABackupRepeatsNoVersionAndExpectsItsDestination() throws Exception {
    Path backups = dir.resolve("backups");
    long seen;
    try (TestCluster source = cluster(dir.resolve("source"), 1, 1)) {
      seen = source.client().put("a", "old");
      silkkv("backup", backups, source).ends(0, "");
    }
    for (String name : List.of("first", "second")) {
      try (TestCluster target = cluster(dir.resolve(name), 1, 1)) {
        silkkv("restore", backups, target).ends(0, "restored 1 key");
        assertThat(target.client().get("a").orElseThrow().version()).isGreaterThan(seen);
        seen = target.client().put("lock", "held");

        Files.move(backups, dir.resolve("unmounted"));
        silkkv("backup", backups, target).ends(3, "--new-destination");
        Files.move(dir.resolve("unmounted"), backups);
      }
    }
  }

  @Test
  void aPartialRestoreIntoANewClusterRaisesAllShardsAndDeletesNothing() throws Exception {
    Path backups = dir.resolve("backups");
    long seen = 0;
    try (TestCluster source = cluster(dir.resolve("source"), 1, 1)) {
      for (int i = 0; i < 20; i++) {
        seen = source.client().put("a/" + i, "old");
      }
      silkkv("backup", backups, source).ends(0, "");
    }
    try (TestCluster target = cluster(dir.resolve("target"), 1, 1)) {
      silkkv("shard", "split", TestCluster.DATA_SHARD, "m", target).ends(0, "");
      target.client().put("z", "early");
      for (String way : List.of("--only-missing", "--prefix=a/")) {
        silkkv("restore", backups, target, way, "-y").ends(0, "restored 20 keys");

        assertThat(target.client().get("z")).isPresent();
        assertThat(target.client().get("a/0").orElseThrow().version()).isGreaterThan(seen);
        assertThat(target.client().put("zz", "lock")).isGreaterThan(seen);
        // Another cluster, restored meanwhile, may have given out this one.
        seen = VersionFloor.at(Instant.now());
      }
    }
  }

  @Test
  void aRestoreGivesNoMoreAccessThanThereWasLast() throws Exception {
    Path backups = dir.resolve("backups");
    try (TestCluster source = secure("source")) {
      asRoot(source, "kv", "put", "salaries/1", "secret").ends(0, "");
      asRoot(source, "role", "add", "payroll").ends(0, "");
      asRoot(source, "role", "grant", "payroll", "read", "salaries/").ends(0, "");
      for (String user : List.of("kept", "fired")) {
        asRoot(source, "user", "add", user, "--role=payroll").ends(0, "");
        asRoot(source, "token", "create", user, "--out", dir.resolve(user)).ends(0, "");
      }
      asRoot(source, "backup", backups).ends(0, "");
      asRoot(source, "user", "remove", "fired").ends(0, "");
      asRoot(source, "backup", backups).ends(0, "");
    }
    String older = "--backup=" + BackupCatalog.at(backups).ids().get(0);

    try (TestCluster open = cluster(dir.resolve("open"), 1, 1)) {
      for (String way : List.of(older, "--overwrite", "--only-missing", "--prefix=salaries/")) {
        silkkv("restore", backups, open, way, "-y").ends(2, "--without-access-control");
      }
      assertThat(open.client().get("salaries/1")).isEmpty();
      assertThat(silkkv("user", "list", open).out()).doesNotContain("kept");
      silkkv("restore", backups, open, "--without-access-control").ends(0, "restored 1 key");
    }
    try (TestCluster target = secure("target")) {
      asRoot(target, "restore", backups, older).ends(0, "revoked later");
      readAs("kept", target).ends(0, "secret");
      readAs("fired", target).ends(77, "");

      asRoot(target, "user", "remove", "kept").ends(0, "");
      asRoot(target, "restore", backups, older).ends(0, "resuming");
      asRoot(target, "restore", backups, older, "--overwrite", "-y").ends(0, "restored 1 key");
      readAs("kept", target).ends(77, "");
    }
  }

  private TestCluster secure(String name) throws Exception {
    return cluster(dir.resolve(name), ClusterRequest.exactly(1, TestPorts.inARow(10), 1).withTls());
  }

  private static Invocation asRoot(TestCluster cluster, Object... words) {
    Credentials root = cluster.credentials();
    Object[] more = {
      cluster,
      "--cacert=" + root.ca(),
      "--cert=" + root.cert(),
      "--key=" + root.key(),
      "--deadline=60"
    };
    return silkkv(Stream.concat(Stream.of(words), Stream.of(more)).toArray());
  }

  private Invocation readAs(String user, TestCluster cluster) {
    String ca = "--cacert=" + cluster.credentials().ca();
    return silkkv(
        "kv", "get", "salaries/1", cluster, ca, "--token-file", dir.resolve(user), "--deadline=60");
  }

  @Test
  void aClusterThatIsFoundedAgainWithItsIdIsAnother() throws Exception {
    Path backups = dir.resolve("backups");
    ClusterRequest same =
        new ClusterRequest(1, TestPorts.inARow(10), 1, null, () -> new UUID(7, 0));
    String token;
    try (TestCluster first = cluster(dir.resolve("first"), same)) {
      first.client().put("a", "precious");
      silkkv("role", "add", "clerk", first).ends(0, "");
      try (KvWatch watch = first.client().watch(WatchOptions.prefix("a"))) {
        token = watch.token().toString();
      }
      silkkv("backup", backups, first).ends(0, "");
    }
    String precious = BackupCatalog.at(backups).ids().get(0);

    try (TestCluster again = cluster(dir.resolve("again"), same)) {
      silkkv("kv", "watch", "--prefix=a", "--after", token, again).ends(2, "founded again");
      // The nightly job does not know that the cluster was lost.
      silkkv("backup", backups, again).ends(0, "");
      silkkv("backup", "prune", backups, "--keep=1").ends(0, "");
      silkkv("restore", backups, again).ends(2, "founded again");

      again.client().put("stray", "of a client that came too early");
      silkkv("restore", backups, again, "--backup", precious, "--overwrite", "-y").ends(0, "1 key");
      assertThat(silkkv("kv", "scan", again).out()).isEqualToNormalizingWhitespace("a precious");
      silkkv("role", "list", again).ends(0, "clerk");
    }
  }

  @Test
  void aPrefixComesBackAloneAndOnlyFromAnIntactBackup() throws Exception {
    Path backups = dir.resolve("backups");
    try (TestCluster live = cluster(dir.resolve("live"), 1, 1)) {
      List.of("p", "p/", "p/1", "p/9", "p0").forEach(key -> live.client().put(key, "old"));
      silkkv("backup", backups, live).ends(0, "");
      silkkv("shard", "split", TestCluster.DATA_SHARD, "p/5", live).ends(0, "");
      List.of("p", "p/1", "p/99", "p0").forEach(key -> live.client().put(key, "new"));
      live.client().delete("p/9");
      String before = live.digest().hex();
      silkkv("restore", backups, live, "--prefix=p/").ends(2, "the backup's 3");

      BackupCatalog catalog = BackupCatalog.at(backups);
      for (Backup.File file : catalog.read(catalog.ids().get(0)).files()) {
        Path path = backups.resolve("files").resolve(file.sha256());
        byte[] bytes = Files.readAllBytes(path);
        bytes[bytes.length / 2] ^= 1;
        Files.write(path, bytes);
        silkkv("backup", "verify", backups).ends(1, path + " has a wrong checksum");
        silkkv("restore", backups, live, "--prefix=p/", "-y").ends(65, path + " has a wrong");
        Files.delete(path);
        silkkv("restore", backups, live).ends(65, path + " is missing");
        bytes[bytes.length / 2] ^= 1;
        Files.write(path, bytes);
      }
      assertThat(live.digest().hex()).isEqualTo(before);

      silkkv("restore", backups, live, "--prefix=p/", "-y").ends(0, "restored 3 keys");
      assertThat(silkkv("kv", "scan", live).out())
          .isEqualToNormalizingWhitespace("p new p/ old p/1 old p/9 old p0 new");
    }
  }

  @Test
  void badArgumentsAreExplained() {
    silkkv("restore").ends(2, "give DEST");
    silkkv("restore", dir, "--prefix=").ends(2, "--overwrite replaces all keys");
    silkkv("restore", dir, "--temp-dir", dir.resolve("absent")).ends(2, "not a writable directory");
    silkkv("backup", "verify", dir).ends(1, "there is no backup in " + dir);
    silkkv("backup", "prune", dir).ends(2, "give --keep");
    silkkv("backup", "prune", dir, "--keep=0").ends(2, "a count from 1");
    silkkv("backup", "prune", dir, "--keep=6m").ends(2, "such as 12h");
  }

  private static List<ByteString> starts(TestCluster cluster) {
    return cluster.admin().map().shards().shards().stream().map(Shard::start).toList();
  }
}

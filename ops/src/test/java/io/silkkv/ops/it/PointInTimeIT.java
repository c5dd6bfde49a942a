package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.backup.catalog.ArchiveTest;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.PointName;
import io.silkkv.ops.backup.take.PointCutter;
import io.silkkv.ops.base.Console;
import io.silkkv.router.Limits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restore points and partial restores, on one node in this JVM. Each test has its own prefix. */
@Tag("system")
class PointInTimeIT {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir static Path shared;
  private static TestCluster live;
  private static KvClient client;

  @TempDir Path dir;
  private Path backups;

  @BeforeAll
  static void start() throws Exception {
    live = started(shared, 1, 3);
    client = live.client();
  }

  static TestCluster started(Path in, int nodes, int shards) throws Exception {
    TestCluster cluster = RestoreIT.cluster(in, nodes, shards);
    return cluster;
  }

  @AfterAll
  static void stop() throws IOException {
    live.close();
  }

  @BeforeEach
  void name() {
    backups = dir.resolve("backups");
  }

  @Test
  void theRunbookBringsADeletedPrefixBack() throws Exception {
    client.put("orders/1", "open");
    client.put("orders/2", "open");
    try (Following follower = new Following(backups, live)) {
      follower.nextPoint();
      client.put("orders/1", "paid");
      client.put("orders/3", "held", DAY);
      Instant mistake = follower.nextPoint();
      client.deletePrefix("orders/");
      client.put("orders/2", "again");
      client.put("orders/4", "new");
      follower.nextPoint();

      String said = follow("Someone deleted a prefix at 14:07", mistake);
      assertThat(said)
          .contains(
              "restorable",
              "restore point " + mistake,
              "exported 3 keys",
              "adds 2 that are missing");
      assertThat(scan("orders/"))
          .isEqualTo("orders/1 paid orders/2 again orders/3 held orders/4 new");
      assertThat(client.get("orders/3").orElseThrow().timeLeft().orElseThrow())
          .isBetween(DAY.minusHours(1), DAY);
      follower.nextPoint();
      assertThat(follower.output()).doesNotContain("gap");

      assertThat(follow("If values were overwritten", mistake))
          .contains("1 newer key is lost, 3 are reset");
      assertThat(scan("orders/")).isEqualTo("orders/1 paid orders/2 open orders/3 held");
      assertThat(scan("restored/"))
          .isEqualTo(scan("orders/").replace("orders/", "restored/orders/"));

      // Those restores were ingests, whose keys only a new base has.
      Instant later = follower.nextPoint();
      silkkv("backup", "export", backups, "--at", later, "--prefix=restored/")
          .ends(0, "exported 3 keys");
      assertThat(follower.output()).doesNotContain("gap");
    }
  }

  /** Types the commands of a section of the runbook, and answers yes. */
  private String follow(String heading, Instant mistake) throws IOException {
    var output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);
    Map<String, String> environment = Map.of("SILKKV_ENDPOINT", live.local().spec().address("n1"));
    Map<String, Object> ours =
        Map.of(
            "/mnt/backups", backups, "14:07", mistake, "orders.jsonl", dir.resolve("orders.jsonl"));
    for (String line : Manual.example("runbooks.md", heading).lines().toList()) {
      var console =
          new Console(
              new ByteArrayInputStream("y\n".getBytes(UTF_8)),
              out,
              out,
              new Console.Terminals(false, false, false),
              System::nanoTime,
              environment);
      String[] words =
          Stream.of(line.split(" +", -1))
              .skip(1)
              .map(word -> ours.getOrDefault(word, word).toString())
              .toArray(String[]::new);
      assertThat(OpsMain.run(console, words)).as(output.toString(UTF_8)).isZero();
    }
    return output.toString(UTF_8);
  }

  @Test
  void anEncryptedPointShowsNothingAndFillsACluster() throws Exception {
    String key = "--encryption-key-file=" + dir.resolve("key");
    silkkv("backup", "key", "create", dir.resolve("key")).ends(0, "created key");
    List<String> planted =
        List.of(
            "Qx7boundary", "Zk4earlyKey", "Wm9earlyValue", "Jp2lateKey", "Hv6lateValue", "ursula8");
    silkkv("shard", "split", shardOf(planted.get(0)), planted.get(0), live).ends(0, "");
    client.put(planted.get(1), planted.get(2));
    Instant point;
    try (Following follower = new Following(backups, live, key)) {
      follower.nextPoint();
      client.put(planted.get(3), planted.get(4), DAY);
      silkkv("user", "add", planted.get(5), live).ends(0, "");
      point = follower.nextPoint();
    }
    String digest = live.digest().hex();
    long seen = client.put(planted.get(1), "while nobody follows");
    try (Following again = new Following(backups, live, key)) {
      silkkv("backup", "export", backups, key, "--at", again.nextPoint())
          .ends(0, "while nobody follows");
      assertThat(again.output()).contains("going on from").doesNotContain("base backup");
    }
    silkkv("backup", backups, live, key).ends(0, "");
    assertHidden(planted);
    silkkv("backup", backups, live).ends(77, "is encrypted");
    silkkv("backup", "follow", backups, live).ends(77, "is encrypted");

    try (TestCluster target = started(dir.resolve("target"), 1, 1)) {
      silkkv("restore", backups, target, key, "--at", point, "--bump-versions=1")
          .ends(0, "restore point " + point);
      assertThat(target.digest().hex()).isEqualTo(digest);
      assertThat(target.client().get(planted.get(3)).orElseThrow().version()).isGreaterThan(seen);
      assertThat(
              target
                  .admin()
                  .status(target.local().spec().address("n1"))
                  .getBackups()
                  .getPointsExpectedUnixMillis())
          .isPositive();
      silkkv("user", "list", target).ends(0, planted.get(5));
      target.client().delete(planted.get(3));
      silkkv("restore", backups, target, key, "--at", point).ends(0, "resuming");
      assertThat(target.digest().hex()).isEqualTo(digest);

      // A cluster that nobody follows records no changes, though it is backed up.
      silkkv("backup", dir.resolve("nightly"), target).ends(0, "");
      target.client().put("a", "b");
      target.embedded().stop("n1");
      assertThat(files(dir.resolve("target")))
          .noneMatch(file -> file.getParent().endsWith("history"));
      assertThat(shared.resolve("n1/data/shards/history")).isNotEmptyDirectory();
    }
  }

  private void assertHidden(List<String> planted) throws IOException {
    for (Path object : files(backups)) {
      String bytes =
          backups.relativize(object) + Files.readString(object, StandardCharsets.ISO_8859_1);
      assertThat(bytes)
          .doesNotContain(planted)
          .doesNotContain(
              planted.stream()
                  .map(word -> HexFormat.of().formatHex(word.getBytes(UTF_8)))
                  .toList());
      // Compression alone may hide a word, too. Tink's streams begin with the length of their
      // header.
      if (!object.getFileName().toString().startsWith(".marker-")) {
        assertThat(Files.readAllBytes(object))
            .startsWith(object.getParent().endsWith("backups") ? '{' : 40);
      }
    }
  }

  @Test
  void aPointBesideAnIngestHasTheOtherKeys() throws Exception {
    Path records = Files.writeString(dir.resolve("in.tsv"), "bulk/1\tloaded\n");
    // A base waits for this prune, so all points after the ingest are partial.
    Path prune = backups.resolve("locks/PRUNE-" + new UUID(1, 2));
    try (Following follower = new Following(backups, live)) {
      follower.nextPoint();
      Files.createFile(prune);
      silkkv("load", "--ingest", records, live).ends(0, "");
      client.put("beside/1", "safe");
      TestCluster.within(TestCluster.START_LIMIT)
          .until(
              () -> silkkv("backup", "export", backups, "--at=latest", "--prefix=beside/").out(),
              keys -> keys.contains("safe"));

      silkkv("backup", "list", backups).ends(0, "partial");
      silkkv("backup", "export", backups).ends(1, "--without-ingests");
      silkkv("restore", backups, live, "--at=latest", "--prefix=bulk/", "-y")
          .ends(1, "ingested from");
      assertThat(silkkv("backup", "export", backups, "--at=latest", "--without-ingests").out())
          .contains("beside/1")
          .doesNotContain("bulk/1");

      Files.delete(prune);
      silkkv("backup", "export", backups, "--at", follower.nextPoint()).ends(0, "bulk/1");
      assertThat(follower.output()).doesNotContain("gap");
    }
  }

  @Test
  void aFollowerWaitsForItsShareAndTheDefaultIsItsLastPoint() throws Exception {
    Path share = dir.resolve("share");
    Path local = Files.createDirectory(dir.resolve("local"));
    mount(Files.createDirectory(share));
    try (Following follower = new Following(backups, live)) {
      follower.nextPoint();
      mount(local);
      client.put("share/1", "meanwhile");
      TestCluster.within(TestCluster.START_LIMIT)
          .until(follower::output, said -> said.contains("unmounted, emptied or replaced"));
      silkkv("backup", backups, live).ends(3, "--new-destination");
      silkkv("backup", "follow", backups, live).ends(3, "--new-destination");
      assertThat(local.resolve("backups")).doesNotExist();

      mount(share);
      client.put("share/2", "afterwards");
      follower.nextPoint();
    }
    silkkv("backup", "export", backups, "--prefix=share/").ends(0, "exported 2 keys");
    client.deletePrefix("share/");
    silkkv("restore", backups, live, "--prefix=share/", "-y").ends(0, "the newest state");
    assertThat(scan("share/")).isEqualTo("share/1 meanwhile share/2 afterwards");

    mount(local);
    silkkv("backup", backups, live, "--new-destination").ends(0, "");
    silkkv("backup", backups, live).ends(0, "");
    mount(share);
    silkkv("backup", backups, live).ends(0, "");
  }

  /** Changes in one step what the destination's path leads to. */
  private void mount(Path directory) throws IOException {
    Path link = Files.createSymbolicLink(dir.resolve("link"), directory);
    Files.move(link, backups, StandardCopyOption.ATOMIC_MOVE);
  }

  @Test
  void anExportLoadsWithItsTtls() throws Exception {
    client.put("x/plain", "a\n\"b\"");
    client.put(new byte[] {'x', '/', -1}, new byte[] {0, -2});
    client.put("x/session", "ada", DAY);
    String digest = live.digest().hex();
    Path file = dir.resolve("x.jsonl");
    silkkv("backup", backups, live).ends(0, "");
    silkkv("backup", "export", backups, "--prefix=x/", "--output", file).ends(0, "exported 3 keys");
    silkkv("backup", "export", backups, "--output", file).ends(2, "exists");
    Files.writeString(
        file,
        "{'key':'x/over','value':'','expires_at':'2001-01-01T00:00:00Z'}\n".replace('\'', '"'),
        StandardOpenOption.APPEND);
    client.deletePrefix("x/");

    silkkv("load", "--ingest", file, live).ends(2, "it has a TTL");
    silkkv("load", file, live).ends(0, "1 of these records had expired");

    assertThat(live.digest().hex()).isEqualTo(digest);
    assertThat(client.get("x/session").orElseThrow().timeLeft().orElseThrow())
        .isBetween(DAY.minusHours(1), DAY.plusMinutes(1));
    assertThat(client.get("x/plain").orElseThrow().timeLeft()).isEmpty();
  }

  @Test
  void aPrefixMovesBetweenOtherShardsThanTheBackups() throws Exception {
    IntStream.range(0, 10).forEach(i -> client.put("f/" + i, "v", DAY));
    silkkv("shard", "split", shardOf("f/7"), "f/7", live).ends(0, "");
    silkkv("backup", backups, live).ends(0, "");
    silkkv("shard", "split", shardOf("to/3"), "to/3", live).ends(0, "");
    List.of("to/", "to/99", "to0").forEach(key -> client.put(key, "other"));

    silkkv(
            "restore",
            backups,
            live,
            "--prefix=f/",
            "--to-prefix",
            "t".repeat(Limits.MAX_KEY_BYTES),
            "-y")
        .ends(2, "");
    silkkv("restore", backups, live, "--prefix=f/", "--to-prefix=to/")
        .ends(2, "2 newer keys are lost");
    silkkv("restore", backups, live, "--prefix=f/", "--to-prefix=to/", "-y")
        .ends(0, "restored 10 keys");

    assertThat(scan("to")).isEqualTo(scan("f/").replace("f/", "to/") + " to0 other");
  }

  @Test
  void aPointThatWouldHoldWritesForLongIsSkipped() {
    AtomicLong slowNanos = new AtomicLong();
    var cutter =
        new PointCutter(
            live.admin(),
            Duration.ofSeconds(4),
            () -> slowNanos.addAndGet(5_000_000_000L),
            InstantSource.fixed(Instant.EPOCH));

    assertThatThrownBy(cutter::cut).hasMessageContaining("would hold writes for more than 4000 ms");
  }

  @Test
  void theManualsCommandsWork() throws Exception {
    Map<String, Object> ours = new HashMap<>(Map.of("/mnt/backups", backups));
    List<String> lines =
        Manual.example("restore.md", "Restore a point in time")
            .lines()
            .map(line -> line.replaceAll(" *#.*", ""))
            .toList();
    Function<String, Stream<Object>> words =
        line -> Stream.of(line.split(" +", -1)).skip(1).map(word -> ours.getOrDefault(word, word));
    try (Following follower =
        new Following(
            Stream.concat(words.apply(lines.get(0)).skip(2), Stream.of(live, "--base-every=1s"))
                .toArray())) {
      ours.put("14:07", follower.nextPoint());
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() ->
              ArchiveTest.pointsOf(BackupCatalog.at(backups)).stream()
                      .map(PointName::base)
                      .distinct()
                      .count()
                  > 1);
    }
    assertThat(ArchiveTest.pointsOf(BackupCatalog.at(backups)))
        .map(PointName::series)
        .containsOnly(BackupCatalog.at(backups).ids().get(0));
    assertThat(silkkv("status", "--json", live).out())
        .containsPattern("last_restore_point\": ?[^ n]");
    silkkv(words.apply(lines.get(1)).toArray()).ends(0, "restorable");
    for (String restore : lines.subList(2, lines.size())) {
      client.deleteAll();
      silkkv(Stream.concat(words.apply(restore), Stream.of(live, "-y")).toArray())
          .ends(0, "restore point");
    }
    client.deleteAll();
  }

  @Test
  void badArgumentsAreExplained() {
    silkkv("restore", dir, live, "--at=teatime").ends(2, "is not a time");
    silkkv("restore", dir, live, "--at=10m ago").ends(1, "there is no backup");
    silkkv("restore", dir, live, "--to-prefix=a").ends(2, "needs --prefix");
    silkkv("restore", dir, live, "--only-missing", "--overwrite").ends(2, "not both");
    silkkv("restore", dir, live, "--parallel=0").ends(2, "must be from 1");
    silkkv("backup", "follow", dir, live, "--max-hold=5s").ends(2, "from 1ms to 4s");
    silkkv("backup", "follow", dir, live, "--keep=6m").ends(2, "such as 12h");
    silkkv("backup", dir, live, "--s3-kms-key=k").ends(2, "is a directory");
    silkkv("backup", "key", "list", dir).ends(1, "no encrypted backup");
    silkkv("backup", "key").ends(2, "");
    silkkv("backup", dir, live, "--encryption-key-file", "key")
        .ends(2, "key file key does not exist");
  }

  private static long shardOf(String key) {
    return live.admin().map().shards().find(ByteString.copyFromUtf8(key)).shardId();
  }

  private static String scan(String prefix) {
    return silkkv("kv", "scan", "--prefix", prefix, live).out().strip().replaceAll("\\s+", " ");
  }

  static List<Path> files(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }
}

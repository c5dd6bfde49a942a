package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.v1.LevelStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TTLs, counters and counts on real nodes. */
@Tag("soak")
class ExpiryIT {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path dir;

  private TestCluster cluster(int nodes, int shards) throws Exception {
    TestCluster cluster = RestoreIT.cluster(dir.resolve("cluster"), nodes, shards);
    return cluster;
  }

  private static long shard(TestCluster cluster, String key) {
    return cluster.admin().map().shards().find(ByteString.copyFromUtf8(key)).shardId();
  }

  private static Duration left(KvClient client, String key) {
    return client.get(key).orElseThrow().timeLeft().orElseThrow();
  }

  private static long tableBytes(TestCluster cluster, long shard) {
    return cluster.replica("n1", shard).getLevelsList().stream()
        .mapToLong(LevelStatus::getBytes)
        .sum();
  }

  @Test
  void aTtlRunsOnThroughFailoverSplitMergeAndRestore() throws Exception {
    try (TestCluster cluster = cluster(3, 1)) {
      KvClient client = cluster.client();
      long start = System.nanoTime();
      client.put("a", "v", HOUR);
      client.put("z", "v", HOUR);
      client.put("short", "v", Duration.ofSeconds(2));
      long shard = shard(cluster, "a");
      cluster.lead(cluster.followers(shard).get(0), shard);
      TestCluster.within(TestCluster.START_LIMIT).until(() -> client.get("short").isEmpty());
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(2));

      silkkv("shard", "split", shard, "m", cluster).ends(0, "");
      client.put("y", "v", HOUR);
      silkkv("shard", "merge", shard, shard(cluster, "z"), cluster).ends(0, "");
      silkkv("backup", dir.resolve("backups"), cluster).ends(0, "");
      client.deleteAll();
      silkkv("restore", dir.resolve("backups"), cluster, "--overwrite", "-y").ends(0, "3 keys");

      for (String key : List.of("a", "z")) {
        assertThat(left(client, key))
            .isBetween(
                HOUR.minusNanos(System.nanoTime() - start).minusMillis(5), HOUR.minusSeconds(2));
      }
      assertThat(client.get("short")).isEmpty();
    }
  }

  @Test
  void theAgeOfABackupCountsUnlessTheTimeLeftIsKept() throws Exception {
    try (TestCluster cluster = cluster(1, 1)) {
      KvClient client = cluster.client();
      Path backups = dir.resolve("backups");
      client.put("session", "v", HOUR);
      client.put("code", "v", Duration.ofMinutes(10));
      silkkv("backup", backups, cluster).ends(0, "");
      backdate(backups, Duration.ofMinutes(20));

      silkkv("restore", backups, cluster, "--overwrite", "-y").ends(0, "restored 1 key,");
      assertThat(client.get("code")).isEmpty();
      assertThat(left(client, "session")).isBetween(Duration.ofMinutes(35), Duration.ofMinutes(41));

      silkkv("restore", backups, cluster, "--overwrite", "--keep-ttl", "-y")
          .ends(0, "restored 2 keys");
      assertThat(left(client, "code")).isGreaterThan(Duration.ofMinutes(5));
      assertThat(left(client, "session")).isGreaterThan(Duration.ofMinutes(55));
    }
  }

  /** Puts a copy of the only backup in its place, which says that it is older. */
  private static void backdate(Path backups, Duration by) throws IOException {
    try (BackupCatalog catalog = BackupCatalog.at(backups);
        BackupWriter writer = catalog.begin(notice -> {})) {
      Backup old = catalog.read(catalog.ids().get(0));
      Files.delete(backups.resolve("backups/" + old.id() + ".json"));
      writer.commit(
          new Backup(
              old.id(),
              old.taken().minus(by),
              old.clusterId(),
              old.incarnationId(),
              old.featureLevel(),
              old.shards(),
              old.access()));
    }
  }

  @Test
  void expiredKeysGiveTheirSpaceBackWithoutAnyCall() throws Exception {
    try (TestCluster cluster = cluster(1, 1)) {
      KvClient client = cluster.client();
      Random random = new Random(30);
      byte[] value = new byte[32 << 10];
      for (int i = 0; i < 500; i++) {
        random.nextBytes(value);
        client.put(("key" + i).getBytes(UTF_8), value, HOUR);
      }
      cluster.admin().flush(cluster.local().spec().address("n1"));
      long shard = shard(cluster, "key");
      assertThat(tableBytes(cluster, shard)).isGreaterThan(500L * value.length);

      for (int i = 1; i < 500; i++) {
        assertThat(client.touch("key" + i, Duration.ofMillis(1))).isTrue();
      }
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> tableBytes(cluster, shard) < 50L * value.length);
      assertThat(client.count(ScanOptions.all())).isEqualTo(1);
      assertThat(cluster.metrics("n1")).contains("silkkv_expired_keys_total 499.0");
    }
  }

  @Test
  void countersCountsAndBadInput() throws Exception {
    try (TestCluster cluster = cluster(1, 3)) {
      KvClient client = cluster.client();
      List<CompletableFuture<Long>> sums =
          Stream.generate(() -> client.async().increment("n", 1, HOUR)).limit(200).toList();
      assertThat(sums.stream().map(CompletableFuture::join))
          .containsExactlyElementsOf(LongStream.rangeClosed(1, 200).boxed().toList());
      silkkv("kv", "incr", "n", "-5", cluster).ends(0, "195");
      assertThat(left(client, "n")).isLessThanOrEqualTo(HOUR);
      silkkv("kv", "incr", "n", Long.MAX_VALUE, cluster).ends(2, "overflow");
      silkkv("kv", "put", "--ttl", "-3s", "n", "x", cluster).ends(2, "--ttl is '-3s'");
      assertThatThrownBy(() -> client.put("n", "x", Duration.ZERO))
          .hasMessageContaining("ttl is 0 ms");
      assertThatThrownBy(() -> client.write(KvBatch.create().put("n", "007").increment("n", 1)))
          .isInstanceOfSatisfying(
              KvException.InvalidRequest.class,
              e -> assertThat(e.reason()).isEqualTo(ErrorReason.NOT_A_NUMBER));
      assertThat(client.get("n").orElseThrow().valueText()).isEqualTo("195");

      silkkv("kv", "put", "--ttl", "2h", "0", "x", cluster).ends(0, "version");
      silkkv("kv", "touch", "--ttl", "1h", "0", cluster).ends(0, "");
      silkkv("kv", "touch", "--ttl", "1h", "none", cluster).ends(1, "not found");
      silkkv("kv", "get", "--details", "0", cluster).ends(0, "time left 3");
      client.put(new byte[] {-1}, new byte[0]);
      try (KvScan scan = client.scan(ScanOptions.all())) {
        assertThat(scan.stream().map(entry -> entry.timeLeft().isPresent()))
            .containsExactly(true, true, false);
      }
      silkkv("kv", "scan", "--count", cluster).ends(0, "3");
      assertThat(client.async().count(ScanOptions.all().reversed().limit(2)).join()).isEqualTo(2);
      putsKeepATtl(client);
    }
  }

  private static void putsKeepATtl(KvClient client) {
    byte[] last = {-1, 1};
    Duration before = left(client, "n");
    client.write(KvBatch.create().putKeepingTtl("n", "written"));
    client.commit(KvBatch.create().putKeepingTtl("n", "committed").putKeepingTtl(last, last));
    assertThat(client.get("n").orElseThrow().valueText()).isEqualTo("committed");
    assertThat(client.get(last).orElseThrow().timeLeft()).isEmpty();

    KvEntry seen =
        client.transact(tx -> {
          tx.putKeepingTtl("n", "own");
          tx.putKeepingTtl(last, last);
          tx.delete(last);
          assertThat(tx.get(last)).isEmpty();
          return tx.get("n").orElseThrow();
        });

    assertThat(seen.valueText()).isEqualTo("own");
    assertThat(seen.timeLeft().orElseThrow()).isLessThanOrEqualTo(before);
    assertThat(left(client, "n")).isBetween(before.minusMinutes(5), before);
  }
}

package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchOptions;
import io.silkkv.router.Limits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The largest value, under the longest key, on three nodes with the default limits. */
@Tag("soak")
class LargestValueIT {
  private static final Duration HOUR = Duration.ofHours(1);

  private static TestCluster cluster;
  private static KvClient client;

  private final SplittableRandom random = new SplittableRandom(1);

  @TempDir Path dir;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    cluster = RestoreIT.cluster(home, 3, 2);
    client = cluster.client().withDeadline(TestCluster.START_LIMIT);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static String key(char filler) {
    return String.valueOf(filler).repeat(Limits.MAX_KEY_BYTES);
  }

  /** It does not compress. */
  private byte[] value() {
    byte[] value = new byte[Limits.DEFAULT.valueBytes()];
    random.nextBytes(value);
    return value;
  }

  private static void assertStored(String key, byte[] value) {
    assertThat(Arrays.mismatch(client.get(key).orElseThrow().value(), value)).isEqualTo(-1);
  }

  @Test
  void everyKindOfWriteTakesItAndAWatchDeliversIt() {
    byte[] key = key('w').getBytes(UTF_8);
    byte[] value = value();
    try (KvWatch watch = client.watch(WatchOptions.key(key))) {
      long version = client.put(key, value);
      KvBatch guarded = KvBatch.create().ifVersion(key, version).ifAbsent(key('x'));
      assertThat(client.write(guarded.put(key, value, HOUR)).applied()).isTrue();
      KvBatch both = KvBatch.create().put(key('0').getBytes(UTF_8), value).put(key, value);
      assertThat(client.commit(both).applied()).isTrue();
      boolean existed =
          client.transact(transaction -> {
            boolean found = transaction.get(key).isPresent();
            transaction.put(key, value);
            return found;
          });
      assertThat(existed).isTrue();

      List<KvChange> changes = new ArrayList<>();
      while (changes.size() < 4) {
        changes.addAll(watch.next().changes());
      }
      assertThat(changes)
          .allMatch(each -> Arrays.equals(((KvChange.Put) each).entry().value(), value));
    }
    assertStored(key('w'), value);
  }

  @Test
  void itIsPutBackedUpExportedLoadedAndRestored() throws Exception {
    Path backups = dir.resolve("backups");
    Path export = dir.resolve("export.jsonl");
    byte[] value = value();
    byte[] expiring = value();
    Path file = Files.write(dir.resolve("value"), value);
    run("kv", "put", key('a'), "--file", file, "--if-absent").ends(0, "");
    try (Following following = new Following(backups, cluster)) {
      following.nextPoint();
      client.put(key('b').getBytes(UTF_8), expiring, HOUR);
      following.nextPoint();
    }
    silkkv("backup", "export", backups, "--prefix=a", "--output", export)
        .ends(0, "exported 1 key\n");

    for (String way : List.of("--restart", "--ingest")) {
      client.delete(key('a'));
      run("load", export, way).ends(0, "loaded 1 record ");
      assertStored(key('a'), value);
    }
    for (String way : List.of("--only-missing", "--overwrite")) {
      client.delete(key('a'));
      client.delete(key('b'));
      run("restore", backups, "--at=latest", way, "--yes").ends(0, "restored");
      assertStored(key('a'), value);
      assertStored(key('b'), expiring);
    }
  }

  private static Invocation run(Object... command) {
    List<Object> words = new ArrayList<>(List.of(command));
    words.addAll(List.of(cluster, "--deadline=60"));
    return silkkv(words.toArray());
  }
}

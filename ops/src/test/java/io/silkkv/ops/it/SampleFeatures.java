package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.WriteRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What feature level 4 stores beyond {@link SampleData}: shared groups, a merge, a handover, TTLs,
 * counters, watch history, users, an ingested table, two volumes and a backup. What a command
 * writes itself comes from the build's own command. Stored directories were written with it, so
 * what it writes must not change.
 */
final class SampleFeatures {
  private static final Duration CENTURY = Duration.ofDays(36_500);
  private static final Map<String, String> BACKED_UP =
      Map.of(
          "age/flushed", "old",
          "bulk/1", "ingested",
          "bulk/2", "ingested too",
          "count/visits", "40",
          "feed/1", "seen",
          "feed/2", "before the merge",
          "feed/3", "after the merge");

  private final TestCluster cluster;
  private final Path root;

  SampleFeatures(TestCluster cluster) {
    this.cluster = cluster;
    this.root = cluster.local().directory().root();
  }

  /** A cluster for {@link #write}. */
  static TestCluster start(Path root, ClusterRequest request, Launcher build) throws Exception {
    for (String node : List.of("n1", "n2", "n3")) {
      Files.createDirectories(SecondVolume.of(root, node));
    }
    return TestCluster.start(root, request, build, List.of("cluster.groups=1"));
  }

  Path backups() {
    return root.resolve("backups");
  }

  Path userToken() {
    return root.resolve("shop.token");
  }

  Path watchToken() {
    return root.resolve("feed.token");
  }

  /** Writes {@link SampleData} too, after the backup. */
  void write(Launcher build) throws Exception {
    KvClient client = cluster.client();
    run(build, "role", "add", "counting");
    run(build, "role", "grant", "counting", "read", "count/");
    run(build, "user", "add", "shop", "--role=counting");
    run(build, "token", "create", "shop", "--out=" + userToken());
    client.put("age/flushed", "old", CENTURY);
    client.increment("count/visits", 40);
    Path records =
        Files.writeString(root.resolve("bulk.tsv"), "bulk/1\tingested\nbulk/2\tingested too\n");
    run(build, "load", "--ingest", records);

    watchOneChange(build);
    client.put("feed/2", "before the merge");
    for (String cut : List.of("c", "feed/2", "m")) {
      run(build, "shard", "split", shardOf(cut), cut);
    }
    client.delete("feed/0");
    run(build, "shard", "merge", shardOf("c"), shardOf("feed/2"));
    run(build, "shard", "handover", shardOf("c"), "new");
    client.put("feed/3", "after the merge");
    run(build, "backup", backups());

    SampleData.write(cluster);
    new RawCalls(cluster).write("n1", incrementOnce());
    client.put("age/logged", "new", CENTURY);
    client.put("age/short", "due", Duration.ofSeconds(3));
  }

  /** Leaves the token of a watcher that has seen feed/0 and feed/1. */
  private void watchOneChange(Launcher build) throws Exception {
    cluster.client().put("feed/0", "scanned");
    Object[] watch = {
      "kv",
      "watch",
      "--prefix=feed/",
      "--scan",
      "--limit=2",
      "--resume-file=" + watchToken(),
      cluster
    };
    Process watcher = build.command(Invocation.words(watch)).start();
    try {
      assertThat(watcher.inputReader().readLine()).contains("feed/0");
      cluster.client().put("feed/1", "seen");
      assertThat(watcher.waitFor()).isZero();
    } finally {
      watcher.destroyForcibly();
    }
  }

  /** Every replica has all of it. */
  void assertWhole() throws IOException {
    assertWhole(() -> {});
  }

  /** The further check runs once for each node, while that leads all shards. */
  void assertWhole(Runnable further) throws IOException {
    SampleData.assertWhole(cluster);
    assertThat(map().shards())
        .map(shard -> shard.start().toStringUtf8())
        .startsWith("", "c", "m")
        .endsWith("sample/200");
    assertThat(map().pinned(shardOf("c"))).as("after its handover").isTrue();
    Map<String, String> expected = new TreeMap<>(BACKED_UP);
    expected.putAll(Map.of("age/logged", "new", "count/visits", "42"));
    TestCluster.within(TestCluster.START_LIMIT)
        .until(() -> cluster.client().get("age/short").isEmpty());
    for (String node : cluster.local().spec().nodeIds()) {
      map().shards().forEach(shard -> cluster.lead(node, shard.shardId()));
      // Without its session, the repeat would count again.
      assertThat(new RawCalls(cluster).write(node, incrementOnce()).getCountersList())
          .containsExactly(42L);
      assertHolds(cluster, expected);
      further.run();
      assertWatchResumes(node);
      try (Stream<Path> tables = Files.list(SecondVolume.of(root, node).resolve("tables"))) {
        assertThat(tables).as("on the second volume of %s", node).isNotEmpty();
      }
    }
  }

  /** The backup fills an empty cluster, also with the keys that came before {@link #write}. */
  void assertRestoresInto(TestCluster empty, int earlierKeys) {
    silkkv("backup", "verify", backups()).ends(0, "");
    silkkv("restore", backups(), empty)
        .ends(0, "restored " + (BACKED_UP.size() + earlierKeys) + " keys");
    assertHolds(empty, BACKED_UP);
  }

  private static void assertHolds(TestCluster cluster, Map<String, String> expected) {
    Map<String, String> found = new TreeMap<>();
    for (String prefix : List.of("age/", "bulk/", "count/", "feed/")) {
      for (KvEntry entry : cluster.client().stream(ScanOptions.prefix(prefix)).toList()) {
        found.put(entry.keyText(), entry.valueText());
        // Half of it, so that it holds however old the stored files are.
        assertThat(
                entry
                    .timeLeft()
                    .filter(left -> left.compareTo(CENTURY.dividedBy(2)) > 0)
                    .isPresent())
            .as("%s has %s left", entry.keyText(), entry.timeLeft())
            .isEqualTo(prefix.equals("age/"));
      }
    }
    assertThat(found).isEqualTo(expected);
    silkkv("role", "list", cluster).ends(0, "count/");
    silkkv("token", "list", cluster).ends(0, "shop");
  }

  private void assertWatchResumes(String node) throws IOException {
    Path token =
        Files.copy(watchToken(), root.resolve("used.token"), StandardCopyOption.REPLACE_EXISTING);
    String endpoint = "--endpoint=" + cluster.local().spec().address(node);
    Invocation watch =
        silkkv("kv", "watch", "--prefix=feed/", "--limit=3", "--resume-file=" + token, endpoint);
    watch.ends(0, "");
    assertThat(watch.out().lines().map(line -> line.replaceFirst("\t\\d+", "")))
        .containsExactly(
            "put\tfeed/2\tbefore the merge", "delete\tfeed/0", "put\tfeed/3\tafter the merge");
  }

  private static WriteRequest incrementOnce() {
    ByteString key = ByteString.copyFromUtf8("count/visits");
    return WriteRequest.newBuilder()
        .setSession(RawCalls.session(new UUID(2, 1), 1))
        .addMutations(
            Mutation.newBuilder()
                .setIncrement(Mutation.Increment.newBuilder().setKey(key).setDelta(2)))
        .build();
  }

  private ShardMap map() {
    return cluster.admin().map().shards();
  }

  private long shardOf(String key) {
    return map().find(ByteString.copyFromUtf8(key)).shardId();
  }

  void run(Launcher build, Object... arguments) throws Exception {
    ProcessBuilder command = build.command(Invocation.words(arguments));
    command.command().addAll(Invocation.words(cluster, "--deadline=60"));
    Programs.output(command);
  }
}

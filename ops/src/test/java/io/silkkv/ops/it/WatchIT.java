package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchEvent;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.local.ClusterRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class WatchIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @Test
  void everyKindOfChangeReachesTheClientAndTheShell(@TempDir Path dir) throws Exception {
    ClusterRequest request = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
    try (TestCluster cluster =
        TestCluster.inThisJvm(dir.resolve("cluster"), request, "io.probe-millis=0")) {
      KvClient client = cluster.client();
      client.put("w/old", "0");
      WatchToken start;
      try (KvWatch watch = client.watch(WatchOptions.prefix("w/").withScan())) {
        assertThat(next(watch).changes()).extracting(KvChange::keyText).containsExactly("w/old");
        assertThat(next(watch).caughtUp()).isTrue();
        start = watch.token();

        client.put("other", "1");
        client.write(KvBatch.create().put("w/a", "1").delete("w/old"));
        assertThat(next(watch).changes())
            .extracting(KvChange::keyText)
            .containsExactly("w/a", "w/old");
        client.put("w/t", "brief", Duration.ofMillis(1));
        assertThat(((KvChange.Put) next(watch).changes().get(0)).entry().timeLeft()).isPresent();
        assertThat(next(watch).changes()).singleElement().isInstanceOf(KvChange.Expire.class);
        client.deleteAll();
        Path input = Files.writeString(dir.resolve("input.tsv"), "a\t1\nw/x\t2\n");
        Invocation.silkkv("load", "--ingest", input, cluster).ends(0, "");
      }

      Invocation shown =
          Invocation.silkkv("kv", "watch", "--prefix=w/", "--after", start, "--limit=6", cluster);
      shown.ends(0, "go on with --after ");
      assertThat(shown.out().replaceAll("\t\\d+\t", " ").replace('\t', ' ').lines())
          .containsExactly(
              "put w/a 1",
              "delete w/old",
              "put w/t brief",
              "expire w/t",
              "delete-range w/ w0",
              "ingest w/ w/x\0");
      Invocation.silkkv("kv", "watch", "w/a", "--after", start, cluster)
          .ends(2, "is for the prefix");
      Invocation.silkkv("kv", "watch", "w/a", "--after=nonsense", cluster).ends(2, "damaged");
      for (String token : List.of("nonsense", start.toString())) {
        Path file = Files.writeString(dir.resolve("w.token"), token);
        Invocation.silkkv("kv", "watch", "w/a", "--resume-file", file, cluster)
            .ends(2, "to start over, delete the --resume-file " + file);
      }
      aListenerMayBlockAndGetsMoreThanAWindow(client);
    }
  }

  private static void aListenerMayBlockAndGetsMoreThanAWindow(KvClient client) {
    List<Long> written = new ArrayList<>();
    List<Long> seen = new CopyOnWriteArrayList<>();
    KvWatch watch = client.watch(WatchOptions.key("large"));
    for (int i = 0; i < 20; i++) {
      written.add(client.put("large", "x".repeat(100_000)));
    }
    CompletableFuture<Void> end =
        watch.listen(event -> {
          assertThat(client.get("large")).isPresent();
          event.changes().forEach(change -> seen.add(change.version()));
        });
    TestCluster.within(TIMEOUT).until(() -> seen.size() >= written.size() || end.isDone());
    watch.close();
    end.join();
    assertThat(seen).isEqualTo(written);
  }

  /** One watcher is there all the time, one is away, and one begins with a scan under writes. */
  @Test
  @Tag("soak")
  void watchersMissNothingThroughKillsSplitsMergesAndMoves(@TempDir Path dir) throws Exception {
    try (TestCluster cluster =
            TestCluster.start(dir, 4, 2, List.of("cluster.groups=1", "io.probe-millis=0"));
        KvWatch present =
            cluster.client().watch(WatchOptions.prefix("").patience(Duration.ofMinutes(3)))) {
      KvClient client = cluster.client();
      AdminClient admin = cluster.admin();
      String away = present.token().toString();
      Map<String, List<Long>> written = new ConcurrentHashMap<>();
      Map<String, List<Long>> seen = new ConcurrentHashMap<>();
      var listening = present.listen(event -> note(event, seen));
      AtomicBoolean stop = new AtomicBoolean();
      var writer =
          CompletableFuture.runAsync(
              () -> write(client, written, stop), task -> new Thread(task).start());

      String leader = cluster.leader(2);
      cluster.node(leader).kill();
      carryOut(admin, () -> admin.splitShard(2, ByteString.copyFromUtf8("5")));
      cluster.restart(leader);
      long middle = admin.map().shards().find(ByteString.copyFromUtf8("5")).shardId();
      carryOut(admin, () -> admin.mergeShards(middle, 3));
      carryOut(admin, () -> admin.changeReplicas(2, "n4", "n1"));
      cluster.killAll();
      cluster.restartAll();
      try (KvWatch scanning = client.watch(WatchOptions.prefix("").withScan())) {
        stop.set(true);
        writer.join();
        Map<String, List<Long>> scanned = new TreeMap<>();
        while (!scanned.keySet().equals(written.keySet()) || !isSuffix(scanned, written)) {
          note(next(scanning), scanned);
        }
      }

      TestCluster.within(TIMEOUT).until(() -> listening.isDone() || seen.equals(written));
      assertThat(listening).isNotDone();
      // The new replica has none of the older history, and this client knows only its node.
      try (KvClient other =
              KvClient.builder()
                  .endpoints(List.of(cluster.local().spec().address("n4")))
                  .deadline(TIMEOUT)
                  .build();
          KvWatch back = other.watch(WatchOptions.prefix("").after(WatchToken.parse(away)))) {
        Map<String, List<Long>> late = new TreeMap<>();
        for (WatchEvent event = next(back); !event.caughtUp(); event = next(back)) {
          note(event, late);
        }
        assertThat(late).isEqualTo(written);
      }
    }
  }

  private static void write(KvClient client, Map<String, List<Long>> written, AtomicBoolean stop) {
    while (!stop.get()) {
      for (String key : List.of("1", "4", "6", "9", "x", "z")) {
        written
            .computeIfAbsent(key, first -> new ArrayList<>())
            .add(client.withDeadline(TIMEOUT).put(key, "value"));
      }
    }
  }

  private static boolean isSuffix(Map<String, List<Long>> seen, Map<String, List<Long>> written) {
    return seen.entrySet().stream()
        .allMatch(each -> {
          List<Long> all = written.get(each.getKey());
          return Collections.lastIndexOfSubList(all, each.getValue())
              == all.size() - each.getValue().size();
        });
  }

  private static void note(WatchEvent event, Map<String, List<Long>> seen) {
    for (KvChange change : event.changes()) {
      seen.computeIfAbsent(
              change.keyText(), first -> Collections.synchronizedList(new ArrayList<>()))
          .add(change.version());
    }
  }

  private static WatchEvent next(KvWatch watch) {
    return watch.poll(TIMEOUT).orElseThrow();
  }

  /** A cluster refuses operations during an election. */
  private static void carryOut(AdminClient admin, ThrowingRunnable operation) {
    TestCluster.within(TIMEOUT).untilAsserted(operation);
    TestCluster.within(TIMEOUT)
        .until(
            () -> admin.map().shards(),
            map -> map.shards().stream().allMatch(shard -> map.atRest(shard.shardId())));
  }
}

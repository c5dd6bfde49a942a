package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvPage;
import io.silkkv.client.KvScan;
import io.silkkv.client.KvWatch;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import io.silkkv.router.ShardMap;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the manual promises of plain scans, pages and watches while boundaries come and go. */
@Tag("system")
class BoundariesIT {
  private static final int KEYS = 100;

  @TempDir private static Path dir;
  private static TestCluster cluster;
  private static KvClient client;

  @BeforeAll
  static void start() throws Exception {
    cluster = RestoreIT.cluster(dir, 1, 1);
    client = cluster.client();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlainScanHasEachLastingKeyOnceAndInOrder(boolean reverse) {
    String prefix = "scan-" + reverse + "/";
    ScanOptions options = filled(prefix, reverse).pageBytes(1024);
    List<String> seen = new ArrayList<>();

    try (KvScan scan = client.scan(options)) {
      scan.forEachRemaining(entry -> {
        seen.add(entry.keyText());
        disturb(prefix, seen.size());
      });
    }

    assertWhole(seen, prefix, reverse);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void soHasASeriesOfPages(boolean reverse) {
    String prefix = "pages-" + reverse + "/";
    ScanOptions options = filled(prefix, reverse);
    List<String> seen = new ArrayList<>();

    String token = "";
    do {
      KvPage page = client.page(options.after(token), 10);
      page.entries().stream().map(KvEntry::keyText).forEach(seen::add);
      disturb(prefix, seen.size());
      token = page.next().orElse("");
    } while (!token.isEmpty());

    assertWhole(seen, prefix, reverse);
  }

  /** With a key beside the range on either side. */
  private static ScanOptions filled(String prefix, boolean reverse) {
    KvBatch batch = KvBatch.create();
    keys(prefix).forEach(key -> batch.put(key, "x".repeat(300)));
    client.write(batch.put(prefix.replace('/', '.'), "").put(prefix.replace('/', '0'), ""));
    return reverse ? ScanOptions.prefix(prefix).reversed() : ScanOptions.prefix(prefix);
  }

  private static List<String> keys(String prefix) {
    return IntStream.range(0, KEYS).mapToObj(i -> prefix + i / 10 + i % 10).toList();
  }

  /** Cuts behind, at and before a reader in either direction, and rewrites all keys. */
  private static void disturb(String prefix, int read) {
    switch (read) {
      case 10 -> List.of("05", "10", "50", "90", "95").forEach(key -> split(prefix + key));
      case 30 -> {
        KvBatch batch = KvBatch.create().put(prefix + "49-new", "");
        keys(prefix).forEach(key -> batch.put(key, "y".repeat(300)));
        client.write(batch);
      }
      case 40 -> merge(prefix + "50");
      default -> {}
    }
  }

  private static void assertWhole(List<String> seen, String prefix, boolean reverse) {
    Comparator<String> order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
    assertThat(seen).isSortedAccordingTo(order).doesNotHaveDuplicates();
    assertThat(seen)
        .filteredOn(key -> !key.equals(prefix + "49-new"))
        .containsExactlyInAnyOrderElementsOf(keys(prefix));
  }

  @Test
  void aWatchHasEachChangeOfEachKeyOnceAndInOrderAlsoFromAnOldToken() {
    WatchOptions options = WatchOptions.prefix("watch/");
    List<String> keys = List.of("watch/a", "watch/m", "watch/z");
    WatchToken start;
    try (KvWatch watch = client.watch(options)) {
      start = watch.token();
      putAll(keys, "1");
      split("watch/m");
      putAll(keys, "2");
      split("watch/z");
      client.write(KvBatch.create().deleteRange("watch/", "watch0").put("watch/m", "3"));
      merge("watch/m");
      putAll(keys, "end");

      assertHistories(watch, keys);
    }
    try (KvWatch late = client.watch(options.after(start))) {
      assertHistories(late, keys);
    }
  }

  private static void putAll(List<String> keys, String value) {
    KvBatch batch = KvBatch.create();
    keys.forEach(key -> batch.put(key, value));
    client.write(batch);
  }

  private static void assertHistories(KvWatch watch, List<String> keys) {
    Map<String, String> histories = new HashMap<>();
    while (!keys.stream().allMatch(key -> histories.getOrDefault(key, "").endsWith("end"))) {
      for (KvChange change : watch.poll(TestCluster.START_LIMIT).orElseThrow().changes()) {
        if (change instanceof KvChange.Put put) {
          histories.merge(put.keyText(), " " + put.entry().valueText(), String::concat);
        } else {
          keys.stream()
              .filter(key -> ((KvChange.DeleteRange) change).contains(utf8(key)))
              .forEach(key -> histories.merge(key, " gone", String::concat));
        }
      }
    }
    assertThat(keys)
        .map(histories::get)
        .containsExactly(" 1 2 gone end", " 1 2 gone 3 end", " 1 2 gone end");
  }

  private static byte[] utf8(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }

  private static void split(String key) {
    change(key, true, (map, at) -> cluster.admin().splitShard(map.find(at).shardId(), at));
  }

  private static void merge(String key) {
    change(
        key,
        false,
        (map, at) -> {
          int right = map.shards().indexOf(map.find(at));
          cluster
              .admin()
              .mergeShards(map.shards().get(right - 1).shardId(), map.find(at).shardId());
        });
  }

  /** Asks until the boundary is as wanted: a shard that is still changing refuses. */
  private static void change(String key, boolean boundary, BiConsumer<ShardMap, ByteString> ask) {
    ByteString at = ByteString.copyFromUtf8(key);
    TestCluster.within(TestCluster.START_LIMIT)
        .until(() -> {
          ShardMap map = cluster.admin().map().shards();
          boolean done = map.find(at).start().equals(at) == boundary;
          if (!done && map.atRest(map.find(at).shardId())) {
            ask.accept(map, at);
          }
          return done;
        });
  }
}

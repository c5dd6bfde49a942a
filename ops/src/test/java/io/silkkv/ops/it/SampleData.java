package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A little of all that a data directory holds: tables with tombstones, a split, sessions in the
 * manifest and in the log, and log that is not flushed. Stored directories were written with it, so
 * what it writes must not change.
 */
final class SampleData {
  /** Raft's addresses are part of the data. No other test takes these ports. */
  static final ClusterRequest STORED_CLUSTER = ClusterRequest.exactly(3, 23_400, 1);

  private static final String PREFIX = "sample/";
  private static final List<String> ONCE = List.of("0-flushed", "z-flushed", "z-logged");

  private SampleData() {}

  static void write(TestCluster cluster) {
    KvClient client = cluster.client();
    RawCalls calls = new RawCalls(cluster);
    for (int i = 100; i < 300; i++) {
      client.put(PREFIX + i, value("table", i));
    }
    cluster.local().spec().endpoints().forEach(cluster.admin()::flush);
    client.deletePrefix((PREFIX + "11").getBytes(UTF_8));
    client.delete(PREFIX + 251);
    calls.write("n1", once(0));
    calls.write("n1", once(1));
    ByteString at = ByteString.copyFromUtf8(PREFIX + 200);
    cluster.admin().splitShard(cluster.admin().map().shards().find(at).shardId(), at);
    TestCluster.within(TestCluster.START_LIMIT)
        .until(() -> cluster.admin().map().shards().find(at).start().equals(at));
    for (int i = 100; i < 320; i += 5) {
      client.put(PREFIX + i, value("log", i));
    }
    client.deletePrefix((PREFIX + "28").getBytes(UTF_8));
    client.delete(PREFIX + 151);
    calls.write("n1", once(2));
  }

  /** Every replica has all of it. */
  static void assertWhole(TestCluster cluster) {
    for (String node : cluster.local().spec().nodeIds()) {
      cluster.admin().map().shards().shards().forEach(shard -> cluster.lead(node, shard.shardId()));
      Map<String, String> found = new TreeMap<>();
      try (KvScan scan = cluster.client().scan(ScanOptions.prefix(PREFIX))) {
        scan.forEachRemaining(entry -> found.put(entry.keyText(), entry.valueText()));
      }
      assertThat(found).as("at %s", node).isEqualTo(expected());
      for (int i = 0; i < ONCE.size(); i++) {
        // Without its session, the repeat would fail its condition.
        WriteResponse repeated = new RawCalls(cluster).write(node, once(i));
        assertThat(repeated.getApplied()).as("%s at %s", ONCE.get(i), node).isTrue();
        assertThat(cluster.client().get(PREFIX + ONCE.get(i)).orElseThrow().version())
            .isEqualTo(repeated.getVersion());
      }
    }
  }

  private static Map<String, String> expected() {
    Map<String, String> all = new TreeMap<>();
    for (int i = 100; i < 320; i++) {
      if (i / 10 == 28 || i == 151 || i == 251) {
        continue;
      }
      if (i % 5 == 0) {
        all.put(PREFIX + i, value("log", i));
      } else if (i < 300 && i / 10 != 11) {
        all.put(PREFIX + i, value("table", i));
      }
    }
    ONCE.forEach(name -> all.put(PREFIX + name, "once"));
    return all;
  }

  private static String value(String place, int number) {
    return (place + number).repeat(number % 20);
  }

  private static WriteRequest once(int number) {
    String key = PREFIX + ONCE.get(number);
    return RawCalls.put(new UUID(1, number + 1), 1, RawCalls.absent(key), key, "once");
  }
}

package io.silkkv.ops.it;

import com.google.protobuf.ByteString;
import io.silkkv.ops.local.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Killed clusters of the first release, whose splits gave the new shard a Raft group of its own.
 * Stored directories were written with it, so what it writes must not change.
 */
enum SampleSplit {
  /** The replicas have split, and the shard map does not say so yet. */
  PENDING,
  /** The split is done, but n3 was down: neither its log nor its shard map has it. */
  MISSED;

  private static final ByteString CUT = ByteString.copyFromUtf8("k/150");

  Path directory(Path root) {
    return root.resolve(name().toLowerCase(Locale.ROOT) + "-split");
  }

  /** All keys of the cluster. */
  Map<String, String> content() {
    Map<String, String> all = beforeTheSplit();
    if (this == MISSED) {
      all.putAll(afterTheSplit());
    }
    return all;
  }

  private static Map<String, String> beforeTheSplit() {
    Map<String, String> keys = new TreeMap<>();
    for (int i = 100; i < 200; i++) {
      keys.put("k/" + i, "before " + i);
    }
    return keys;
  }

  private static Map<String, String> afterTheSplit() {
    return Map.of("k/110", "after", "k/190", "after", "z", "new");
  }

  void write(Path root, Launcher build) throws Exception {
    try (TestCluster cluster =
        TestCluster.start(directory(root), SampleData.STORED_CLUSTER, build, List.of())) {
      beforeTheSplit().forEach(cluster.client()::put);
      if (this == MISSED) {
        cluster.node("n3").kill();
        cluster.client().put("k/100", "before 100");
      }
      TestCluster.within(TestCluster.START_LIMIT)
          .untilAsserted(() -> cluster.admin().splitShard(TestCluster.DATA_SHARD, CUT));
      if (this == MISSED) {
        TestCluster.within(TestCluster.START_LIMIT)
            .until(() -> cluster.admin().map().shards().find(CUT).start().equals(CUT));
        afterTheSplit().forEach(cluster.client()::put);
      } else {
        TestCluster.within(TestCluster.START_LIMIT)
            .until(() -> Files.exists(directory(root).resolve("n1/data/shards/3/engine")));
      }
      cluster.killAll();
    }
  }
}

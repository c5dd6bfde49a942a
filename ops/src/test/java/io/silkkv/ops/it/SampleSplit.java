package io.silkkv.ops.it;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Killed clusters of the first release, whose splits gave the new shard a Raft group of its own.
 * They were split at {@code k/150}.
 */
enum SampleSplit {
  /** The replicas have split, and the shard map does not say so yet. */
  PENDING,
  /** The split is done, but n3 was down: neither its log nor its shard map has it. */
  MISSED;

  /** Returns the cluster's directory. */
  Path unpack(Path root) throws IOException, InterruptedException {
    Path stored = Checkout.file("ops/src/test/data/splits-e2a20c6.tar.gz");
    Programs.output(root, "tar", "-xzf", stored.toString());
    return root.resolve(name().toLowerCase(Locale.ROOT) + "-split");
  }

  /** All keys of the cluster. */
  Map<String, String> content() {
    Map<String, String> all = new TreeMap<>();
    for (int i = 100; i < 200; i++) {
      all.put("k/" + i, "before " + i);
    }
    if (this == MISSED) {
      all.putAll(Map.of("k/110", "after", "k/190", "after", "z", "new"));
    }
    return all;
  }
}

package io.silkkv.ops.bench.transactions;

import static io.silkkv.ops.bench.transactions.TransactionSteps.PREFIXES;
import static io.silkkv.ops.bench.transactions.TransactionSteps.measured;

import io.silkkv.client.Bound;
import io.silkkv.client.KvClient;
import io.silkkv.ops.bench.cluster.OwnClients;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.scenario.SystemTurn;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The transactions of a file system: creates beside busy counters, and the walk along a path. */
record FileSteps(TransactionSteps steps) {
  private static final int WRITERS = 32;
  private static final int DEPTH = 5;

  List<SystemTurn<OwnClients, Measurement>> round() {
    return List.of(
        creates("creates, " + WRITERS + " in flight", false),
        creates("the same with two busy counters, a bound and a max", true),
        walks("in one shard", 1),
        walks("in " + PREFIXES.size() + " shards", PREFIXES.size()));
  }

  /** The two keys of a file are in different groups, and so are the counters. */
  private SystemTurn<OwnClients, Measurement> creates(String workload, boolean counts) {
    return (cluster, round) -> {
      KvClient client = cluster.client(0);
      String home = PREFIXES.getFirst();
      String other = TransactionSteps.partner(cluster, false);
      return measured(
          cluster,
          workload,
          round,
          Drive.closed(ClusterOp.PUT, WRITERS, steps.seconds()),
          (n, value) ->
              client
                  .async()
                  .transact(tx -> {
                    tx.put(steps.key(home, "v", n), value);
                    tx.put(steps.key(other, "v", n), value);
                    if (counts) {
                      tx.increment(home + "files", 1);
                      tx.increment(other + "used", 1, Bound.atMost(Integer.MAX_VALUE));
                      tx.max(home + "changed", n);
                    }
                    return CompletableFuture.completedFuture(true);
                  }));
    };
  }

  private SystemTurn<OwnClients, Measurement> walks(String where, int shards) {
    return (cluster, round) -> {
      KvClient client = cluster.client(0);
      for (int depth = 0; depth < DEPTH; depth++) {
        client.put(link(depth, shards), link(depth + 1, shards));
      }
      return measured(
          cluster,
          "transaction with " + DEPTH + " dependent gets " + where,
          round,
          Drive.closed(ClusterOp.PUT, 1, steps.seconds()),
          (n, value) ->
              CompletableFuture.completedFuture(
                  client.transact(tx -> {
                    String key = link(0, shards);
                    for (int depth = 0; depth < DEPTH; depth++) {
                      key = tx.get(key).orElseThrow().valueText();
                    }
                    tx.put(steps.key(PREFIXES.getFirst(), "v", n), value);
                    return true;
                  })));
    };
  }

  private static String link(int depth, int shards) {
    return PREFIXES.get(depth % shards) + "link/" + depth;
  }
}

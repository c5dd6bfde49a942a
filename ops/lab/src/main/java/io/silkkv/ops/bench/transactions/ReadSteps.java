package io.silkkv.ops.bench.transactions;

import static io.silkkv.ops.bench.transactions.TransactionSteps.PREFIXES;
import static io.silkkv.ops.bench.transactions.TransactionSteps.measured;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.bench.cluster.OwnClients;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.report.Measurement;
import io.silkkv.ops.bench.scenario.SystemTurn;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** What a range read costs its transaction, and what views cost the puts beside them. */
record ReadSteps(TransactionSteps steps) {
  private static final String ROWS = PREFIXES.get(0) + "row/";
  private static final List<byte[]> ROW_KEYS =
      IntStream.range(0, 100)
          .mapToObj(row -> (ROWS + row).getBytes(StandardCharsets.UTF_8))
          .toList();
  private static final List<String> VIEWED = PREFIXES.subList(0, 3);
  private static final int PUT_RATE = 2_000;
  private static final int VIEW_RATE = 100;

  List<SystemTurn<OwnClients, Measurement>> round() {
    return List.of(
        transactions("a batch get", tx -> tx.batchGet(ROW_KEYS)),
        transactions("a scan", tx -> tx.scan(ScanOptions.prefix(ROWS))),
        puts("puts at a fixed rate", false),
        puts("the same beside " + VIEW_RATE + " views/s", true));
  }

  private SystemTurn<OwnClients, Measurement> transactions(
      String read, Consumer<KvTransaction> reads) {
    return (cluster, round) -> {
      KvClient client = cluster.client(0);
      KvBatch rows = KvBatch.create();
      ROW_KEYS.forEach(key -> rows.put(key, key));
      client.write(rows);
      return measured(
          cluster,
          "transaction with " + read + " of " + ROW_KEYS.size() + " keys",
          round,
          Drive.closed(ClusterOp.PUT, 1, steps.seconds()),
          (n, value) ->
              CompletableFuture.completedFuture(
                  client.transact(tx -> {
                    reads.accept(tx);
                    tx.put(steps.key(PREFIXES.get(0), "v", n), value);
                    return true;
                  })));
    };
  }

  /** Each view reads one of the keys that are put, in each of three shards. */
  private SystemTurn<OwnClients, Measurement> puts(String workload, boolean withViews) {
    return (cluster, round) -> {
      KvClient client = cluster.client(0);
      KvClient reader = cluster.client(1);
      Queue<CompletableFuture<?>> views = new ConcurrentLinkedQueue<>();
      List<Measurement> puts =
          measured(
              cluster,
              workload,
              round,
              Drive.steady(ClusterOp.PUT, PUT_RATE, steps.seconds()),
              (n, value) -> {
                if (withViews && Math.floorMod(n >> 40, PUT_RATE / VIEW_RATE) == 0) {
                  List<byte[]> keys =
                      VIEWED.stream().map(prefix -> steps.key(prefix, "v", n >> 8)).toList();
                  views.add(reader.async().read(view -> view.batchGetAsync(keys)));
                }
                String prefix = VIEWED.get(Math.floorMod(n, VIEWED.size()));
                return client.async().put(steps.key(prefix, "v", n >> 2), value);
              });
      views.forEach(CompletableFuture::join);
      return puts;
    };
  }
}

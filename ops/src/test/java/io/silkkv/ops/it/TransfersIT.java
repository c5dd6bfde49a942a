package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvTransaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client's transactions on real nodes, whose shards change meanwhile. */
@Tag("soak")
class TransfersIT {
  private static final List<String> ACCOUNTS = List.of("0", "8", "e", "k", "t", "z");
  private static final List<byte[]> KEYS =
      ACCOUNTS.stream().map(key -> key.getBytes(UTF_8)).toList();

  private final AtomicBoolean stop = new AtomicBoolean();
  private final AtomicLongArray expected = new AtomicLongArray(ACCOUNTS.size());
  private final AtomicLong transfers = new AtomicLong();

  @Test
  void transfersApplyOnceAndReadersSeeWholeOnes(@TempDir Path dir) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (TestCluster cluster = RestoreIT.cluster(dir, 3, 3)) {
      KvClient client = cluster.client();
      List<Consumer<Random>> loads =
          List.of(
              transfer((from, to) ->
                  client.commit(KvBatch.create().increment(from, -1).increment(to, 1))),
              transfer((from, to) ->
                  client.transact(tx -> move(tx, from, tx.get(from), to, tx.get(to)))),
              transfer((from, to) ->
                  client
                      .async()
                      .transact(tx ->
                          tx.getAsync(from)
                              .thenCombine(tx.getAsync(to), (a, b) -> move(tx, from, a, to, b)))
                      .join()),
              random -> assertThat(sum(client.snapshotGet(KEYS))).isZero(),
              random -> assertThat(sum(client.transact(tx -> tx.batchGet(KEYS)))).isZero());
      List<Future<?>> running = new ArrayList<>();
      for (Consumer<Random> load : loads) {
        Random random = new Random(running.size());
        running.add(
            threads.submit(() -> {
              while (!stop.get()) {
                load.accept(random);
              }
            }));
      }

      after(silkkv("shard", "split", shard(cluster, "0"), "5", cluster));
      after(silkkv("shard", "handover", shard(cluster, "z"), "new", cluster));
      cluster.lead(cluster.followers(shard(cluster, "z")).get(0), shard(cluster, "z"));
      after(silkkv("shard", "merge", shard(cluster, "0"), shard(cluster, "8"), cluster));

      stop.set(true);
      for (Future<?> load : running) {
        load.get();
      }
      assertThat(client.snapshotGet(KEYS).stream().map(TransfersIT::balance))
          .containsExactlyElementsOf(
              IntStream.range(0, KEYS.size()).mapToObj(expected::get).toList());
    } finally {
      threads.shutdownNow();
    }
  }

  private Consumer<Random> transfer(BiConsumer<String, String> way) {
    return random -> {
      int from = random.nextInt(KEYS.size());
      int to = (from + random.nextInt(1, KEYS.size())) % KEYS.size();
      way.accept(ACCOUNTS.get(from), ACCOUNTS.get(to));
      expected.decrementAndGet(from);
      expected.incrementAndGet(to);
      transfers.incrementAndGet();
    };
  }

  private static boolean move(
      KvTransaction tx, String from, Optional<KvEntry> had, String to, Optional<KvEntry> has) {
    tx.put(from, Long.toString(balance(had) - 1));
    tx.put(to, Long.toString(balance(has) + 1));
    return true;
  }

  /** Transfers go on after a change. */
  private void after(Invocation change) {
    change.ends(0, "");
    long before = transfers.get();
    TestCluster.within(TestCluster.START_LIMIT).until(() -> transfers.get() >= before + 20);
  }

  private static long shard(TestCluster cluster, String key) {
    return cluster.admin().map().shards().find(ByteString.copyFromUtf8(key)).shardId();
  }

  private static long sum(List<Optional<KvEntry>> accounts) {
    return accounts.stream().mapToLong(TransfersIT::balance).sum();
  }

  private static long balance(Optional<KvEntry> account) {
    return account.map(entry -> Long.parseLong(entry.valueText())).orElse(0L);
  }
}

package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvLock;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WriteResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Batches and range reads of the client on a real node. The keys 0 and z lie in different shards.
 */
@Tag("system")
class RangeTransactionsIT {
  @TempDir private static Path dir;
  private static TestCluster cluster;
  private static KvClient client;

  private final AtomicInteger runs = new AtomicInteger();

  @BeforeAll
  static void start() throws Exception {
    cluster = RestoreIT.cluster(dir, 1, 3);
    client = cluster.client();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @BeforeEach
  void empty() {
    client.deleteAll();
  }

  @Test
  void aWriteAcrossShardsDeletesRangesAndTellsVersions() {
    List.of("1", "k", "y").forEach(key -> client.put(key, "old"));

    WriteResult result =
        client.write(KvBatch.create().put("z", "1").deleteRange("1", "z").increment("k", 2));

    assertThat(client.stream(ScanOptions.all()))
        .allMatch(entry -> entry.version() == result.version(entry.key()))
        .map(KvEntry::valueText)
        .containsExactly("2", "1");
    assertThat(result.version()).isEqualTo(result.version("k"));
    assertThat(result.version("y")).isZero();
    KvBatch touch = KvBatch.create().touch("y", Duration.ofHours(1));
    assertThat(client.commit(touch).version("y")).isZero();
  }

  @Test
  void racingRunsKeepALimitAndCountTheirCommits() {
    ScanOptions open = ScanOptions.range("0", "z");

    IntStream.range(0, 8)
        .mapToObj(i -> Character.toString('0' + 10 * i))
        .map(key ->
            client
                .async()
                .transact(tx ->
                    tx.countAsync(open)
                        .thenAccept(count -> {
                          if (count < 3) {
                            tx.put(key, "open");
                            tx.increment("z", 1);
                          }
                        })))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(client.count(open)).isEqualTo(3);
    assertThat(client.get("z").orElseThrow().valueText()).isEqualTo("3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderEndsWithOneMomentThoughWritersNeverRest(boolean async) {
    try (KvLock lock = client.lock("lock")) {
      long difference =
          transact(
              async,
              tx -> {
                tx.ifHeld(lock);
                long left = tx.count(ScanOptions.prefix("0"));
                addPair();
                return tx.count(ScanOptions.prefix("z").reversed()) - left;
              });

      assertThat(difference).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunThatWritesAfterItsReaderFailedCommitsOnlyWhatStillHolds(boolean async) {
    long seen =
        transact(
            async,
            tx -> {
              long pairs = tx.count(ScanOptions.all().to(new byte[] {'1'}));
              if (runs.get() < 2) {
                addPair();
              }
              if (tx.count(ScanOptions.prefix("z")) + pairs > 1) {
                tx.put("pairs", Long.toString(pairs));
              }
              return pairs;
            });

    assertThat(seen).isEqualTo(2);
    assertThat(client.get("pairs").orElseThrow().valueText()).isEqualTo("2");
  }

  private void addPair() {
    int run = runs.incrementAndGet();
    client.write(KvBatch.create().put("0" + run, "").put("z" + run, ""));
  }

  private static long transact(boolean async, Function<KvTransaction, Long> function) {
    return async
        ? client
            .async()
            .transact(tx -> CompletableFuture.completedFuture(function.apply(tx)))
            .join()
        : client.transact(function);
  }
}

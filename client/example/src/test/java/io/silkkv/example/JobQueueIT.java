package io.silkkv.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.client.Key;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.ScanOptions;
import io.silkkv.testkit.SilkKvExtension;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("system")
class JobQueueIT {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

  private final KvClient client = silkkv.client().withDeadline(PATIENT);
  private final JobQueue queue = queueOf(client);

  @BeforeEach
  void empty() {
    client.deleteAll();
  }

  @Test
  void sixteenWorkersDoEachJobOnceWhileTheQueueSplits() {
    List<String> jobs = add(300);
    Queue<String> begun = new ConcurrentLinkedQueue<>();
    ExecutorService threads = Executors.newFixedThreadPool(16);
    try {
      List<CompletableFuture<Integer>> workers =
          Stream.generate(() ->
                  CompletableFuture.supplyAsync(() -> drain((tx, job) -> begun.add(job)), threads))
              .limit(16)
              .toList();
      silkkv.node().split(Key.of("queue", "mail", 31, "job", 2).bytes());

      assertThat(workers.stream().mapToInt(CompletableFuture::join).sum()).isEqualTo(300);
    } finally {
      threads.shutdownNow();
    }
    assertThat(begun).containsExactlyInAnyOrderElementsOf(jobs);
    assertThat(keys("job")).isEmpty();
    assertThat(values("head")).isEqualTo(values("tail"));
  }

  @Test
  void theJobOfADeadWorkerComesBackWhenItsLockExpires() {
    add(1);
    KvClient dying = KvClient.builder().endpoint(silkkv.endpoint()).deadline(PATIENT).build();
    assertThatThrownBy(() -> queueOf(dying).work((tx, job) -> dying.close()))
        .isInstanceOf(KvException.Closed.class);
    assertThat(queue.work(JobQueueIT::count)).isZero();

    client.touch(keys("lock").get(0).bytes(), Duration.ofMillis(1));

    await().atMost(PATIENT).until(() -> queue.work(JobQueueIT::count) == 1);
  }

  @Test
  void aWorkerThatHasLostItsLockWritesNothing() {
    add(1);

    int done =
        queue.work((tx, job) -> {
          client.delete(keys("lock").get(0));
          assertThat(queue.work(JobQueueIT::count)).isEqualTo(1);
          count(tx, job);
        });

    assertThat(done).isZero();
    assertThat(client.get("done").map(KvEntry::valueText)).contains("1");
  }

  @Test
  void aJobThatFailsStaysAndBlocksNoOther() {
    // With every job in one lane.
    Random fixed =
        new Random(1) {
          @Override
          public int nextInt(int bound) {
            return 0;
          }
        };
    JobQueue lane = new JobQueue(client, "mail", Duration.ofHours(1), fixed);
    client.transact(tx -> {
      List.of("poison", "1").forEach(job -> lane.add(tx, job));
      return true;
    });

    assertThatThrownBy(() -> lane.work((tx, job) -> tx.increment("done", Long.parseLong(job))))
        .isInstanceOf(NumberFormatException.class);
    assertThat(values("head")).containsExactly("1");

    Queue<String> order = new ConcurrentLinkedQueue<>();
    lane.work((tx, job) -> order.add(job));
    assertThat(order).containsExactly("1", "poison");
  }

  private static JobQueue queueOf(KvClient client) {
    return new JobQueue(
        client, "mail", Duration.ofHours(1), new Random(Long.getLong("silkkv.seed", 1)));
  }

  private static void count(KvTransaction tx, String unusedJob) {
    tx.increment("done", 1);
  }

  private List<String> add(int count) {
    List<String> jobs = IntStream.range(0, count).mapToObj(i -> "job " + i).toList();
    return client.transact(tx -> {
      jobs.forEach(job -> queue.add(tx, job));
      return jobs;
    });
  }

  private int drain(BiConsumer<KvTransaction, String> handler) {
    return IntStream.generate(() -> queue.work(handler)).takeWhile(done -> done > 0).sum();
  }

  private List<String> values(String kind) {
    return keys(kind).stream().map(key -> client.get(key).orElseThrow().valueText()).toList();
  }

  private List<Key> keys(String kind) {
    try (Stream<KvEntry> all = client.stream(ScanOptions.prefix(Key.of("queue")))) {
      return all.map(entry -> Key.parse(entry.key()))
          .filter(key -> key.text(3).equals(kind))
          .toList();
    }
  }
}

package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KvClientLoadTest {
  private final FakeCluster cluster = new FakeCluster(1);

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void concurrentCallsShareMessages() {
    try (KvClient client = cluster.client().build()) {
      client.get("warm");
      long messagesBefore = cluster.messages();
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (int i = 0; i < 2000; i++) {
        calls.add(client.async().put("k" + i, "v"));
      }
      CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).join();

      assertThat(cluster.calls()).isEqualTo(2001);
      assertThat(cluster.messages() - messagesBefore).isBetween(2000L / 128, 999L);
    }
  }

  @Test
  void callsThatWaitForABusyNodeArePackedUpToTheMessageLimit() {
    try (KvClient client = cluster.client().build()) {
      client.get("warm");
      long messagesBefore = cluster.messages();
      CountDownLatch gate = new CountDownLatch(1);
      cluster.node("n1").gate(gate);
      byte[] value = new byte[48 << 10];
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (int i = 0; i < 256; i++) {
        calls.add(client.async().put(("k" + i).getBytes(UTF_8), value));
      }
      gate.countDown();
      CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).join();
      // 12 MiB in messages of up to 1 MiB.
      assertThat(cluster.messages() - messagesBefore).isBetween(12L, 200L);
      assertThat(cluster.applied()).isEqualTo(256);
    }
  }

  @Test
  void largeCallsTravelAloneAndSmallOnesDoNotWaitForAllOfThem() {
    try (KvClient client = cluster.client().build()) {
      client.get("warm");
      CountDownLatch gate = new CountDownLatch(1);
      cluster.node("n1").gate(gate);
      List<CompletableFuture<?>> calls = new ArrayList<>();
      List<String> order = Collections.synchronizedList(new ArrayList<>());
      for (int i = 0; i < 16; i++) {
        CompletableFuture<?> call =
            client.async().put(("large" + i).getBytes(UTF_8), new byte[1 << 20]);
        calls.add(call.thenRun(() -> order.add("large")));
      }
      calls.add(client.async().put("small", "v").thenRun(() -> order.add("small")));
      gate.countDown();
      CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).join();

      // Some large ones fit into the network's buffers before the small one came.
      assertThat(order.indexOf("small")).isLessThan(15);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSmallCallDoesNotWaitBehindBulk(Bulk bulk) throws InterruptedException {
    CountDownLatch arrived = new CountDownLatch(1);
    CountDownLatch gate = new CountDownLatch(1);
    cluster.script((node, call) -> {
      if (call.hasScan() || call.getSerializedSize() >= 64 << 10) {
        arrived.countDown();
        await(gate);
      }
      return null;
    });
    try (KvClient client = cluster.client().build()) {
      CompletableFuture<?> held =
          switch (bulk) {
            case WRITE -> client.async().put("large".getBytes(UTF_8), new byte[64 << 10]);
            case SCAN ->
                CompletableFuture.supplyAsync(() -> client.scan(ScanOptions.all()).hasNext());
          };
      arrived.await();
      client.put("small", "v");

      assertThat(held).isNotDone();
      gate.countDown();
      held.join();
    }
  }

  @Test
  void aConnectionThatIsDeadForSmallCallsIsReplacedWhileScansAreAnswered() {
    try (KvClient client = cluster.client().attemptTimeout(Duration.ofMillis(200)).build()) {
      client.put("a", "1");
      assertThat(client.scan(ScanOptions.all()).hasNext()).isTrue();
      FakeNode node = cluster.node("n1");
      long before = node.opened();
      cluster.script(
          (asked, call) -> call.hasGet() && node.opened() == before ? FakeCluster.NO_REPLY : null);
      CompletableFuture<?> get = client.async().get("a");
      while (!get.isDone()) {
        assertThat(client.scan(ScanOptions.all()).hasNext()).isTrue();
      }
      assertThat(get).isCompleted();
    }
  }

  private enum Bulk {
    WRITE,
    SCAN
  }

  private static void await(CountDownLatch gate) {
    try {
      gate.await();
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void oneConnectionCarriesEverythingWhenAsked() {
    try (KvClient client = cluster.client().bulkApart(false).build()) {
      client.put("large".getBytes(UTF_8), new byte[64 << 10]);
      assertThat(client.scan(ScanOptions.all()).hasNext()).isTrue();
      client.put("small", "v");

      assertThat(cluster.node("n1").streams()).isEqualTo(1);
    }
  }

  @Test
  void largeCallsWaitInTheClientWhileANodeHasEnoughOfThem() {
    int value = 1 << 20;
    Set<Long> atTheNode = ConcurrentHashMap.newKeySet();
    cluster.script((node, call) -> {
      if (call.getSerializedSize() < value) {
        return null;
      }
      atTheNode.add(call.getCallId());
      return FakeCluster.NO_REPLY;
    });
    Duration ample = Duration.ofMinutes(5);
    KvClientBuilder patient = cluster.client().deadline(ample).attemptTimeout(ample);
    try (KvClient client = patient.largeWindowBytes(4 * value).build()) {
      List<CompletableFuture<Long>> large = new ArrayList<>();
      for (int i = 0; i < 16; i++) {
        large.add(client.async().put(("large" + i).getBytes(UTF_8), new byte[value]));
      }
      Awaitility.await().until(() -> atTheNode.size() >= 3);
      // More large calls, if they might leave, would take turns with these.
      for (int i = 0; i < 32; i++) {
        client.put("small", "v");
      }
      assertThat(atTheNode).as("a call is more than its value").hasSize(3);

      large.get(0).cancel(false);
      Awaitility.await().until(() -> atTheNode.size() == 4);
    }
  }

  @Test
  void theTimeOfALargeCallThatWaitsForItsTurnHasNotBegun() {
    byte[] value = new byte[1 << 20];
    cluster.script(
        (node, call) -> call.getSerializedSize() < value.length ? null : FakeCluster.NO_REPLY);
    Duration attempt = Duration.ofMillis(200);
    Duration ample = Duration.ofMinutes(5);
    AtomicLong nanos = new AtomicLong();
    KvClientBuilder builder = cluster.client().attemptTimeout(attempt).deadline(ample);
    try (KvClient client = cluster.client(builder, nanos::get)) {
      List<CompletableFuture<Long>> before = new ArrayList<>();
      for (int i = 0; i < 16; i++) {
        before.add(client.async().put(("before" + i).getBytes(UTF_8), value));
      }
      // Those before it have one attempt each, one after the other.
      KvClient hasty = client.withDeadline(attempt.multipliedBy(4));
      CompletableFuture<Long> last = hasty.async().put("last".getBytes(UTF_8), value);
      while (!last.isDone()) {
        client.put("small", "v");
        nanos.addAndGet(attempt.toNanos() / 100);
      }
      assertThatThrownBy(last::join)
          .cause()
          .isInstanceOfSatisfying(
              KvException.DeadlineExceeded.class, e -> assertThat(e.maybeApplied()).isFalse())
          .hasMessageContaining("after 1 attempt");
      assertThat(before).noneMatch(CompletableFuture::isDone);
    }
  }

  @Test
  void anAsynchronousCallBeyondTheLimitFailsAtOnceAndASynchronousOneWaits() throws Exception {
    try (KvClient client = cluster.client().maxInFlightCalls(4).build()) {
      client.get("warm");
      CountDownLatch gate = new CountDownLatch(1);
      cluster.node("n1").gate(gate);
      List<CompletableFuture<?>> held = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        held.add(client.async().get("k" + i));
      }
      assertThatThrownBy(() -> client.async().get("one more").join())
          .hasCauseInstanceOf(KvException.Overloaded.class)
          .hasMessageContaining("4 of 4 calls");

      AtomicInteger done = new AtomicInteger();
      Thread waiting =
          new Thread(() -> {
            client.put("a", "1");
            done.set(1);
          });
      waiting.start();
      Awaitility.await().until(() -> waiting.getState() == Thread.State.TIMED_WAITING);
      gate.countDown();
      waiting.join();
      assertThat(done).hasValue(1);
      CompletableFuture.allOf(held.toArray(CompletableFuture<?>[]::new)).join();
    }
  }

  @Test
  void aSynchronousCallWaitsForAdmissionOnlyUntilItsDeadline() {
    cluster.script((node, call) -> FakeCluster.NO_REPLY);
    try (KvClient client = cluster.client().maxInFlightCalls(1).build()) {
      var held = client.async().get("held");
      assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(100)).put("a", "1"))
          .isInstanceOfSatisfying(
              KvException.DeadlineExceeded.class, e -> assertThat(e.maybeApplied()).isFalse())
          .hasMessageContaining("was not admitted");
      assertThat(held).isNotDone();
    }
  }

  @Test
  void largeCallsLeaveCapacityForSmallOnes() {
    cluster.script((node, call) -> FakeCluster.NO_REPLY);
    try (KvClient client = cluster.client().maxInFlightBytes(8 << 20).build()) {
      CompletableFuture<Long> large;
      do {
        large = client.async().put("large".getBytes(UTF_8), new byte[100 << 10]);
      } while (!large.isCompletedExceptionally());
      for (int i = 0; i < 20; i++) {
        assertThat(client.async().put("small".getBytes(UTF_8), new byte[32 << 10]))
            .isNotCompletedExceptionally();
      }
    }
  }

  @Test
  void bytesInFlightAreBoundedToo() {
    cluster.script((node, call) -> FakeCluster.NO_REPLY);
    try (KvClient client = cluster.client().maxInFlightBytes(8 << 20).build()) {
      byte[] value = new byte[2 << 20];
      List<CompletableFuture<Long>> puts = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        puts.add(client.async().put(new byte[] {(byte) i}, value));
      }
      assertThat(puts.get(2)).isNotCompletedExceptionally();
      assertThat(puts.get(3)).isCompletedExceptionally();
    }
  }

  @Test
  void everyEndReleasesItsPermits() {
    AtomicLong now = new AtomicLong();
    try (KvClient client = cluster.client(now::get)) {
      client.put("a", "1");
      client.batchGet(List.of("a".getBytes(UTF_8), "b".getBytes(UTF_8)));
      cluster.script((node, call) -> {
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        return FakeCluster.NO_REPLY;
      });
      assertThatThrownBy(() -> client.get("a")).isInstanceOf(KvException.DeadlineExceeded.class);
      cluster.script((node, call) -> FakeCluster.NO_REPLY);
      client.async().get("a").cancel(false);
      assertThat(client.async().get(new byte[0])).isCompletedExceptionally();
      Awaitility.await().until(() -> client.callsInFlight() == 0);
    }
  }

  @Test
  void aCounterStaysExactUnderManyThreadsAndBrokenStreams() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    cluster.script((node, call) -> {
      if (calls.incrementAndGet() % 97 == 0) {
        cluster.execute(node, call);
        node.breakStreams();
        return FakeCluster.NO_REPLY;
      }
      return null;
    });
    try (KvClient client = cluster.client().build()) {
      List<Thread> threads = new ArrayList<>();
      List<Throwable> failures = new java.util.concurrent.CopyOnWriteArrayList<>();
      for (int t = 0; t < 8; t++) {
        String key = "k" + t;
        Thread thread =
            new Thread(() -> {
              for (int i = 0; i < 100; i++) {
                client.put(key, Integer.toString(i));
              }
            });
        thread.setUncaughtExceptionHandler((failed, failure) -> failures.add(failure));
        thread.start();
        threads.add(thread);
      }
      for (Thread thread : threads) {
        thread.join();
      }
      assertThat(failures).isEmpty();
      assertThat(cluster.applied()).isEqualTo(800);
      assertThat(calls).hasValueGreaterThan(800);
    }
  }
}

package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KvClientOrderTest {
  private final FakeCluster cluster = new FakeCluster(1, "c", "e");
  private final AtomicLong nanos = new AtomicLong();
  private final KvClient client =
      cluster.client(cluster.withUsualTimeouts().ioThreads(ioThreads()), nanos::get);

  int ioThreads() {
    return 1;
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void aSmallPutDoesNotOvertakeALargeOne() {
    for (int round = 0; round < 20; round++) {
      var large = client.async().put("a", "x".repeat(200_000));
      var small = client.async().put("a", "small");

      assertThat(small.join()).isGreaterThan(large.join());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void writesOfAllKindsTakeEffectInOrderThroughRetries(long seed) {
    Random faults = new Random(seed);
    cluster.script((node, call) -> {
      if (!call.hasWrite() || faults.nextInt(5) > 0) {
        return null;
      }
      if (faults.nextBoolean()) {
        cluster.execute(node, call);
      }
      return FakeCluster.error(KvErrors.detail(Reason.INTERNAL, Applied.MAYBE, "lost"));
    });
    Random random = new Random(seed);
    TreeMap<String, String> model = new TreeMap<>();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      calls.add(randomWrite(random, model, "v" + i));
    }
    calls.forEach(CompletableFuture::join);

    Map<String, String> stored =
        client.stream(ScanOptions.all())
            .collect(Collectors.toMap(KvEntry::keyText, KvEntry::valueText));
    assertThat(stored).isEqualTo(model);
  }

  private CompletableFuture<?> randomWrite(
      Random random, NavigableMap<String, String> model, String value) {
    String key = String.valueOf((char) ('a' + random.nextInt(6)));
    switch (random.nextInt(12)) {
      case 0 -> {
        model.subMap(key, "g").clear();
        return client.async().deleteRange(key.getBytes(UTF_8), "g".getBytes(UTF_8));
      }
      case 1 -> {
        model.remove(key);
        return client.async().delete(key);
      }
      case 2, 3 -> {
        boolean holds = model.containsKey(key);
        if (holds) {
          model.put(key + "2", value);
        }
        return client
            .async()
            .write(KvBatch.create().ifPresent(key).put(key + "2", value))
            .thenAccept(result -> assertThat(result.applied()).isEqualTo(holds));
      }
      case 5 -> {
        String other = String.valueOf((char) ('a' + random.nextInt(6)));
        model.put(other, value);
        model.subMap(key, key + "3").clear();
        return client.async().write(KvBatch.create().put(other, value).deleteRange(key, key + "3"));
      }
      case 4 -> {
        model.put(key, value);
        return CompletableFuture.completedFuture(client.put(key, value));
      }
      default -> {
        model.put(key, value);
        return client.async().put(key, value);
      }
    }
  }

  @Test
  void writesToAHotKeyShareCallsAndKeepTheirOwnVersions() {
    CountDownLatch gate = new CountDownLatch(1);
    cluster.node("n1").gate(gate);
    List<CompletableFuture<Long>> puts = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      puts.add(client.async().put("a", "v" + i));
    }
    gate.countDown();

    for (int i = 0; i < puts.size(); i++) {
      assertThat(puts.get(i).join()).isEqualTo(i + 1);
    }
    assertThat(client.get("a").orElseThrow().valueText()).isEqualTo("v299");
    assertThat(cluster.applied()).isLessThan(150);
  }

  @Test
  void writesThatOnlyTestAKeyWaitForItsChangesButNotForEachOther() {
    client.put("a", "leader");
    CompletableFuture<StreamCall> delayed = new CompletableFuture<>();
    cluster.script((node, call) -> delayed.complete(call) ? FakeCluster.NO_REPLY : null);
    var stuck = client.async().write(KvBatch.create().ifPresent("a").put("b1", "x"));
    delayed.join();

    assertThat(
            client.async().write(KvBatch.create().ifPresent("a").put("b2", "x")).join().applied())
        .isTrue();
    var deleted = client.async().delete("a");
    var late = client.async().write(KvBatch.create().ifPresent("a").put("b3", "x"));
    client.put("b4", "x");
    assertThat(deleted).isNotDone();

    cluster.node("n1").breakStreams();
    assertThat(stuck.join().applied()).isTrue();
    assertThat(late.join().applied()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void touchesOfAHotKeyShareCallsAndTellWhetherItWasPresent(long seed) {
    CountDownLatch gate = new CountDownLatch(1);
    cluster.node("n1").gate(gate);
    Random random = new Random(seed);
    List<CompletableFuture<Boolean>> touches = new ArrayList<>();
    List<Boolean> expected = new ArrayList<>();
    boolean present = false;
    for (int i = 0; i < 600; i++) {
      if (random.nextInt(8) > 0) {
        touches.add(client.async().touch("a", Duration.ofMinutes(1)));
        expected.add(present);
      } else {
        present = random.nextBoolean();
        var _ = present ? client.async().put("a", "v") : client.async().delete("a");
      }
    }
    gate.countDown();

    assertThat(touches.stream().map(CompletableFuture::join)).isEqualTo(expected);
    assertThat(cluster.calls()).isLessThan(300);
  }

  @Test
  void aRefusedWriteDoesNotFailThoseThatWentWithIt() {
    cluster.script((node, call) ->
        call.getWrite().getMutationsList().stream()
                .anyMatch(change -> change.getPut().getValue().toStringUtf8().equals("bad"))
            ? FakeCluster.error(KvErrors.badField(Reason.INVALID_ARGUMENT, "value", "bad"))
            : null);
    CountDownLatch gate = new CountDownLatch(1);
    cluster.node("n1").gate(gate);
    var puts = List.of("1", "2", "bad", "4").stream().map(v -> client.async().put("a", v)).toList();
    gate.countDown();

    assertThatThrownBy(puts.get(2)::join).hasCauseInstanceOf(KvException.InvalidRequest.class);
    assertThat(List.of(puts.get(0).join(), puts.get(1).join(), puts.get(3).join()))
        .containsExactly(1L, 2L, 3L);
  }

  @Test
  void aWriteThatTimedOutCannotLandAfterALaterOne() {
    CompletableFuture<StreamCall> delayed = new CompletableFuture<>();
    cluster.script((node, call) -> delayed.complete(call) ? FakeCluster.NO_REPLY : null);
    var first = client.async().put("a", "old");
    delayed.join();
    nanos.addAndGet(Duration.ofSeconds(6).toNanos());
    assertThatThrownBy(first::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);

    client.put("a", "new");
    cluster.execute(cluster.node("n1"), delayed.join());

    assertThat(client.get("a").orElseThrow().valueText()).isEqualTo("new");
  }

  @Test
  void aWriteFailsWhileTheFenceBeforeItIsDenied() {
    CompletableFuture<StreamCall> delayed = new CompletableFuture<>();
    cluster.script((node, call) -> delayed.complete(call) ? FakeCluster.NO_REPLY : null);
    var first = client.async().put("a", "old");
    delayed.join();
    nanos.addAndGet(Duration.ofSeconds(6).toNanos());
    assertThatThrownBy(first::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);
    StreamReply.Builder denial =
        StreamReply.newBuilder().setError(KvErrors.refused(Reason.PERMISSION_DENIED, "needs read"));
    cluster.script((node, call) -> call.getWrite().getConditionsCount() > 0 ? denial : null);

    assertThatThrownBy(() -> client.put("a", "new"))
        .isInstanceOfSatisfying(
            KvException.AccessDenied.class, e -> assertThat(e.maybeApplied()).isFalse());

    cluster.script((node, call) -> null);
    client.put("a", "new");
    cluster.execute(cluster.node("n1"), delayed.join());
    assertThat(client.get("a").orElseThrow().valueText()).isEqualTo("new");
  }

  @ParameterizedTest
  @EnumSource(names = {"BOUND_EXCEEDED", "NOT_A_NUMBER", "COUNTER_OVERFLOW"})
  void theRefusalOfAWriteThatTimedOutIsNotThatOfTheNext(Reason reason) {
    CompletableFuture<StreamCall> delayed = new CompletableFuture<>();
    cluster.script((node, call) -> delayed.complete(call) ? FakeCluster.NO_REPLY : null);
    var first = client.async().write(KvBatch.create().increment("a", 2, Bound.atMost(1)));
    delayed.join();
    nanos.addAndGet(Duration.ofSeconds(6).toNanos());
    assertThatThrownBy(first::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);
    // The shard answers the fence with what it has recorded for the write.
    StreamReply.Builder recorded = FakeCluster.error(KvErrors.badField(reason, "delta", "no"));
    cluster.script((node, call) -> call.getWrite().getConditionsCount() > 0 ? recorded : null);

    assertThat(client.increment("a", 1)).isEqualTo(1);
  }

  @Test
  void aWriteWhoseTurnComesJustBeforeItsDeadlineIsNotSent() {
    CompletableFuture<StreamCall> delayed = new CompletableFuture<>();
    cluster.script((node, call) -> delayed.complete(call) ? FakeCluster.NO_REPLY : null);
    var first = client.async().put("a", "1");
    var second = client.async().withDeadline(Duration.ofSeconds(1)).put("a", "2");
    client.put("b", "3");

    nanos.addAndGet(Duration.ofMillis(900).toNanos());
    cluster.node("n1").breakStreams();
    first.join();

    assertThatThrownBy(second::join)
        .cause()
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.maybeApplied()).isFalse());
    assertThat(client.get("a").orElseThrow().valueText()).isEqualTo("1");
  }

  @Test
  void aConflictJustBeforeTheDeadlineIsNotRetried() {
    cluster.script((node, call) ->
        nanos.compareAndSet(0, Duration.ofMillis(900).toNanos())
            ? FakeCluster.error(KvErrors.refused(Reason.CONFLICT, "key a is locked"))
            : null);

    assertThatThrownBy(client.async().withDeadline(Duration.ofSeconds(1)).put("a", "1")::join)
        .cause()
        .hasMessageContaining("key a is locked")
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.maybeApplied()).isFalse());
    assertThat(client.get("a")).isEmpty();
  }

  @Test
  void aWriteThatWaitsEndsByItsOwnDeadlineAndHoldsUpNoOtherKey() {
    CompletableFuture<StreamCall> delayed = new CompletableFuture<>();
    cluster.script((node, call) -> delayed.complete(call) ? FakeCluster.NO_REPLY : null);
    var first = client.async().put("a", "1");
    var second = client.async().withDeadline(Duration.ofSeconds(1)).put("a", "2");
    client.put("b", "3");

    nanos.addAndGet(Duration.ofSeconds(1).toNanos());

    assertThatThrownBy(second::join)
        .cause()
        .hasMessageContaining("an earlier write to the same key")
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.maybeApplied()).isFalse());
    assertThat(first).isNotDone();
  }
}

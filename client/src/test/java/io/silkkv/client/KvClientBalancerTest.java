package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Entry;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A balancer has led both connections of a client to n1, and leads further ones to n2. Two groups
 * meet at "m". Time passes only while a node holds a call that it then refuses.
 */
class KvClientBalancerTest {
  private static final long HELD_NANOS = Duration.ofMillis(500).toNanos();

  private final FakeCluster cluster = new FakeCluster(3, "m");
  private final FakeNode first = cluster.node("n1");
  private final FakeNode second = cluster.node("n2");
  private final AtomicLong nanos = new AtomicLong();
  private ThinLink balancer;
  private KvClient client;

  @BeforeEach
  void start() throws IOException {
    cluster.forwarding(true);
    balancer = new ThinLink(first.address());
    client = client(balancer.address(), true);
    client.put("a", "1");
    client.count(ScanOptions.all());
    balancer.leadTo(second.address());
  }

  @AfterEach
  void stop() throws IOException {
    cluster.script((node, call) -> null);
    client.close();
    balancer.close();
    cluster.close();
  }

  private KvClient client(String endpoints, boolean only) {
    return cluster.client(KvClient.builder().endpoint(endpoints).endpointsOnly(only), nanos::get);
  }

  private StreamReply.Builder refuse(Reason reason) {
    nanos.addAndGet(HELD_NANOS);
    return FakeCluster.error(KvErrors.refused(reason, "refused by the test"));
  }

  private void cutOffFirst(Reason reason) {
    cluster.script((node, call) -> node == first ? refuse(reason) : null);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(FakeCluster.PATIENT).until(condition);
  }

  static Stream<Named<Consumer<KvClient>>> calls() {
    return Stream.of(
        Named.of("put", kv -> kv.put("a", "2")),
        Named.of("get", kv -> kv.get("a")),
        Named.of("follower read", kv -> kv.reading(ReadMode.ANY_REPLICA).get("a")),
        Named.of("batch get", kv -> kv.batchGet("a", "b")),
        Named.of("commit", kv -> kv.commit(KvBatch.create().put("a", "2").put("z", "2"))),
        Named.of("scan", kv -> kv.count(ScanOptions.all())),
        Named.of("lock", kv -> kv.tryLock("lock").orElseThrow().close()));
  }

  @ParameterizedTest
  @MethodSource("calls")
  void everyCallLeavesANodeWithoutALeaderWithinItsDeadline(Consumer<KvClient> call) {
    cutOffFirst(Reason.NO_LEADER);

    call.accept(client);

    assertThat(second.connections()).isOne();
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "UNAVAILABLE",
        "DEADLINE_EXCEEDED",
        "TOO_MANY_HOPS",
        "SHUTTING_DOWN",
        "DATA_CORRUPT",
        "SHARD_NOT_FOUND"
      })
  void otherFailuresOfANodeCountToo(Reason reason) {
    cutOffFirst(reason);

    client.put("a", "2");

    assertThat(second.calls()).isOne();
  }

  @Test
  void callsWithShortDeadlinesAddUpAndStaleReadsProveNothing() {
    cluster.script(
        (node, call) -> node == first && call.hasWrite() ? refuse(Reason.NO_LEADER) : null);
    KvClient hasty = client.withDeadline(Duration.ofMillis(400));

    for (int i = 0; i < 10; i++) {
      client.reading(ReadMode.stale(Duration.ofHours(1))).get("a");
      hasty.async().put("b" + i, "2").exceptionally(failure -> 0L).join();
    }

    assertThat(client.get("b9")).isPresent();
  }

  @Test
  void anElectionCostsNoConnection() {
    AtomicInteger refusals = new AtomicInteger();
    cluster.script(
        (node, call) -> refusals.incrementAndGet() % 4 > 0 ? refuse(Reason.NO_LEADER) : null);

    client.put("a", "2");
    client.put("a", "3");

    assertThat(second.connections()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"OVERLOADED", "RATE_LIMITED", "CONFLICT"})
  void aBusyNodeIsNotLeft(Reason reason) {
    AtomicInteger refusals = new AtomicInteger();
    cluster.script((node, call) -> refusals.incrementAndGet() <= 6 ? refuse(reason) : null);

    client.put("a", "2");

    assertThat(second.connections()).isZero();
  }

  @Test
  void aNodesOwnAddressKeepsItsConnection() {
    try (KvClient direct = client(cluster.node("n3").address(), true)) {
      direct.put("a", "2");
      cluster.script((node, call) -> refuse(Reason.NO_LEADER));

      assertThatThrownBy(() -> direct.put("a", "3")).isInstanceOf(KvException.class);

      cluster.script((node, call) -> null);
      assertThat(cluster.node("n3").connections()).isOne();
    }
  }

  @Test
  void anotherEndpointTakesTheCallsOfACutOffLeader() {
    cluster.lead("a", "n1");
    try (KvClient two = client(first.address() + "," + second.address(), true)) {
      two.put("a", "2");
      cutOffFirst(Reason.NO_LEADER);

      two.put("a", "3");
    }
  }

  @Test
  void aWriteInFlightEndsOnItsConnectionWhichThenCloses() {
    var held = new CompletableFuture<StreamCall>();
    cluster.script((node, call) -> {
      if (node != first) {
        return null;
      }
      return call.hasWrite() && held.complete(call)
          ? FakeCluster.NO_REPLY
          : FakeCluster.error(KvErrors.refused(Reason.SHUTTING_DOWN, "stopping"));
    });
    int applied = cluster.applied();
    var write = client.async().put("z", "1");
    StreamCall call = held.join();

    client.get("a");
    first.answerLate(cluster.execute(first, call).setCallId(call.getCallId()).build());

    assertThat(write.join()).isPositive();
    assertThat(cluster.applied()).isEqualTo(applied + 1);
    assertThat(second.calls()).as("only the get").isOne();
    await(() -> first.streams() == 1);
  }

  @Test
  void aSnapshotScanStaysWithItsView() {
    cluster.script((node, call) -> {
      if (call.getScan().getPin()) {
        return node == first ? page(call) : refuse(Reason.UNAVAILABLE);
      }
      return node == first ? refuse(Reason.NO_LEADER) : null;
    });
    try (KvScan scan = client.scan(ScanOptions.prefix("b").snapshot())) {
      scan.next();
      await(() -> first.calls() >= 5);

      client.count(ScanOptions.prefix("z"));

      assertThat(second.calls()).isOne();
      assertThat(scan.stream()).hasSize(5);
    }
  }

  /** The keys from "b" to "bxxxxx", one a page. */
  private static StreamReply.Builder page(StreamCall call) {
    ByteString key = call.getScan().getStart();
    ScanPage.Builder page = ScanPage.newBuilder().addEntries(Entry.newBuilder().setKey(key));
    if (key.size() < 6) {
      page.setMore(true)
          .setResumeKey(key.concat(ByteString.copyFromUtf8("x")))
          .setView(PinnedView.newBuilder().setNodeId("n1").setId(1))
          .setLeaseMillis(30_000);
    }
    return StreamReply.newBuilder().setScan(page);
  }

  @Test
  void aRefusedWatchMovesAndASoundOneStays() {
    KvClient patient = client.withDeadline(FakeCluster.PATIENT);
    try (KvWatch refused = patient.watch(WatchOptions.key("a"));
        KvWatch healthy = patient.watch(WatchOptions.key("z"))) {
      first.watches().refuse("a");

      await(() -> second.watches().keys().contains("a"));

      assertThat(second.watches().keys()).containsExactly("a");
      assertThat(List.of(refused, healthy)).allMatch(watch -> watch.poll(Duration.ZERO).isEmpty());
    }
  }

  @Test
  void aWatchThatDidNotOpenInTimeSendsTheNextElsewhere() {
    first.watches().insteadOfOpening(() -> nanos.addAndGet(Duration.ofSeconds(2).toNanos()));
    KvClient hasty = client.withDeadline(Duration.ofMillis(200));

    await(() -> {
      try {
        hasty.watch(WatchOptions.key("a")).close();
        return true;
      } catch (KvException.DeadlineExceeded late) {
        return false;
      }
    });

    assertThat(second.watches().keys()).contains("a");
  }

  @Test
  void aNewClientLeavesANodeWithoutAMap() {
    balancer.leadTo(first.address());
    first.withoutMap(() -> balancer.leadTo(second.address()));

    try (KvClient fresh = client(balancer.address(), true)) {
      fresh.put("a", "2");
    }

    assertThat(second.calls()).isOne();
  }
}

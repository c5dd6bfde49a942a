package io.silkkv.client;

import static io.silkkv.v1.ReadMode.READ_ANY_REPLICA;
import static io.silkkv.v1.ReadMode.READ_LEADER;
import static io.silkkv.v1.ReadMode.READ_STALE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client's clock stands still until a test moves it. */
class KvClientHedgeTest {
  private static final Duration SLOW = Duration.ofMillis(20);
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final FakeCluster cluster = new FakeCluster(3);
  private final AtomicLong nanos = new AtomicLong();
  private final String leader = cluster.leaderId("a");
  private final List<String> followers =
      List.of("n1", "n2", "n3").stream().filter(id -> !id.equals(leader)).toList();
  private final List<Asked> asked = new CopyOnWriteArrayList<>();

  /** What nodes do with reads, if not answer them. */
  private final Map<String, FakeCluster.Script> faults = new ConcurrentHashMap<>();

  private KvClient client;

  private record Asked(String nodeId, RequestHeader header) {}

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private void start(int percent, int maxCalls) {
    cluster.put("a", "1");
    cluster.forwarding(true);
    cluster.script(this::answer);
    client =
        cluster.client(
            cluster
                .withUsualTimeouts()
                .hedgePercent(percent)
                .maxInFlightCalls(maxCalls)
                .attemptTimeout(DEADLINE.multipliedBy(10)),
            nanos::get);
    client.get("a");
    asked.clear();
  }

  private StreamReply.Builder answer(FakeNode node, StreamCall call) {
    RequestHeader header =
        call.hasBatchGet() ? call.getBatchGet().getHeader() : call.getGet().getHeader();
    FakeCluster.Script fault = faults.get(node.id());
    asked.add(new Asked(node.id(), header));
    return fault == null ? null : fault.answer(node, call);
  }

  private void swallow(String nodeId) {
    faults.put(nodeId, (node, call) -> FakeCluster.NO_REPLY);
  }

  private void refuse(String nodeId, Reason reason) {
    faults.put(nodeId, (node, call) -> FakeCluster.error(KvErrors.refused(reason, "refused")));
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(2)).forever().until(condition);
  }

  /** Lets time pass once the nodes have had so many calls. */
  private void after(int calls, Duration time) {
    await(() -> asked.size() >= calls);
    nanos.addAndGet(time.toNanos());
  }

  private CompletableFuture<Optional<KvEntry>> slowGet() {
    int before = asked.size();
    CompletableFuture<Optional<KvEntry>> get = client.async().get("a");
    after(before + 1, SLOW);
    return get;
  }

  private List<String> hedgedAt() {
    return asked.stream().map(Asked::nodeId).filter(followers::contains).toList();
  }

  @Test
  void aSlowGetIsAnsweredByAFollowerAndStaysLinearizable() {
    start(100, 1);
    swallow(leader);
    for (int i = 0; i < 2; i++) {
      // With a limit of one call in flight: a hedge needs no permit, and its call releases one.
      assertThat(slowGet().join().orElseThrow().valueText()).isEqualTo("1");
    }
    assertThat(asked)
        .extracting(call -> call.header().getRead())
        .containsExactly(READ_LEADER, READ_ANY_REPLICA, READ_LEADER, READ_ANY_REPLICA);
    assertThat(hedgedAt()).containsExactlyInAnyOrderElementsOf(followers);
    assertThat(client.async().get("a")).isNotDone();
    assertThat(client.async().get("a")).isCompletedExceptionally();
  }

  @Test
  void aStaleBatchGetKeepsItsAgeAtASecondReplica() {
    start(100, 1);
    AtomicBoolean first = new AtomicBoolean(true);
    for (String id : List.of("n1", "n2", "n3")) {
      faults.put(id, (node, call) -> first.getAndSet(false) ? FakeCluster.NO_REPLY : null);
    }
    var values =
        client
            .reading(ReadMode.stale(Duration.ofMillis(700)))
            .async()
            .batchGet(List.of("a".getBytes(UTF_8), "b".getBytes(UTF_8)));
    await(() -> !first.get());
    after(1, SLOW);

    assertThat(values.join()).extracting(Optional::isPresent).containsExactly(true, false);
    assertThat(asked).extracting(Asked::nodeId).hasSize(2).doesNotHaveDuplicates();
    assertThat(asked.get(1).header().getRead()).isEqualTo(READ_STALE);
    assertThat(asked.get(1).header().getMaxAgeMillis()).isEqualTo(700);
  }

  @Test
  void aFailedHedgeLeavesTheCallAloneAndAFailedAttemptIsRepeated() {
    start(100, 8);
    swallow(leader);
    followers.forEach(id -> refuse(id, Reason.INVALID_ARGUMENT));
    var get = slowGet();
    await(() -> asked.size() == 2);
    // A later answer of that node shows that the client has seen the refusal.
    faults.remove(hedgedAt().get(0));
    awaitAnswerOf(hedgedAt().get(0));
    assertThat(get).isNotDone();

    faults.clear();
    cluster.node(leader).breakStreams();
    assertThat(get.join()).isPresent();
  }

  /** Reads that any replica may answer go round, until this one has answered. */
  private void awaitAnswerOf(String nodeId) {
    AsyncKvClient any = client.reading(ReadMode.ANY_REPLICA).async();
    while (true) {
      int before = asked.size();
      var get = any.get("a");
      await(() -> asked.size() > before);
      if (asked.get(before).nodeId().equals(nodeId)) {
        get.join();
        return;
      }
    }
  }

  /** Has a follower refuse one read that any replica may answer, and another node answer it. */
  private void failOnceAt(String nodeId, Reason reason) {
    refuse(nodeId, reason);
    while (!hedgedAt().contains(nodeId)) {
      client.reading(ReadMode.ANY_REPLICA).get("a");
    }
    faults.clear();
    asked.clear();
  }

  @Test
  void aNodeThatFailedGetsNoHedges() {
    start(100, 8);
    failOnceAt(followers.get(0), Reason.TOO_STALE);
    swallow(leader);
    for (int i = 0; i < 4; i++) {
      slowGet().join();
    }
    assertThat(hedgedAt()).hasSize(4).containsOnly(followers.get(1));
  }

  @Test
  void aSilentNodeGetsNoHedges() {
    start(100, 8);
    String silent = followers.get(0);
    swallow(leader);
    swallow(silent);
    CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    while (!hedgedAt().contains(silent)) {
      last.join();
      int before = asked.size();
      last = slowGet();
      await(() -> asked.size() == before + 2);
    }
    // Its hedge is abandoned with the call, so that only its silence speaks against it.
    after(0, DEADLINE);
    assertThatThrownBy(last::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);
    asked.clear();
    for (int i = 0; i < 4; i++) {
      slowGet().join();
    }
    assertThat(hedgedAt()).hasSize(4).containsOnly(followers.get(1));
  }

  @Test
  void afterAnOverloadNothingIsHedgedForAWhile() {
    start(100, 8);
    failOnceAt(followers.get(0), Reason.OVERLOADED);
    swallow(leader);
    var get = client.withDeadline(Duration.ofMillis(500)).async().get("a");
    // Past the moment of a hedge, and then past the deadline.
    var marker = client.withDeadline(SLOW).async().get("a");
    after(2, SLOW);
    assertThatThrownBy(marker::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);
    after(2, Duration.ofNanos(Hedges.COOLDOWN_NANOS));
    assertThatThrownBy(get::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);
    assertThat(hedgedAt()).isEmpty();

    assertThat(slowGet().join()).isPresent();
  }

  @Test
  void onlyTheBudgetsShareOfSlowGetsIsHedged() {
    start(5, 100);
    swallow(leader);
    List<CompletableFuture<?>> gets = new ArrayList<>();
    for (int i = 0; i < 69; i++) {
      gets.add(client.async().get("a"));
    }
    after(69, SLOW);
    gets.subList(0, 3).forEach(CompletableFuture::join);
    after(72, DEADLINE);

    for (CompletableFuture<?> get : gets.subList(3, 69)) {
      assertThatThrownBy(get::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);
    }
    assertThat(hedgedAt()).hasSize(3);
  }

  @Test
  void aWriteIsNotHedged() {
    start(100, 8);
    swallow(leader);
    var put = client.async().put("a", "2");
    after(1, SLOW);
    slowGet().join();
    assertThat(hedgedAt()).hasSize(1);
    assertThat(put).isNotDone();
  }
}

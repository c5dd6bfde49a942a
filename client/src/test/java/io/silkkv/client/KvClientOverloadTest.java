package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client's clock moves only when a test moves it. */
class KvClientOverloadTest {
  private static final int CALLS = RetryBudget.MIN_BURST;
  private static final StreamReply.Builder SHED =
      FakeCluster.error(KvErrors.refused(Reason.OVERLOADED, "busy"));

  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger writes = new AtomicInteger();
  private final FakeCluster cluster = new FakeCluster(3);
  private final KvClient client =
      cluster.client(cluster.withUsualTimeouts().maxInFlightCalls(CALLS), now::get);

  @BeforeEach
  void start() {
    client.put("a", "0");
    pass(1);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private void pass(long millis) {
    now.addAndGet(Duration.ofMillis(millis).toNanos());
  }

  private void shedWrites(int count) {
    cluster.script(
        (node, call) -> call.hasWrite() && writes.incrementAndGet() <= count ? SHED.clone() : null);
  }

  private List<CompletableFuture<?>> puts(int count) {
    return IntStream.range(0, count)
        .<CompletableFuture<?>>mapToObj(i -> client.async().put("k" + i, "1"))
        .toList();
  }

  private void awaitWrites(int count) {
    await().pollInterval(Duration.ofMillis(5)).until(() -> writes.get() >= count);
  }

  private static void assertFails(CompletableFuture<?> call, boolean maybeApplied) {
    assertThatThrownBy(call::join)
        .cause()
        .isInstanceOfSatisfying(
            KvException.DeadlineExceeded.class,
            failure -> assertThat(failure.maybeApplied()).isEqualTo(maybeApplied));
  }

  @Test
  void retriesStayWithinTheirBudget() {
    shedWrites(Integer.MAX_VALUE);
    List<CompletableFuture<?>> puts = puts(CALLS);
    awaitWrites(2 * CALLS);
    now.addAndGet(10 * RetryBudget.NANOS_PER_TOKEN);
    awaitWrites(2 * CALLS + 10);
    client.close();

    assertThat(writes).hasValue(2 * CALLS + 10);
    assertThat(puts).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void aBurstThatIsRefusedOnceFailsNoCallHoweverOftenItComes() {
    for (int burst = 0; burst < 5; burst++) {
      writes.set(0);
      shedWrites(CALLS);

      puts(CALLS).forEach(CompletableFuture::join);
    }

    assertThat(cluster.applied()).isEqualTo(1 + 5 * CALLS);
  }

  @Test
  void aCallThatAFollowerShedsGoesToTheLeaderWithoutTheFollowersWait() {
    FakeNode former = cluster.leaderOf("a");
    StreamReply.Builder shed = SHED.clone().setLeaderNodeId("n3");
    shed.getErrorBuilder().setRetryAfterMillis(5_000);
    cluster.script((node, call) -> node.equals(former) ? shed.clone() : null);
    cluster.lead("a", "n3");

    client.put("a", "1");

    assertThat(former.calls()).isEqualTo(2);
    assertThat(cluster.node("n3").calls()).isOne();
  }

  @Test
  void writesOverTheLimitWaitInTheClientAndHoldUpNoRead() {
    shedWrites(1);
    client.put("a", "1");
    writes.set(0);
    cluster.script((node, call) ->
        call.hasWrite() && writes.incrementAndGet() > 0 ? FakeCluster.NO_REPLY : null);
    List<CompletableFuture<?>> puts = puts(CALLS - 1);
    awaitWrites(CallWindow.MIN_CALLS);

    assertThat(client.get("a")).isPresent();
    assertThat(writes.get()).isLessThan(2 * CallWindow.MIN_CALLS);
    assertThat(puts).noneMatch(CompletableFuture::isDone);
    pass(5_000);
    assertFails(puts.get(0), true);
    assertFails(puts.get(CALLS - 2), false);
  }

  @Test
  void aShedRetryDoesNotHideThatAnEarlierAttemptMayBeApplied() {
    cluster.script((node, call) ->
        writes.incrementAndGet() == 1
            ? FakeCluster.error(KvErrors.detail(Reason.DEADLINE_EXCEEDED, Applied.MAYBE, "late"))
            : SHED.clone());
    CompletableFuture<?> put = client.async().put("k", "1");
    awaitWrites(3);

    pass(5_000);

    assertFails(put, true);
  }
}

package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The outcome of a write that has two copies under way. No node answers unless a test does, and the
 * client's clock moves only when a test moves it.
 */
class ScoutsTest {
  private static final ErrorDetail REFUSAL = KvErrors.refused(Reason.DISK_FULL, "scripted");

  private final AtomicLong now = new AtomicLong();
  private final FakeCluster cluster = new FakeCluster(3);
  private final KvClient client = cluster.client(now::get);
  private final List<Copy> copies = new CopyOnWriteArrayList<>();
  private CompletableFuture<?> put;
  private Copy first;
  private Copy scout;

  private record Copy(FakeNode node, StreamCall call) {
    void answer(StreamReply.Builder reply) {
      node.answerLate(reply.setCallId(call.getCallId()).build());
    }
  }

  @BeforeEach
  void sendBothCopies() {
    cluster.forwarding(true);
    client.put("a", "0");
    cluster.script((node, call) ->
        call.hasWrite() && copies.add(new Copy(node, call)) ? FakeCluster.NO_REPLY : null);
    put = client.async().put("a", "1");
    await(() -> copies.size() == 1);
    pass(50);
    await(() -> copies.size() == 2);
    first = copies.get(0);
    scout = copies.get(1);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(5)).until(condition);
  }

  private void pass(long millis) {
    now.addAndGet(Duration.ofMillis(millis).toNanos());
  }

  /** Returns when the client has read the refusal: a later reply has come the same way. */
  private void refuseFirst() {
    first.answer(FakeCluster.error(REFUSAL));
    client.get("a");
  }

  private void assertFails(boolean maybeApplied) {
    assertThatThrownBy(put::join)
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.maybeApplied()).isEqualTo(maybeApplied));
  }

  @Test
  void theScoutsAnswerEndsTheWriteAndTheFirstCopyChangesNothingLater() {
    assertThat(scout.node()).isNotEqualTo(first.node());
    scout.answer(cluster.execute(scout.node(), scout.call()));
    put.join();
    first.answer(cluster.execute(first.node(), first.call()));
    assertThat(cluster.applied()).isEqualTo(2);
  }

  @Test
  void aRefusalDoesNotEndTheWriteWhileItsScoutMayBeApplied() {
    refuseFirst();
    assertThat(put).isNotDone();
    scout.answer(cluster.execute(scout.node(), scout.call()));
    put.join();
  }

  @Test
  void anUnansweredScoutLeavesTheOutcomeUnknown() {
    refuseFirst();
    pass(5_000);
    assertFails(true);
  }

  @Test
  void twoRefusalsAreCertain() {
    refuseFirst();
    scout.answer(FakeCluster.error(REFUSAL));
    assertFails(false);
  }

  @Test
  void aLostScoutLeavesTheOutcomeUnknown() {
    scout.answer(FakeCluster.error(KvErrors.detail(Reason.INTERNAL, Applied.MAYBE, "lost")));
    // The client must have read that first, or the scout would take the first copy's place.
    long calls = scout.node().calls();
    while (scout.node().calls() == calls) {
      client.reading(ReadMode.ANY_REPLICA).get("a");
    }
    first.answer(FakeCluster.error(REFUSAL));
    assertFails(true);
  }
}

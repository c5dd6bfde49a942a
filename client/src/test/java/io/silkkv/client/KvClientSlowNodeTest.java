package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.v1.StreamCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client's clock moves only when a test moves it, so a call to a silent node would hang. */
@Timeout(60)
class KvClientSlowNodeTest {
  private final AtomicLong now = new AtomicLong();
  private final FakeCluster cluster = new FakeCluster(3);
  private final KvClient client = cluster.client(now::get);
  private final FakeNode leader = cluster.leaderOf("a");

  @BeforeEach
  void start() {
    cluster.forwarding(true);
    client.put("a", "0");
    pass(1);
  }

  @AfterEach
  void stop() {
    leader.silent(false);
    client.close();
    cluster.close();
  }

  private void pass(long millis) {
    now.addAndGet(Duration.ofMillis(millis).toNanos());
  }

  private CompletableFuture<?> putAtLeader(KvClient through, String key) {
    long before = leader.calls();
    CompletableFuture<?> put = through.async().put(key, "1");
    await().pollInterval(Duration.ofMillis(5)).until(() -> leader.calls() > before);
    return put;
  }

  @Test
  void aSilentLeaderGetsNoCallUntilItHasAnsweredAProbe() {
    cluster.script((node, call) -> cluster.execute(node, call).setLeaderNodeId(leader.id()));
    leader.silent(true);
    CompletableFuture<?> first = putAtLeader(client, "a");
    pass(2000);
    first.join();

    long calls = leader.calls();
    for (int i = 0; i < 20; i++) {
      pass(1000);
      client.put("a", "2");
    }
    assertThat(leader.calls()).isEqualTo(calls);

    leader.silent(false);
    while (leader.calls() == calls) {
      client.put("a", "3");
    }
  }

  @Test
  void callsWithDeadlinesBelowTheAttemptTimeoutAlsoLeaveASilentLeader() {
    KvClient hasty = client.withDeadline(Duration.ofMillis(800));
    leader.silent(true);
    // The client waits for over four times the latency, which here is the deadline.
    for (int i = 0; i < 5; i++) {
      CompletableFuture<?> put = putAtLeader(hasty, "k" + i);
      pass(800);
      assertThatThrownBy(put::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);
    }

    long calls = leader.calls();
    assertThat(hasty.get("a")).isPresent();
    assertThat(leader.calls()).isEqualTo(calls);
  }

  @Test
  void aCallInFlightFollowsTheLeadBeforeItsTimeoutAndIsAppliedOnce() {
    cluster.script(
        (node, call) -> {
          var reply = cluster.execute(node, call);
          return node.equals(leader) ? FakeCluster.NO_REPLY : reply;
        });
    CompletableFuture<?> put = putAtLeader(client, "a");
    cluster.lead("a", "n3");
    pass(250);

    put.join();
    assertThat(cluster.node("n3").calls()).isOne();
    assertThat(cluster.applied()).isEqualTo(2);
  }

  @Test
  void aCallAtASlowFollowerReturnsToTheLeaderOnceThatAnswersAgain() {
    cluster.script((node, call) -> node.equals(leader) ? null : FakeCluster.NO_REPLY);
    leader.silent(true);
    CompletableFuture<?> put = putAtLeader(client, "a");
    pass(2000);
    await().pollInterval(Duration.ofMillis(5)).until(() -> cluster.calls() > leader.calls());
    leader.silent(false);
    pass(250);

    put.join();
    assertThat(cluster.applied()).isEqualTo(2);
  }

  @Test
  void aBusyLeaderKeepsItsConnectionAndItsCallsAndGetsUntilTheirDeadline() {
    List<StreamCall> writes = new CopyOnWriteArrayList<>();
    cluster.script(
        (node, call) -> call.hasWrite() && writes.add(call) ? FakeCluster.NO_REPLY : null);
    long opened = leader.opened();
    long calls = leader.calls();
    CompletableFuture<?> put = putAtLeader(client, "b");
    pass(1000);
    assertThat(client.get("a")).isPresent();
    pass(1000);
    await().pollInterval(Duration.ofMillis(5)).until(() -> writes.size() == 2);

    for (int second = 0; second < 3; second++) {
      assertThat(client.get("a")).isPresent();
      pass(1000);
    }

    assertThatThrownBy(put::join).hasMessageContaining("after 2 attempts");
    assertThat(writes.get(1).getWrite().getHeader().getTimeoutMillis()).isEqualTo(3000);
    assertThat(leader.calls() - calls).isEqualTo(cluster.calls() - calls).isEqualTo(6);
    assertThat(leader.opened()).isEqualTo(opened);
  }
}

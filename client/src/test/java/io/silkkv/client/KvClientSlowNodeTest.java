package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.v1.StreamCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client's clock moves only when a test moves it, so a call to a silent node would hang. */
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

  private long lookUps() {
    return Stream.of("n1", "n2", "n3").mapToLong(id -> cluster.node(id).mapRequests()).sum();
  }

  private static void assertExpires(CompletableFuture<?> call) {
    assertThatThrownBy(call::join).hasCauseInstanceOf(KvException.DeadlineExceeded.class);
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

  @ParameterizedTest
  @ValueSource(ints = {50, 450, 800, 1100})
  void callsWithShortDeadlinesLeaveASilentLeaderAfterOneAttemptTimeout(int deadlineMillis) {
    KvClient hasty = client.withDeadline(Duration.ofMillis(deadlineMillis));
    silenceTheLeaderAndHoldScouts();
    for (int waited = 0; waited <= 2000; waited += deadlineMillis) {
      CompletableFuture<?> put = putAtLeader(hasty, "k" + waited);
      pass(deadlineMillis);
      assertExpires(put);
    }

    assertTheNextCallIsServedElsewhere();
  }

  @Test
  void callsThatAreCancelledEarlyLeaveASilentLeaderToo() {
    silenceTheLeaderAndHoldScouts();
    for (int waited = 0; waited <= 2000; waited += 100) {
      CompletableFuture<?> put = putAtLeader(client, "k" + waited);
      pass(100);
      put.cancel(false);
      await().pollInterval(Duration.ofMillis(5)).until(() -> client.callsInFlight() == 0);
    }

    assertTheNextCallIsServedElsewhere();
  }

  /** A scout that is served would leave the leader sooner. */
  private void silenceTheLeaderAndHoldScouts() {
    leader.silent(true);
    cluster.script((node, call) -> call.hasWrite() ? FakeCluster.NO_REPLY : null);
  }

  private void assertTheNextCallIsServedElsewhere() {
    long calls = leader.calls();
    CompletableFuture<?> get = client.async().get("a");
    await().pollInterval(Duration.ofMillis(5)).until(() -> get.isDone() || leader.calls() > calls);
    assertThat(leader.calls()).isEqualTo(calls);
    assertThat(get).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void aCallThatExpiresUnheardAsksAnotherNodeWhoLeads(String silentId) {
    FakeNode silent = cluster.node(silentId);
    cluster.lead("a", silentId);
    try (KvClient lone = cluster.client(now::get)) {
      lone.get("a");
      pass(1000);
      long lookUps = lookUps();
      long atSilent = silent.mapRequests();
      long calls = silent.calls();
      silent.silent(true);
      CompletableFuture<?> get = lone.withDeadline(Duration.ofMillis(50)).async().get("a");
      await().pollInterval(Duration.ofMillis(5)).until(() -> silent.calls() > calls);
      pass(50);
      assertExpires(get);

      await().pollInterval(Duration.ofMillis(5)).until(() -> lookUps() > lookUps);
      assertThat(silent.mapRequests()).isEqualTo(atSilent);
    }
  }

  @Test
  void callsThatExpireWhileOthersAreServedAskNobody() {
    assertThat(lookUpsInThreeSecondsOfExpiringPuts(() -> client.put("a", "1"))).isZero();
  }

  @Test
  void aLeaderThatIsTooSlowForAllPutsKeepsThemAndCostsFourLookUpsASecond() {
    long opened = leader.opened();

    assertThat(lookUpsInThreeSecondsOfExpiringPuts(() -> client.get("a"))).isLessThanOrEqualTo(12);

    assertThat(leader.calls()).isEqualTo(cluster.calls());
    assertThat(leader.opened()).isEqualTo(opened);
  }

  private long lookUpsInThreeSecondsOfExpiringPuts(Runnable served) {
    cluster.script((node, call) ->
        call.getWrite().getMutationsList().stream()
                .anyMatch(change -> change.getPut().getKey().toStringUtf8().startsWith("slow"))
            ? FakeCluster.NO_REPLY
            : null);
    KvClient hasty = client.withDeadline(Duration.ofMillis(100));
    long before = lookUps();
    for (int round = 0; round < 30; round++) {
      List<CompletableFuture<?>> puts = new ArrayList<>();
      for (int caller = 0; caller < 3; caller++) {
        puts.add(putAtLeader(hasty, "slow/" + round + "/" + caller));
      }
      for (int third = 0; third < 3; third++) {
        pass(30);
        served.run();
      }
      pass(10);
      puts.forEach(KvClientSlowNodeTest::assertExpires);
    }
    return lookUps() - before;
  }

  @Test
  void aCallInFlightFollowsTheLeadershipBeforeItsTimeoutAndIsAppliedOnce() {
    cluster.script((node, call) -> {
      var reply = cluster.execute(node, call);
      return node.equals(leader) ? FakeCluster.NO_REPLY : reply;
    });
    long before = leader.calls();
    CompletableFuture<?> put = client.async().put("a", "too large for a scout".repeat(4_000));
    await().pollInterval(Duration.ofMillis(5)).until(() -> leader.calls() > before);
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
    await()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          pass(10);
          return put.isDone();
        });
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

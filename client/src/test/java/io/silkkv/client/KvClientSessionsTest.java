package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.Applied;
import io.silkkv.v1.CloseSession;
import io.silkkv.v1.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a client that is closed tells the cluster. */
class KvClientSessionsTest {
  private final FakeCluster cluster = new FakeCluster(2, "h", "p");

  /** Its clock stands still, so no close runs out of time. */
  private final KvClient client = cluster.client(() -> 0);

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void sessionsAreClosedWhereItWroteAndInShardsSplitOffSince() {
    client.put("a", "1");
    client.get("i");
    client.put("z", "1");
    cluster.split("c");
    cluster.split("e");
    cluster.lead("z", "n2");
    client.close();

    assertThat(closes(4))
        .allMatch(CloseSession::getSettled)
        .extracting(close -> close.getKey().toStringUtf8())
        .containsExactlyInAnyOrder("", "c", "e", "p");
    ByteString first = cluster.sessions().get(0).getClientId();
    assertThat(cluster.closes()).filteredOn(close -> close.getClientId().equals(first)).hasSize(3);
  }

  @Test
  void aWriteKeepsItsNumberThroughAMergeAndTheOldSessionsEnd() {
    cluster.shareOneGroup();
    client.put("i", "1");
    AtomicBoolean merged = new AtomicBoolean();
    cluster.script((node, call) -> {
      if (merged.getAndSet(true)) {
        return null;
      }
      cluster.execute(node, call);
      cluster.merge("h");
      return FakeCluster.error(KvErrors.detail(Reason.INTERNAL, Applied.MAYBE, "lost"));
    });
    client.put("a", "1");

    assertThat(cluster.applied()).isEqualTo(2);
    assertThat(closes(2))
        .extracting(close -> close.getKey().toStringUtf8())
        .containsExactlyInAnyOrder("", "h");
  }

  @Test
  void anAttemptWithUnknownOutcomeUnsettlesTheCloseAlthoughItsRetrySucceeded() {
    putAfterOneFailure(Applied.MAYBE);
    client.close();
    assertThat(closes(1)).extracting(CloseSession::getSettled).containsExactly(false);
  }

  @Test
  void aRefusedAttemptLeavesTheCloseSettled() {
    putAfterOneFailure(Applied.NEVER);
    client.close();
    assertThat(closes(1)).extracting(CloseSession::getSettled).containsExactly(true);
  }

  @Test
  void aWriteInFlightFailsAndUnsettlesTheClose() throws Exception {
    CountDownLatch arrived = new CountDownLatch(1);
    cluster.script((node, call) -> {
      arrived.countDown();
      return FakeCluster.NO_REPLY;
    });
    CompletableFuture<?> write = client.async().put("a", "1");
    arrived.await();
    client.close();
    assertThatThrownBy(write::join).hasCauseInstanceOf(KvException.Closed.class);
    assertThat(closes(1)).extracting(CloseSession::getSettled).containsExactly(false);
  }

  @Test
  void aCloseFromACallbackReachesTheCluster() {
    client.async().put("a", "1").thenRun(client::close).join();
    assertThat(closes(1)).hasSize(1);
  }

  @Test
  void aNodeThatKnowsNoCloseIsAskedOnce() {
    AtomicInteger asked = new AtomicInteger();
    cluster.closeScript((node, call) -> {
      asked.incrementAndGet();
      return FakeCluster.error(Limits.DEFAULT.check(call.getWrite()));
    });
    client.put("a", "1");
    client.close();
    awaitDisconnected();
    assertThat(asked).hasValue(1);
  }

  @Test
  void aClientEndsAlthoughTheClusterIsSilent() {
    cluster.closeScript((node, call) -> FakeCluster.NO_REPLY);
    try (KvClient withClock = cluster.client().build()) {
      withClock.put("a", "1");
    }
    awaitDisconnected();
  }

  private void putAfterOneFailure(Applied applied) {
    AtomicBoolean failed = new AtomicBoolean();
    cluster.script((node, call) ->
        failed.getAndSet(true)
            ? null
            : FakeCluster.error(KvErrors.detail(Reason.NO_LEADER, applied, "no leader")));
    client.put("a", "1");
  }

  private List<CloseSession> closes(int count) {
    return Awaitility.await().forever().until(cluster::closes, all -> all.size() >= count);
  }

  private void awaitDisconnected() {
    Awaitility.await().forever().until(() -> cluster.leaderOf("a").streams() == 0);
  }
}

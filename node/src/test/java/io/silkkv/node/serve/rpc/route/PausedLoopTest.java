package io.silkkv.node.serve.rpc.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.silkkv.node.net.admission.OverloadDetector;
import io.silkkv.node.net.admission.Shed;
import io.silkkv.node.serve.rpc.Requests;
import io.silkkv.node.serve.rpc.TestCluster;
import io.silkkv.node.serve.rpc.TestStream;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node does with the sockets that have filled while its event loop stood still. */
class PausedLoopTest {
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private TestCluster cluster;
  private TestCluster.Node node;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(3, options -> options);
    node = cluster.node(1);
  }

  @AfterEach
  void stop() {
    resumed.complete(null);
    cluster.close();
  }

  private void pause() {
    CompletableFuture<Void> paused = new CompletableFuture<>();
    node.threads
        .loops()
        .execute(() -> {
          paused.complete(null);
          resumed.join();
        });
    paused.join();
  }

  private static StreamCall put(long id, int timeoutMillis) {
    return StreamCall.newBuilder()
        .setCallId(id)
        .setWrite(
            Requests.write("k", "v".repeat(100)).toBuilder()
                .setHeader(RequestHeader.newBuilder().setTimeoutMillis(timeoutMillis)))
        .build();
  }

  /**
   * Reports long waits for periods far in the future, so that the node's own ticks change nothing.
   */
  private void overload() {
    OverloadDetector overload = node.services.overload();
    for (int day = 1; !overload.isOverloaded(); day++) {
      for (int call = 0; call < 100; call++) {
        overload.waited(Long.MAX_VALUE);
      }
      overload.tick(System.nanoTime() + Duration.ofDays(day).toNanos());
    }
  }

  @Test
  void aPauseAloneShedsNothing() throws Exception {
    TestStream stream = node.stream();
    assertThat(stream.call(put(1, 60_000)).hasWrite()).isTrue();
    pause();
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500));
    stream.send(put(2, 300));
    resumed.complete(null);

    assertThat(stream.next(1).get(0).getError().getReason()).isNotEqualTo(Reason.OVERLOADED);
  }

  @Test
  void inAnOverloadLateCallsAreRefusedWithACertainOutcomeAndTheStreamGoesOn() throws Exception {
    overload();
    TestStream stream = node.stream();
    assertThat(stream.call(put(1, 60_000)).hasWrite()).isTrue();
    pause();
    for (int id = 2; id <= 11; id++) {
      stream.send(put(id, id == 6 ? 60_000 : 1));
    }
    // A longer pause gives the same answers.
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500));

    resumed.complete(null);

    List<StreamReply> replies = stream.next(10);
    assertThat(replies)
        .filteredOn(StreamReply::hasWrite)
        .map(StreamReply::getCallId)
        .containsExactly(6L);
    assertThat(replies)
        .filteredOn(StreamReply::hasError)
        .map(StreamReply::getError)
        .allMatch(error -> error.getReason() == Reason.OVERLOADED)
        .allMatch(error -> error.getApplied() == Applied.NEVER);
    assertThat(node.services.overload().shed(Shed.WAITING)).isEqualTo(9);
    stream.halfClose();
    stream.awaitEnd();
  }

  @Test
  void aFollowerThatShedsACallNamesItsLeader() throws Exception {
    overload();
    TestStream stream = node.stream();
    assertThat(stream.call(put(1, 60_000)).hasWrite()).isTrue();
    pause();
    stream.send(get(2, "z", 3, ReadMode.READ_LEADER, 1));
    stream.send(get(3, "z", 3, ReadMode.READ_ANY_REPLICA, 1));
    stream.send(get(4, "a", 2, ReadMode.READ_LEADER, 1));
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500));

    resumed.complete(null);

    assertThat(stream.next(3))
        .allMatch(reply -> reply.getError().getReason() == Reason.OVERLOADED)
        .map(reply -> reply.getCallId() + ":" + reply.getLeaderNodeId())
        .containsExactlyInAnyOrder("2:n3", "3:", "4:");
  }

  private static StreamCall get(long id, String key, long shard, ReadMode mode, int timeoutMillis) {
    RequestHeader.Builder header =
        RequestHeader.newBuilder().setShardId(shard).setRead(mode).setTimeoutMillis(timeoutMillis);
    return StreamCall.newBuilder()
        .setCallId(id)
        .setGet(Requests.get(key).toBuilder().setHeader(header))
        .build();
  }

  @Test
  void aNodeThatStandsStillGetsNoFurtherProbeUntilItHasAnsweredOne() {
    AtomicLong now = new AtomicLong();
    long minute = Duration.ofMinutes(1).toNanos();
    StreamCall.Builder question = StreamCall.newBuilder();
    question.getReadIndexBuilder().getHeaderBuilder().setShardId(2);
    // Probes need neither hints nor routes.
    try (PeerStream peer =
        new PeerStream("n1", () -> node.client, null, null, cluster.node(2).threads, now::get)) {
      Supplier<CompletableFuture<?>> probe =
          () -> {
            CompletableFuture<Object> answered = new CompletableFuture<>();
            peer.send(
                new PendingCall(question.build(), 0, minute) {
                  @Override
                  protected void deliver(StreamReply.Builder reply) {
                    answered.complete(reply);
                  }
                },
                null);
            return answered;
          };
      probe.get().join();
      pause();
      CompletableFuture<?> late = probe.get();
      assertThat(peer.takesProbe()).isTrue();
      now.set(minute / 2);
      await().forever().until(() -> !peer.takesProbe());

      resumed.complete(null);

      late.join();
      assertThat(peer.takesProbe()).isTrue();
    }
  }
}

package io.silkkv.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.silkkv.node.request.Overload.Shed;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
    cluster = new TestCluster(1, options -> options);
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
        .execute(
            () -> {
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

  @Test
  void staleCallsAreRefusedWithACertainOutcomeAndTheStreamGoesOn() throws Exception {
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
  void aSocketThatItsClientHasClosedGetsNoHandshake() throws Exception {
    assumeTrue(Epoll.isAvailable());
    pause();
    try (Socket closed = new Socket(InetAddress.getLoopbackAddress(), node.endpoint.port());
        Socket waiting = new Socket(InetAddress.getLoopbackAddress(), node.endpoint.port())) {
      closed.shutdownOutput();

      resumed.complete(null);

      assertThat(closed.getInputStream().read()).isEqualTo(-1);
      assertThat(waiting.getInputStream().read()).isNotEqualTo(-1);
    }
  }
}

package io.silkkv.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.admission.ClientLimits;
import io.silkkv.node.transport.Connections;
import io.silkkv.node.transport.GrpcEndpoint;
import io.silkkv.node.transport.GrpcThreads;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What reaches a service of the calls that came while its event loop stood still. */
@Timeout(120)
class LateReadTest {
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private final AtomicInteger streams = new AtomicInteger();
  private final AtomicInteger messages = new AtomicInteger();
  private final Connections connections =
      new Connections(ClientLimits.auto(1 << 28, 1 << 28, 4096));
  private final GrpcThreads threads = new GrpcThreads(1);
  private final GrpcThreads clientThreads = new GrpcThreads(1);
  private GrpcEndpoint endpoint;
  private ManagedChannel channel;
  private TestStream established;

  @BeforeEach
  void connectAndPause() throws IOException, InterruptedException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    endpoint = GrpcEndpoint.start(address, threads, List.of(new Echo()), connections, NodeTls.OFF);
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", endpoint.port())
            .eventLoopGroup(clientThreads.loops())
            .channelType(clientThreads.channelType())
            .usePlaintext()
            .build();
    established = open();
    established.call(Requests.getCall(1, "a"));
    CompletableFuture<Void> paused = new CompletableFuture<>();
    Runnable pause =
        () -> {
          paused.complete(null);
          resumed.join();
        };
    threads.loops().execute(pause);
    paused.join();
  }

  @AfterEach
  void stop() {
    resumed.complete(null);
    channel.shutdownNow();
    endpoint.close();
    threads.close();
    clientThreads.close();
  }

  private TestStream open() {
    return new TestStream(KvGrpc.newStub(channel));
  }

  private void awaitSent() {
    CompletableFuture.runAsync(() -> {}, clientThreads.loops()).join();
  }

  /** A longer pause gives the same answers. */
  private void resumeAfter(long millis) {
    awaitSent();
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(millis));
    resumed.complete(null);
  }

  @Test
  void aCancelledCallNeverBeginsAndTheOthersArriveWholeAndInOrder() throws Exception {
    TestStream before = open();
    before.send(Requests.getCall(1, "a"));
    before.halfClose();
    TestStream cancelled = open();
    cancelled.send(Requests.getCall(1, "a"));
    awaitSent();
    cancelled.cancel();
    awaitSent();
    TestStream after = open();
    // Several windows of flow control.
    for (int id = 1; id <= 300; id++) {
      after.send(Requests.writeCall(id, "a", "v".repeat(10_000)));
    }

    resumeAfter(500);

    assertThat(before.next()).hasSize(1);
    before.awaitEnd();
    assertThat(after.next(300)).map(StreamReply::getCallId).isSorted();
    assertThat(streams).hasValue(3);
    assertThat(messages).hasValue(302);
  }

  @Test
  void theCallsInASocketThatItsClientHasClosedAreNotRead() throws Exception {
    assumeTrue(Epoll.isAvailable());
    established.send(Requests.getCall(2, "a"));
    awaitSent();
    assertThat(channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES)).isTrue();

    resumeAfter(2_500);

    await().forever().until(() -> connections.open() == 0);
    assertThat(messages).hasValue(1);
  }

  private final class Echo extends KvGrpc.KvImplBase {
    @Override
    public StreamObserver<StreamRequest> stream(StreamObserver<StreamResponse> out) {
      streams.incrementAndGet();
      return new StreamObserver<>() {
        @Override
        public void onNext(StreamRequest message) {
          messages.incrementAndGet();
          var reply = StreamReply.newBuilder().setCallId(message.getCalls(0).getCallId());
          out.onNext(StreamResponse.newBuilder().addReplies(reply).build());
        }

        @Override
        public void onError(Throwable failure) {
          // The test has ended the stream.
        }

        @Override
        public void onCompleted() {
          out.onCompleted();
        }
      };
    }
  }
}

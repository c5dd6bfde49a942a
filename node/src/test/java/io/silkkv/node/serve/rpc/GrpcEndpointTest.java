package io.silkkv.node.serve.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.net.transport.ClientConnections;
import io.silkkv.node.net.transport.GrpcEndpoint;
import io.silkkv.node.net.transport.GrpcThreads;
import io.silkkv.node.platform.config.ClientLimits;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class GrpcEndpointTest {
  @Test
  void aBacklogOnOneConnectionDoesNotHoldUpTheTasksOfItsLoop() throws Exception {
    try (GrpcThreads threads = new GrpcThreads(1)) {
      SlowService service = new SlowService(threads.loops());
      try (GrpcEndpoint endpoint =
          GrpcEndpoint.start(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
              threads,
              List.of(service),
              new ClientConnections(ClientLimits.auto(1 << 28, 1 << 28, 4096)),
              NodeTls.OFF)) {
        ManagedChannel channel =
            NettyChannelBuilder.forAddress("127.0.0.1", endpoint.port()).usePlaintext().build();
        try {
          sendMessagesOfOneKib(channel, 1000);
          // One late read of 256 KiB, and the HTTP/2 frame that the read before it began.
          assertThat(service.mostInOneTurn.get()).isBetween(1, 256 + 16);
        } finally {
          channel.shutdownNow();
        }
      }
    }
  }

  @Test
  void allSocketsThatCameDuringALongTurnAreAcceptedInTheNext() throws Exception {
    InetAddress host = InetAddress.getLoopbackAddress();
    ClientConnections connections =
        new ClientConnections(ClientLimits.auto(1 << 28, 1 << 28, 4096));
    try (GrpcThreads threads = new GrpcThreads(1);
        GrpcEndpoint endpoint =
            GrpcEndpoint.start(
                new InetSocketAddress(host, 0), threads, List.of(), connections, NodeTls.OFF);
        Closer sockets = Closer.create()) {
      FutureTask<Integer> accepted = new FutureTask<>(connections::open);
      Callable<?> longTurn =
          () -> {
            for (int i = 0; i < 32; i++) {
              sockets.register(new Socket(host, endpoint.port()));
            }
            // Unlike a task, a timer waits until the loop has read its sockets.
            var _ = threads.loops().schedule(accepted, 1, TimeUnit.NANOSECONDS);
            return null;
          };

      threads.loops().submit(longTurn).get();

      assertThat(accepted.get()).isEqualTo(32);
    }
  }

  private static void sendMessagesOfOneKib(ManagedChannel channel, int count) {
    StreamRequest.Builder message = StreamRequest.newBuilder();
    message.addCallsBuilder().getGetBuilder().setKey(ByteString.copyFrom(new byte[1024]));
    var call = channel.newCall(KvGrpc.getStreamMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    for (int i = 0; i < count; i++) {
      call.sendMessage(message.build());
    }
    call.halfClose();
  }

  /** Counts the messages between two tasks of the loop, to which it is confined. */
  private static final class SlowService extends KvGrpc.KvImplBase
      implements StreamObserver<StreamRequest> {
    final CompletableFuture<Integer> mostInOneTurn = new CompletableFuture<>();
    private final Executor loop;
    private int inThisTurn;
    private int most;

    SlowService(Executor loop) {
      this.loop = loop;
    }

    @Override
    public StreamObserver<StreamRequest> stream(StreamObserver<StreamResponse> replies) {
      return this;
    }

    @Override
    public void onNext(StreamRequest message) {
      most = Math.max(most, ++inThisTurn);
      loop.execute(() -> inThisTurn = 0);
      LockSupport.parkNanos(500_000);
    }

    @Override
    public void onError(Throwable failure) {
      mostInOneTurn.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      mostInOneTurn.complete(most);
    }
  }
}

package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class StandbyConnectionTest {
  private final Semaphore calls = new Semaphore(0);

  @Test
  void itConnectsWithTheHeartbeatsAlsoAfterARestartAndDoesNotDelayTheClosing() throws Exception {
    Server peer = start(0);
    int port = peer.getPort();
    ManagedChannel entries = channel(port);
    ManagedChannel heartbeats = channel(port);
    try {
      StandbyConnection.keep(entries, heartbeats);
      assertThat(entries.getState(false)).isEqualTo(ConnectivityState.IDLE);

      awaitHeldCall(heartbeats);
      assertThat(entries.getState(false)).isEqualTo(ConnectivityState.READY);
      peer.shutdownNow().awaitTermination();
      peer = start(port);
      awaitHeldCall(heartbeats);

      assertThat(entries.shutdown().awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    } finally {
      entries.shutdownNow();
      heartbeats.shutdownNow();
      peer.shutdownNow();
    }
  }

  /** Plays the pulse. */
  private void awaitHeldCall(ManagedChannel heartbeats) {
    Awaitility.await()
        .until(() -> heartbeats.getState(true) == ConnectivityState.READY && calls.tryAcquire());
  }

  private Server start(int port) throws IOException {
    return NettyServerBuilder.forAddress(address(port))
        .addService(new LeaderCheckService("n2", _ -> false).definition())
        .intercept(
            new ServerInterceptor() {
              @Override
              public <Q, R> ServerCall.Listener<Q> interceptCall(
                  ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                calls.release();
                return next.startCall(call, headers);
              }
            })
        .build()
        .start();
  }

  private static ManagedChannel channel(int port) {
    return NettyChannelBuilder.forAddress(address(port)).usePlaintext().build();
  }

  private static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}

package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Test;

/** The peer accepts connections and never answers, so streams stay open. */
class AppendChannelsTest {
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Semaphore endedStreams = new Semaphore(0);
  private final Semaphore closedOwners = new Semaphore(0);

  @Test
  void streamsGetChannelsOfTheirOwnUpToTheLimitAndAllCloseWithTheFirst()
      throws IOException, InterruptedException {
    try (var peer = new ServerSocket(0, 16, InetAddress.getLoopbackAddress())) {
      ManagedChannel first = open(peer);
      var spread =
          new AppendChannels(
              first, () -> new AppendChannels.Owned(open(peer), closedOwners::release), 6);

      stream(spread).cancel("the term is over", null);
      endedStreams.acquire();
      stream(spread);
      assertThat(channels).as("a free channel is used again").hasSize(1);
      stream(spread);
      assertThat(channels).hasSize(2);
      stream(spread);
      stream(spread);
      assertThat(channels).hasSize(3);

      first.shutdownNow();
      closedOwners.acquire(2);
      endedStreams.acquire(4);
      assertThat(channels).allMatch(ManagedChannel::isShutdown);
    }
  }

  private ManagedChannel open(ServerSocket peer) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(peer.getLocalSocketAddress()).usePlaintext().build();
    channels.add(channel);
    return channel;
  }

  private ClientCall<?, ?> stream(AppendChannels spread) {
    var call =
        spread.interceptCall(
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
            CallOptions.DEFAULT,
            channels.get(0));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            endedStreams.release();
          }
        },
        new Metadata());
    return call;
  }
}

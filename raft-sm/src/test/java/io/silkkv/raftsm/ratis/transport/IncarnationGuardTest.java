package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.raftsm.member.IncarnationCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The peer n1 asks n2 for a vote. A peer without a check stands for an older release. */
class IncarnationGuardTest {
  private static final UUID FIRST = new UUID(1, 1);
  private static final UUID SECOND = new UUID(2, 2);

  private final AtomicInteger arrived = new AtomicInteger();

  private record Check(@Nullable UUID own, Map<String, UUID> seen) implements IncarnationCheck {
    Check(@Nullable UUID own) {
      this(own, Map.of());
    }

    @Override
    public boolean excludes(String peerId) {
      return seen.containsKey(peerId) && !seen.get(peerId).equals(own);
    }
  }

  @Test
  void peersOfOneIncarnationTalkWithoutHavingMet() throws IOException {
    assertThat(ask(new Check(FIRST), new Check(FIRST))).isEqualTo(1);
  }

  @Test
  void aRequestOfAnotherIncarnationDoesNotReachRaft() {
    assertUnheard(new Check(FIRST), new Check(SECOND));
    assertUnheard(new Check(FIRST), new Check(SECOND, Map.of("n1", SECOND)));
    assertUnheard(new Check(FIRST), new Check(null));
  }

  @Test
  void aPeerThatNamesNoIncarnationIdIsNotHeard() {
    assertUnheard(null, new Check(FIRST, Map.of("n1", FIRST)));
    assertUnheard(new Check(null), new Check(FIRST));
  }

  @Test
  void norDoItsAnswersCount() {
    assertThatThrownBy(() -> ask(new Check(FIRST, Map.of("n2", FIRST)), null))
        .isInstanceOf(StatusRuntimeException.class)
        .hasStackTraceContaining("too old a release");
  }

  @Test
  void nodesThatHaveYetToReadTheirIncarnationIdTalk() throws IOException {
    assertThat(ask(new Check(null), new Check(null))).isEqualTo(1);
  }

  @Test
  void aShunnedPeerIsSentNothing() {
    assertUnheard(new Check(FIRST, Map.of("n2", SECOND)), null);
  }

  @Test
  void anExcludedPeerIsNotHeardThoughItNamesTheRightIncarnation() {
    assertUnheard(new Check(FIRST), new Check(FIRST, Map.of("n1", SECOND)));
  }

  private void assertUnheard(@Nullable Check caller, @Nullable Check voter) {
    assertThatThrownBy(() -> ask(caller, voter))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("incarnation");
    assertThat(arrived).hasValue(0);
  }

  /** Returns how many requests have arrived, as the answer tells it. */
  private long ask(@Nullable Check caller, @Nullable Check voter) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    NettyServerBuilder port = NettyServerBuilder.forAddress(address).addService(new Voter());
    Server server =
        (voter == null ? port : port.intercept(new IncarnationGuard("n2", voter))).build().start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().get(0)).usePlaintext().build();
    try {
      var stub = RaftServerProtocolServiceGrpc.newBlockingStub(channel);
      var from = RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8("n1"));
      return (caller == null
              ? stub
              : stub.withInterceptors(new IncarnationGuard("n1", caller).callsTo("n2")))
          .requestVote(RequestVoteRequestProto.newBuilder().setServerRequest(from).build())
          .getTerm();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private final class Voter
      extends RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase {
    @Override
    public void requestVote(
        RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> out) {
      out.onNext(RequestVoteReplyProto.newBuilder().setTerm(arrived.incrementAndGet()).build());
      out.onCompleted();
    }
  }
}

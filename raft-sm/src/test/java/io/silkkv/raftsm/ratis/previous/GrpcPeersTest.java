package io.silkkv.raftsm.ratis.previous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.raftsm.member.IncarnationCheck;
import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Peer;
import io.silkkv.raftsm.ratis.net.Refusal;
import io.silkkv.raftsm.ratis.net.TestPeer;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.TestAuthority;
import io.silkkv.router.tls.TlsMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The node n1 and a peer that speaks Ratis' gRPC, with the library's own client and server. */
class GrpcPeersTest {
  private static final RequestVoteRequestProto BALLOT =
      RequestVoteRequestProto.newBuilder().setCandidateTerm(7).build();

  private final List<Runnable> stops = new ArrayList<>();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    stops.forEach(Runnable::run);
  }

  private NodeTls tls(TlsMode mode) {
    TestAuthority clients = TestAuthority.create(directory, "clients");
    return TestAuthority.create(directory, "nodes")
        .nodeTls(mode, "n1", clients, ClientAuth.OPTIONAL);
  }

  private TestPeer node(NodeTls tls) {
    TestPeer node = new TestPeer("n1", IncarnationCheck.NONE, tls);
    stops.add(node::close);
    return node;
  }

  private static AppendEntriesRequestProto append(long callId) {
    var request = AppendEntriesRequestProto.newBuilder();
    request.getServerRequestBuilder().setCallId(callId);
    return request.build();
  }

  private static AppendEntriesReplyProto replyTo(AppendEntriesRequestProto request) {
    var reply = AppendEntriesReplyProto.newBuilder();
    reply.getServerReplyBuilder().setCallId(request.getServerRequest().getCallId());
    return reply.build();
  }

  @ParameterizedTest
  @EnumSource(names = {"OFF", "REQUIRE"})
  void itsVotesAndAppendsAreAnsweredAndARefusalEndsTheStream(TlsMode mode) throws Exception {
    NodeTls tls = tls(mode);
    TestPeer node = node(tls).answering(GrpcPeersTest::answer).listen(0);
    ManagedChannel channel = channel(node.port(), tls);

    assertThat(RaftServerProtocolServiceGrpc.newBlockingStub(channel).requestVote(BALLOT).getTerm())
        .isEqualTo(7);
    var stream = RaftServerProtocolServiceGrpc.newBlockingV2Stub(channel).appendEntries();
    for (long id = 1; id <= 20; id++) {
      stream.write(append(id));
      assertThat(stream.read()).isEqualTo(replyTo(append(id)));
    }
    stream.write(append(0));
    assertThatThrownBy(stream::read).hasMessage("UNAVAILABLE: this is peer n1, not n0");
  }

  private static CompletableFuture<Payload> answer(Method method, ByteBuffer body)
      throws IOException {
    MessageLite reply;
    if (method == Method.VOTE) {
      reply =
          RequestVoteReplyProto.newBuilder()
              .setTerm(RequestVoteRequestProto.parseFrom(body).getCandidateTerm())
              .build();
    } else {
      var request = AppendEntriesRequestProto.parseFrom(body);
      if (request.getServerRequest().getCallId() == 0) {
        throw Refusal.wrongPeer("n1", "n0");
      }
      reply = replyTo(request);
    }
    return CompletableFuture.completedFuture(new Payload.Proto(reply));
  }

  @Test
  void strangersCannotUseTheLibrarysAdministration() throws IOException {
    var admin =
        AdminProtocolServiceGrpc.newBlockingStub(
            channel(node(NodeTls.OFF).listen(0).port(), NodeTls.OFF));

    assertThatThrownBy(() -> admin.groupList(GroupListRequestProto.getDefaultInstance()))
        .hasMessageStartingWith("UNIMPLEMENTED");
  }

  private ManagedChannel channel(int port, NodeTls tls) throws IOException {
    var builder = NettyChannelBuilder.forAddress("127.0.0.1", port);
    if (tls.mode() == TlsMode.OFF) {
      builder.usePlaintext();
    } else {
      builder.sslContext(
          GrpcSslContexts.forClient()
              .keyManager(tls.keyManager())
              .trustManager(tls.outboundTrust())
              .build());
    }
    ManagedChannel channel = builder.build();
    stops.add(channel::shutdownNow);
    return channel;
  }

  @ParameterizedTest
  @EnumSource(names = {"OFF", "REQUIRE"})
  void itIsCalledInItsProtocolUntilItIsUpgraded(TlsMode mode) throws Exception {
    NodeTls tls = tls(mode);
    Server old = serve(tls);
    TestPeer node = node(tls);
    int port = old.getPort();
    Peer peer = node.peer("n2", port);
    Connection connection = peer.control();

    var first = connection.call(Method.APPEND, new Payload.Proto(append(1)));
    var second = connection.call(Method.APPEND, new Payload.Proto(append(2)));
    assertThat(AppendEntriesReplyProto.parseFrom(first.join())).isEqualTo(replyTo(append(1)));
    assertThat(AppendEntriesReplyProto.parseFrom(second.join())).isEqualTo(replyTo(append(2)));
    assertThatThrownBy(
            () -> connection.call(Method.VOTE, new Payload.Proto(BALLOT), TestPeer.PATIENCE))
        .hasMessage("not now");
    assertThatThrownBy(
            () -> connection.call(Method.BEAT, new Payload.Bytes(new byte[0]), TestPeer.PATIENCE))
        .isInstanceOfSatisfying(
            Refusal.class, no -> assertThat(no.kind()).isEqualTo(Refusal.Kind.UNKNOWN_METHOD));
    assertThat(connection.isEstablished()).isTrue();

    old.shutdownNow().awaitTermination();
    await().until(connection::hasEnded);
    stops.add(new TestPeer("n2", IncarnationCheck.NONE, tls).listen(port)::close);
    node.allowRedial();
    assertThat(TestPeer.ask(peer.control(), "in frames")).isEqualTo("in frames");
  }

  private Server serve(NodeTls tls) throws IOException {
    var builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    if (tls.mode() != TlsMode.OFF) {
      builder.sslContext(
          GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keyManager())).build());
    }
    Server server = builder.addService(new OldPeer()).build().start();
    stops.add(server::shutdownNow);
    return server;
  }

  /** Refuses votes, and answers each second append before the first. */
  private static final class OldPeer extends RaftServerProtocolServiceImplBase {
    @Override
    public void requestVote(
        RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
      reply.onError(Status.UNAVAILABLE.withDescription("not now").asRuntimeException());
    }

    @Override
    public StreamObserver<AppendEntriesRequestProto> appendEntries(
        StreamObserver<AppendEntriesReplyProto> replies) {
      List<AppendEntriesReplyProto> held = new ArrayList<>();
      return new StreamObserver<>() {
        @Override
        public void onNext(AppendEntriesRequestProto request) {
          held.addFirst(replyTo(request));
          if (held.size() == 2) {
            held.forEach(replies::onNext);
          }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}

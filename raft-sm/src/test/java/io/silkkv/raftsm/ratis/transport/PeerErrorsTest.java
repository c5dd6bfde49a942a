package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.silkkv.raftsm.member.IncarnationCheck;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.AbstractStub;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.PeerProxyMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PeerErrorsTest {
  /** A harmless exception that is neither of Ratis nor of the JDK. */
  public static final class ForeignError extends IOException {
    /** How often one was constructed or deserialized. */
    static final AtomicInteger MADE = new AtomicInteger();

    public ForeignError(String message) {
      super(message);
      MADE.incrementAndGet();
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      in.defaultReadObject();
      MADE.incrementAndGet();
    }
  }

  private static final class FailingPeer extends RaftServerProtocolServiceImplBase {
    @Override
    public void requestVote(
        RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
      var error = new ForeignError("of the peer");
      // That of a test would not fit into the trailers.
      error.setStackTrace(new StackTraceElement[0]);
      reply.onError(GrpcUtil.wrapException(error));
    }
  }

  static List<Exception> errors() {
    var suppressing = new IllegalStateException("first", new CompletionException(new Error("x")));
    suppressing.addSuppressed(new AlreadyClosedException("second"));
    return List.of(
        new ServerNotReadyException("starting"),
        new GroupMismatchException("no such group"),
        new StateMachineException("failed", false),
        new RaftLogIOException("cannot append", new NoSuchFileException("log_1-2")),
        suppressing);
  }

  private static Throwable received(StatusRuntimeException sent) {
    ForeignError.MADE.set(0);
    PeerErrors.filter(sent.getTrailers());
    return GrpcUtil.unwrapThrowable(sent);
  }

  @ParameterizedTest
  @MethodSource("errors")
  void errorsOfRatisAndTheJdkArriveWhole(Exception error) {
    Throwable received = received(GrpcUtil.wrapException(error));

    assertThat(received).hasSameClassAs(error).hasMessage(error.getMessage());
    assertThat(received.getStackTrace()).isEqualTo(error.getStackTrace());
    assertThat(received.getSuppressed()).hasSameSizeAs(error.getSuppressed());
    assertThat(String.valueOf(received.getCause())).isEqualTo(String.valueOf(error.getCause()));
  }

  @Test
  void anErrorWithAForeignCauseKeepsItsTypeAndMessage() {
    var sent =
        GrpcUtil.wrapException(new AlreadyClosedException("closed", new ForeignError("why")));

    assertThat(received(sent)).isInstanceOf(AlreadyClosedException.class).hasMessage("closed");
    assertThat(ForeignError.MADE).hasValue(0);
  }

  @Test
  void aForeignErrorIsNeitherDeserializedNorMadeByItsName() {
    var sent = GrpcUtil.wrapException(new ForeignError("why"), 7, true);

    assertThat(received(sent)).hasMessageContaining("why");
    assertThat(ForeignError.MADE).hasValue(0);
    assertThat(GrpcUtil.getCallId(sent)).isEqualTo(7);
  }

  @Test
  void everyStubOfAServerIsFiltered(@TempDir Path directory) throws IOException {
    var properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Server peer =
        NettyServerBuilder.forAddress(loopback).addService(new FailingPeer()).build().start();
    // It is never started, and so listens nowhere.
    try (RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf("n1"))
            .setProperties(properties)
            .setStateMachine(new BaseStateMachine())
            .build()) {
      var grpc = (GrpcServicesImpl) server.getServerRpc();
      var connections = new PeerConnections(grpc, Runnable::run, () -> 0);
      connections.install(
          MetadataUtils.newAttachHeadersInterceptor(new Metadata()),
          new IncarnationGuard("n1", IncarnationCheck.NONE));
      RaftPeer n2 =
          RaftPeer.newBuilder().setId("n2").setAddress("127.0.0.1:" + peer.getPort()).build();
      connections.setAddresses(List.of(n2));
      PeerProxyMap<?> proxies = grpc.getProxies();

      for (RatisMember stub :
          List.of(RatisMember.ASYNC_STUB, RatisMember.HEARTBEAT_STUB, RatisMember.BLOCKING_STUB)) {
        Channel channel = ((AbstractStub<?>) stub.get(proxies.getProxy(n2.getId()))).getChannel();
        Throwable failure =
            catchThrowable(() ->
                RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .requestVote(RequestVoteRequestProto.getDefaultInstance()));
        assertThat(GrpcUtil.unwrapThrowable(failure))
            .as(stub.toString())
            .isNotInstanceOf(ForeignError.class)
            .hasMessageContaining("of the peer");
      }
    } finally {
      peer.shutdownNow();
    }
  }

  @Test
  void aDamagedObjectIsDropped() {
    var sent = GrpcUtil.wrapException(new ServerNotReadyException("starting"));
    sent.getTrailers().put(GrpcUtil.EXCEPTION_OBJECT_KEY, new byte[] {1, 2, 3});

    assertThat(received(sent)).isInstanceOf(ServerNotReadyException.class);
    assertThat(sent.getSuppressed()).as("failures of Ratis to read it").isEmpty();
  }
}

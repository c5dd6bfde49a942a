package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Pem;
import io.silkkv.router.tls.TestAuthority;
import io.silkkv.router.tls.TestAuthority.Issued;
import io.silkkv.router.tls.TlsMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftTlsTest {
  private final List<String> refusals = new CopyOnWriteArrayList<>();
  private final List<Server> servers = new ArrayList<>();
  @TempDir private Path dir;
  private TestAuthority nodes;
  private TestAuthority clients;

  @BeforeEach
  void createAuthorities() {
    nodes = TestAuthority.create(dir, "nodes");
    clients = TestAuthority.create(dir, "clients");
  }

  @AfterEach
  void stop() {
    servers.forEach(Server::shutdownNow);
  }

  private NodeTls node(TlsMode mode) {
    NodeTls tls = nodes.nodeTls(mode, "n1", clients, ClientAuth.OPTIONAL);
    tls.onRefusal(refusal -> refusals.add(refusal.port() + " " + refusal.reason()));
    return tls;
  }

  private int listen(NodeTls tls) throws IOException {
    var builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    Server server = new ConnectionLimit(32, RaftTls.inbound(tls)).guard(builder).build().start();
    servers.add(server);
    return server.getPort();
  }

  /** The server has no services, and tells that only to those it admits. */
  private static boolean admits(int port, SslContext caller) {
    var builder = NettyChannelBuilder.forAddress("127.0.0.1", port);
    ManagedChannel channel =
        (caller == null ? builder.usePlaintext() : builder.sslContext(caller)).build();
    boolean admitted = admits(channel);
    channel.shutdownNow();
    return admitted;
  }

  private static boolean admits(ManagedChannel channel) {
    var stub = RaftServerProtocolServiceGrpc.newBlockingStub(channel);
    Throwable failure =
        catchThrowable(() -> stub.requestVote(RequestVoteRequestProto.getDefaultInstance()));
    return Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED;
  }

  private SslContext presenting(Issued own) throws SSLException {
    SslContextBuilder builder = GrpcSslContexts.forClient().trustManager(nodes.file().toFile());
    return (own == null
            ? builder
            : builder.keyManager(Pem.privateKey(own.key()), Pem.certificates(own.cert())))
        .build();
  }

  private void assertRefused(int port, SslContext caller, String reason) {
    assertThat(admits(port, caller)).isFalse();
    await()
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(refusals).anyMatch(told -> told.contains(reason)));
  }

  @Test
  void neighbouringModesReachEachOther() throws IOException {
    List<NodeTls> steps = Stream.of(TlsMode.values()).map(this::node).toList();
    for (int i = 1; i < steps.size(); i++) {
      assertThat(admits(listen(steps.get(i)), RaftTls.outbound(steps.get(i - 1)))).isTrue();
      assertThat(admits(listen(steps.get(i - 1)), RaftTls.outbound(steps.get(i)))).isTrue();
    }
  }

  @Test
  void onlyNodesPass() throws IOException {
    int port = listen(node(TlsMode.REQUIRE));
    assertThat(admits(port, presenting(nodes.issue("n2")))).isTrue();
    assertRefused(port, null, "requires TLS");
    assertRefused(port, presenting(null), "no certificate");
    assertRefused(port, presenting(clients.issue("n2")), "RAFT certificate 'CN=n2' is a client's");
    assertRefused(port, presenting(nodes.issueExpired("n2")), "expired at");
    assertRefused(port, presenting(TestAuthority.create(dir, "other").issue("n2")), "unknown CA");
  }

  @Test
  void aNodeChecksWhomItConnectsTo() throws IOException {
    NodeTls stranger =
        TestAuthority.create(dir, "other")
            .nodeTls(TlsMode.REQUIRE, "x", clients, ClientAuth.OPTIONAL);
    assertRefused(
        listen(stranger),
        RaftTls.outbound(node(TlsMode.REQUIRE)),
        "OUTBOUND certificate 'CN=x' is from an unknown CA");
  }

  @Test
  void aCaThatWasDroppedKeepsNeitherItsConnectionNorItsSession() throws IOException {
    TestAuthority old = TestAuthority.create(dir, "old");
    String kept = Files.readString(nodes.file());
    Files.writeString(nodes.file(), kept + Files.readString(old.file()));
    NodeTls tls = node(TlsMode.REQUIRE);
    int port = listen(tls);
    SslContext caller = presenting(old.issue("n2"));
    ManagedChannel open =
        NettyChannelBuilder.forAddress("127.0.0.1", port).sslContext(caller).build();
    try {
      assertThat(admits(open)).isTrue();
      Files.writeString(nodes.file(), kept);
      tls.reload();
      await().until(() -> !admits(open));
    } finally {
      open.shutdownNow();
    }
    refusals.clear();
    assertRefused(port, caller, "unknown CA");
  }
}

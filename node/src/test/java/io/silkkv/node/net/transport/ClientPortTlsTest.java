package io.silkkv.node.net.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.silkkv.node.platform.config.ClientLimits;
import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Peer;
import io.silkkv.router.tls.TestAuthority;
import io.silkkv.router.tls.TestAuthority.Issued;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientPortTlsTest {
  private final GrpcThreads threads = GrpcThreads.forThisMachine();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private GrpcEndpoint endpoint;
  private volatile Peer seen;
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
    channels.forEach(ManagedChannel::shutdownNow);
    endpoint.close();
    threads.close();
  }

  private NodeTls listen(TlsMode mode, Issued own, ClientAuth auth) throws IOException {
    NodeTls tls = nodes.nodeTls(mode, own, clients, auth);
    endpoint =
        GrpcEndpoint.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            threads,
            List.of(new HealthStatusManager().getHealthService()),
            new ClientConnections(ClientLimits.auto(1 << 28, 1 << 28, 4096)),
            tls,
            this::note);
    return tls;
  }

  private <Q, R> ServerCall.Listener<Q> note(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    seen = Peer.of(call.getAttributes());
    return next.startCall(call, headers);
  }

  private ManagedChannel connect(ChannelCredentials credentials, String host) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", endpoint.port(), credentials)
            .overrideAuthority(host)
            .build();
    channels.add(channel);
    return channel;
  }

  private ManagedChannel plaintext() {
    return connect(InsecureChannelCredentials.create(), "localhost");
  }

  private ManagedChannel presenting(Issued own) {
    return connect(nodes.clientTls(own).credentials(), "localhost");
  }

  private Peer call(ManagedChannel channel) {
    var _ = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    return seen;
  }

  private void assertRefused(ManagedChannel channel, String reason) {
    seen = null;
    ErrorDetail error = KvErrors.fromStatus(catchThrowable(() -> call(channel)));
    assertThat(error.getMessage()).contains(reason);
    assertThat(error.getReason()).isEqualTo(Reason.UNAUTHENTICATED);
    assertThat(seen).isNull();
  }

  @Test
  void eachCallKnowsItsPeer() throws IOException {
    NodeTls tls =
        listen(
            TlsMode.PREFER,
            nodes.intermediate("middle").issue("n1", "RSA", 2048),
            ClientAuth.OPTIONAL);
    assertThat(call(connect(tls.credentials(), "127.0.0.1"))).isEqualTo(new Peer.Node("n1"));
    assertThat(call(presenting(clients.issue("n1", "EC", 384))))
        .matches(TestAuthority.isClient("n1"));
    assertThat(call(presenting(null))).isEqualTo(new Peer.Anonymous());
    assertThat(call(plaintext())).isEqualTo(new Peer.Plaintext());
    assertRefused(presenting(clients.issueExpired("ada")), "expired");
    assertThat(tls.plaintextConnections()).isOne();
    channels.forEach(ManagedChannel::shutdownNow);
    await().until(() -> tls.plaintextConnections() == 0);
  }

  @Test
  void eachRefusalHasItsReason() throws IOException {
    NodeTls tls = listen(TlsMode.REQUIRE, nodes.issue("n1"), ClientAuth.REQUIRED);
    assertRefused(plaintext(), "requires TLS");
    assertRefused(presenting(null), "no client certificate");
    assertRefused(presenting(clients.issueExpired("ada")), "'CN=ada' expired at 2001-01-01");
    assertRefused(
        presenting(TestAuthority.create(dir, "other").issue("ada")),
        "'CN=other' is not in tls.client-ca");
    for (var credentials : List.of(tls.credentials(), nodes.clientTls(null).credentials())) {
      Throwable misnamed = catchThrowable(() -> call(connect(credentials, "other.test")));
      assertThat(ClientTls.refusal(misnamed)).contains("other.test");
    }
  }

  @Test
  void newConnectionsUseNewFiles() throws IOException {
    Issued own = nodes.issue("n1");
    Issued user = clients.issue("before");
    NodeTls tls = listen(TlsMode.REQUIRE, own, ClientAuth.REQUIRED);
    ManagedChannel channel = presenting(user);
    call(channel);

    TestAuthority nextNodes = TestAuthority.create(dir, "nodes");
    TestAuthority nextClients = TestAuthority.create(dir, "clients");
    Files.write(nodes.file(), Files.readAllBytes(nextNodes.file()));
    Files.write(clients.file(), Files.readAllBytes(nextClients.file()));
    nextNodes.issue("n1").replace(own);
    nextClients.issue("after").replace(user);
    assertThat(tls.reload()).isTrue();

    await().ignoreExceptions().until(() -> call(channel), TestAuthority.isClient("after"));
    assertRefused(presenting(clients.issue("late")), "unknown CA");
  }

  @Test
  void aStreamOutlastsARenewalButNotItsOwnCa() throws IOException {
    String kept = Files.readString(nodes.file());
    TestAuthority old = TestAuthority.create(dir, "old");
    Files.writeString(nodes.file(), kept + Files.readString(old.file()));
    Issued own = nodes.issue("n1");
    NodeTls tls = listen(TlsMode.REQUIRE, own, ClientAuth.REQUIRED);
    Issued user = clients.issue("before");
    ManagedChannel innocent = presenting(user);
    call(innocent);
    clients.issue("after").replace(user);
    ManagedChannel leaked = presenting(old.issue("n2"));
    var stream = HealthGrpc.newBlockingStub(leaked).watch(HealthCheckRequest.getDefaultInstance());
    stream.next();

    nodes.issue("n1").replace(own);
    String next = Files.readString(TestAuthority.create(dir, "next").file());
    Files.writeString(nodes.file(), Files.readString(nodes.file()) + next);
    assertThat(tls.reload()).isTrue();
    assertThat(call(leaked)).isEqualTo(new Peer.Node("n2"));

    Files.writeString(nodes.file(), kept + next);
    assertThat(tls.reload()).isTrue();

    await().until(() -> catchThrowable(stream::hasNext) != null);
    assertRefused(leaked, "unknown CA");
    assertThat(call(innocent)).matches(TestAuthority.isClient("before"));
  }
}

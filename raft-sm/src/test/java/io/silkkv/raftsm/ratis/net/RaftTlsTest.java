package io.silkkv.raftsm.ratis.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.silkkv.raftsm.member.IncarnationCheck;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Pem;
import io.silkkv.router.tls.TestAuthority;
import io.silkkv.router.tls.TestAuthority.Issued;
import io.silkkv.router.tls.TlsMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftTlsTest {
  private final List<String> refusals = new CopyOnWriteArrayList<>();
  private final List<TestPeer> peers = new ArrayList<>();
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
    peers.forEach(TestPeer::close);
  }

  private NodeTls node(TlsMode mode) {
    NodeTls tls = nodes.nodeTls(mode, "n1", clients, ClientAuth.OPTIONAL);
    tls.onRefusal(refusal -> refusals.add(refusal.port() + " " + refusal.reason()));
    return tls;
  }

  private TestPeer peer(String id, NodeTls tls) {
    TestPeer peer = new TestPeer(id, IncarnationCheck.NONE, tls);
    peers.add(peer);
    return peer;
  }

  private int listen(NodeTls tls) throws IOException {
    return peer("n1", tls).listen(0).port();
  }

  private boolean admits(int port, NodeTls caller) {
    return catchThrowable(() -> TestPeer.ask(peer("n2", caller).peer("n1", port).control(), ""))
        == null;
  }

  /** A caller with any certificate, which a node would not even load. Null stands for none. */
  private SSLContext presenting(Issued own) throws SSLException {
    var builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(nodes.file().toFile());
    if (own != null) {
      builder.keyManager(Pem.privateKey(own.key()), Pem.certificates(own.cert()));
    }
    return ((JdkSslContext) builder.build()).context();
  }

  private static Socket connect(int port, SSLContext caller) throws IOException {
    return caller.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
  }

  /** The port greets only those that it admits. */
  private static boolean isGreeted(Socket socket) {
    try {
      String greeting = "53494c4b" + "0000000c" + "00".repeat(17);
      socket.getOutputStream().write(HexFormat.of().parseHex(greeting));
      return socket.getInputStream().read() == 'S';
    } catch (IOException refused) {
      return false;
    }
  }

  private void assertRefused(int port, SSLContext caller, String reason) throws IOException {
    try (Socket socket = connect(port, caller)) {
      assertThat(isGreeted(socket)).isFalse();
    }
    assertTold(reason);
  }

  private void assertTold(String reason) {
    await()
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertThat(refusals).anyMatch(told -> told.contains(reason)));
  }

  @Test
  void neighbouringModesReachEachOther() throws IOException {
    List<NodeTls> steps = Stream.of(TlsMode.values()).map(this::node).toList();
    for (int i = 1; i < steps.size(); i++) {
      assertThat(admits(listen(steps.get(i)), steps.get(i - 1))).isTrue();
      assertThat(admits(listen(steps.get(i - 1)), steps.get(i))).isTrue();
    }
  }

  @Test
  void onlyNodesPass() throws IOException {
    int port = listen(node(TlsMode.REQUIRE));

    try (Socket node = connect(port, presenting(nodes.issue("n2")))) {
      assertThat(isGreeted(node)).isTrue();
    }
    assertThat(admits(port, NodeTls.OFF)).isFalse();
    assertTold("requires TLS");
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

    assertThat(admits(listen(stranger), node(TlsMode.REQUIRE))).isFalse();
    assertTold("OUTBOUND certificate 'CN=x' is from an unknown CA");
  }

  @Test
  void theCertificateMustNameTheHostThatWasDialled() throws IOException {
    NodeTls tls = node(TlsMode.REQUIRE);
    int port = listen(tls);
    SslHandler handler =
        new RaftTls(tls).outbound().newHandler(ByteBufAllocator.DEFAULT, "another-host", port);
    EventLoopGroup loops = Threads.loops("caller", 1, Loops.polling());
    try {
      var _ =
          new Bootstrap()
              .group(loops)
              .channel(Loops.channelType())
              .handler(handler)
              .connect("127.0.0.1", port);

      assertThat(handler.handshakeFuture().awaitUninterruptibly().isSuccess()).isFalse();
      assertTold("another-host");
    } finally {
      var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  @Test
  void aCaThatWasDroppedKeepsNeitherItsConnectionNorItsSession() throws IOException {
    TestAuthority old = TestAuthority.create(dir, "old");
    String kept = Files.readString(nodes.file());
    Files.writeString(nodes.file(), kept + Files.readString(old.file()));
    NodeTls tls = node(TlsMode.REQUIRE);
    int port = listen(tls);
    SSLContext caller = presenting(old.issue("n2"));
    try (Socket open = connect(port, caller)) {
      assertThat(isGreeted(open)).isTrue();

      Files.writeString(nodes.file(), kept);
      tls.reload();

      // Ends with the connection.
      var _ = catchThrowable(open.getInputStream()::readAllBytes);
    }
    refusals.clear();
    assertRefused(port, caller, "unknown CA");
  }
}

package io.silkkv.router.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.tls.TestAuthority.Issued;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Handshakes between a client and a node, in memory. */
class ClientTlsTest {
  @TempDir private Path dir;
  private TestAuthority nodes;
  private TestAuthority clients;

  @BeforeEach
  void createAuthorities() {
    nodes = TestAuthority.create(dir, "nodes");
    clients = TestAuthority.create(dir, "clients");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void theNextHandshakePresentsTheLastGoodFiles(String protocol) throws IOException {
    Issued own = clients.issue("old");
    ClientTls client = nodes.clientTls(own);
    assertThat(connect(client, "localhost", protocol)).matches(TestAuthority.isClient("old"));

    clients.issue("next").replace(own);
    assertThat(connect(client, "localhost", protocol)).matches(TestAuthority.isClient("next"));

    Files.writeString(own.key(), "half written");
    assertThat(connect(client, "localhost", protocol)).matches(TestAuthority.isClient("next"));
  }

  @Test
  void aNodeIsRefusedUnderANameThatItsCertificateLacks() {
    ClientTls client = nodes.clientTls(clients.issue("ada"));
    assertThatThrownBy(() -> connect(client, "other.test", "TLSv1.3"))
        .hasMessageContaining("No subject alternative DNS name matching other.test");
  }

  /** Who the client is to a new node, with which it cannot resume a session. */
  private Peer connect(ClientTls tls, String host, String protocol) throws SSLException {
    SSLEngine client = tls.sslContext().createSSLEngine(host, 7400);
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setProtocols(new String[] {protocol});
    client.setSSLParameters(parameters);

    NodeTls node = nodes.nodeTls(TlsMode.REQUIRE, "n1", clients, ClientAuth.REQUIRED);
    SSLEngine server = node.httpsContext().createSSLEngine();
    server.setUseClientMode(false);
    server.setWantClientAuth(true);
    server.beginHandshake();

    ByteBuffer up = ByteBuffer.allocate(1 << 16);
    ByteBuffer down = ByteBuffer.allocate(1 << 16);
    while (server.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
      step(client, down, up);
      step(server, up, down);
    }
    return node.identify(server.getSession());
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    engine.wrap(ByteBuffer.allocate(0), out);
    engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 16));
    in.compact();
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
  }
}

package io.silkkv.router.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.tls.TestAuthority.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeTlsTest {
  @TempDir private Path dir;
  private TestAuthority nodes;
  private TestAuthority clients;

  @BeforeEach
  void createAuthorities() {
    nodes = TestAuthority.create(dir, "nodes");
    clients = TestAuthority.create(dir, "clients");
  }

  private NodeCertificates load(Issued own, TestAuthority ofClients, String... hosts) {
    return NodeCertificates.load(
        new NodeTls.Files(own.cert(), own.key(), nodes.file(), ofClients.file()), List.of(hosts));
  }

  @Test
  void refusesOwnFilesThatPeersWouldRefuse() {
    Map.of(
            "expired at 2001", nodes.issueExpired("n1"),
            "unknown CA", TestAuthority.create(dir, "nodes").issue("n1"),
            "is a client's", clients.issue("n1"),
            "client authentication", nodes.issueForServersOnly("n1"),
            "unsupported curve", nodes.issue("n1", "EC", 521),
            "not the key", new Issued(nodes.issue("n1").cert(), nodes.issue("n1").key()))
        .forEach((reason, own) ->
            assertThatThrownBy(() -> load(own, clients))
                .isInstanceOf(CredentialFileException.class)
                .hasMessageContaining(reason));
  }

  @Test
  void theCertificateMustNameTheNodesHosts() {
    Issued own = nodes.issue("n1");
    load(own, clients, "LocalHost", "127.0.0.1", "n1.silkkv.test");
    for (String host : List.of("n1", "127.0.0.2", "::1", "silkkv.test", "a.b.silkkv.test")) {
      assertThatThrownBy(() -> load(own, clients, host)).hasMessageContaining("add " + host);
    }
  }

  @Test
  void clientsNeedACaOfTheirOwn() {
    for (TestAuthority related : List.of(nodes, nodes.intermediate("below"))) {
      assertThatThrownBy(() -> load(nodes.issue("n1"), related))
          .hasMessageContaining("could pass for a node");
    }
  }

  @Test
  void aClientIsNoNodeEvenIfItsChainLeadsToTheirCa() {
    TestAuthority farBelow = nodes.intermediate("unlisted").intermediate("clients");
    NodeCertificates loaded = load(nodes.issue("n1"), farBelow);
    assertThat(loaded.identify(Pem.certificates(farBelow.issue("n2").cert())))
        .matches(TestAuthority.isClient("n2"));
  }

  @Test
  void appendingTrustedCertificatesToAChainGainsNothing() {
    Issued own = nodes.issue("n1");
    Path stranger = TestAuthority.create(dir, "nodes").issue("n2").cert();
    for (Path trusted : List.of(own.cert(), nodes.file(), clients.file())) {
      var chain = List.of(Pem.certificates(stranger).get(0), Pem.certificates(trusted).get(0));
      assertThat(load(own, clients).identify(chain)).isInstanceOf(Peer.Refused.class);
    }
  }

  @Test
  void halfARotationKeepsTheOldPairAndAHandshakeKeepsItsAlias() throws IOException {
    Issued old = nodes.issue("old");
    Issued next = nodes.issue("next");
    Path link = Files.createSymbolicLink(dir.resolve("tls.crt"), old.cert());
    NodeTls tls =
        nodes.nodeTls(TlsMode.REQUIRE, new Issued(link, old.key()), clients, ClientAuth.REQUIRED);
    X509KeyManager key = (X509KeyManager) tls.keyManager();
    assertThat(tls.reload()).isFalse();

    Files.delete(link);
    Files.createSymbolicLink(link, next.cert());
    assertThatThrownBy(tls::reload).hasMessageContaining("not the key");
    String before = key.chooseServerAlias("EC", null, null);

    Files.write(old.key(), Files.readAllBytes(next.key()));
    assertThat(tls.reload()).isTrue();
    String after = key.chooseServerAlias("EC", null, null);
    assertThat(List.of(before, after))
        .map(alias -> CertificateNames.commonName(key.getCertificateChain(alias)[0]))
        .containsExactly("old", "next");
  }
}

package io.silkkv.ops.certs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateDirectoryTest {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final Duration YEAR = Duration.ofDays(365);
  private static final Subject NODE =
      Subject.node("n1", List.of("*.kv.example", "0:0:0:0:0:0:0:1"));

  @TempDir private Path dir;

  private CertificateDirectory onDay(int day) {
    return new CertificateDirectory(
        dir, Clock.fixed(START.plus(Duration.ofDays(day)), ZoneOffset.UTC));
  }

  private CertificateDirectory.Entry nodeOnDay(int day) {
    return onDay(day).list().stream()
        .filter(entry -> entry.subject().equals(NODE))
        .findFirst()
        .orElseThrow();
  }

  @BeforeEach
  void provide() {
    assertThat(onDay(0).provide(List.of(NODE))).hasSize(8);
  }

  @Test
  void aGatewayHasItsOwnCaAndCannotCall() throws Exception {
    Subject gateway = Subject.gateway("g1", List.of("redis.example"));
    CertificateDirectory certs = onDay(0);

    assertThat(certs.issue(gateway, YEAR)).contains(certs.ca(CertificateKind.GATEWAY));
    assertThat(certs.renew(YEAR)).contains(certs.certificate(gateway));

    X509Certificate issued = Pem.certificates(certs.certificate(gateway)).get(0);
    assertThat(CertificateKind.values())
        .filteredOn(holder ->
            CertificateAuthority.hasIssued(Pem.certificates(certs.ca(holder)).get(0), issued))
        .containsExactly(CertificateKind.GATEWAY);
    assertThat(issued.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
  }

  @Test
  void keysArePrivateAndAClientCannotServe() throws Exception {
    for (String name : List.of("ca", "client-ca", "node.n1", "client.root")) {
      assertThat(Files.getPosixFilePermissions(dir.resolve(name + ".key")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
    X509Certificate root = Pem.certificates(dir.resolve("client.root.crt")).get(0);
    assertThat(root.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
    assertThat(root.getBasicConstraints()).isNegative();
  }

  @Test
  void onlyWhatEndsSoonIsRenewedAndKeepsItsKeyAndHosts() {
    assertThat(onDay(300).provide(List.of(NODE))).isEmpty();
    assertThat(nodeOnDay(366).state()).isEqualTo(CertificateDirectory.State.EXPIRED);
    assertThat(onDay(340).provide(List.of(NODE)))
        .containsExactly(dir.resolve("client.root.crt"), dir.resolve("node.n1.crt"));
    assertThat(nodeOnDay(366).state()).isEqualTo(CertificateDirectory.State.VALID);
    assertThat(onDay(366).credentials(NODE).tls()).isPresent();
  }

  @Test
  void noCertificateOutlivesItsCa() {
    onDay(3600).renew(YEAR);
    assertThat(nodeOnDay(3600).expiry()).isEqualTo(START.plus(Duration.ofDays(3650)));
    assertThatThrownBy(() -> onDay(3651).renew(YEAR)).hasMessageContaining("ca.crt expired at");
  }

  @Test
  void anOldCaStaysWhileACertificateNeedsIt() {
    onDay(1).rotateCa(YEAR);
    assertThatThrownBy(onDay(1)::retireCa)
        .hasMessageContaining("node.n1.crt is not from the newest CA");
    assertThat(onDay(1).list()).hasSize(6);
    onDay(1).renew(YEAR);
    onDay(1).retireCa();
    assertThat(onDay(1).list())
        .hasSize(4)
        .allMatch(entry -> entry.state() == CertificateDirectory.State.VALID);
  }

  @Test
  void aRotationThatWasKilledBeforeItWroteTheKeyLeavesTheOldCaSigning() throws IOException {
    String oldKey = Files.readString(dir.resolve("ca.key"));
    onDay(1).rotateCa(YEAR);
    Files.writeString(dir.resolve("ca.key"), oldKey);
    onDay(1).renew(YEAR);
    assertThat(nodeOnDay(1).state()).isEqualTo(CertificateDirectory.State.VALID);
  }

  @Test
  void aRenewalDoesNotMakeANodeOfAMisnamedClient() throws IOException {
    Files.copy(dir.resolve("client.root.crt"), dir.resolve("node.n2.crt"));
    assertThatThrownBy(() -> onDay(1).renew(YEAR)).hasMessageContaining("node.n2.crt is not from");
  }

  @Test
  void theKeyOfACaIsNotOverwrittenByMistake() throws IOException {
    assertThat(onDay(1).init(YEAR)).isEmpty();
    Files.delete(dir.resolve("ca.crt"));
    assertThatThrownBy(() -> onDay(1).init(YEAR)).hasMessageContaining("ca.key has no");
  }

  @Test
  void badNamesAndHostsAreNamed() {
    for (String host : List.of("", "kv1:7400", "https://kv1", "10.0.0.256", "[::1]", "a..b", "*")) {
      assertThatThrownBy(() -> Subject.node("n1", List.of(host)))
          .hasMessageContaining("'" + host + "' is not a host");
    }
    for (String name : List.of("", "../x", "a,CN=root", "x".repeat(65))) {
      assertThatThrownBy(() -> Subject.client(name))
          .hasMessageContaining("'" + name + "' is not a name");
    }
  }
}

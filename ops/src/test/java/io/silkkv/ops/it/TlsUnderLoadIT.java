package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.certs.CertificateDirectory;
import io.silkkv.ops.certs.CertificateKind;
import io.silkkv.ops.certs.Subject;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.ClusterSpec;
import io.silkkv.router.tls.ClientTls;
import io.silkkv.router.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two procedures of the manual that must fail no call, on three processes. */
@Tag("soak")
class TlsUnderLoadIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir private Path dir;

  @Test
  void certificatesAndCasAreReplaced() throws Exception {
    ClusterRequest wanted = ClusterRequest.exactly(3, TestPorts.inARow(30), 2).withTls();
    try (TestCluster cluster =
            TestCluster.start(
                dir, wanted, TestCluster.launcher(), List.of("tls.reload-millis=200"));
        SteadyLoad load = load(cluster, cluster.credentials())) {
      CertificateDirectory certs = cluster.local().directory().certificates();
      Credentials root = cluster.credentials();
      Credentials oldRoot =
          new Credentials(
              root.ca(), Files.copy(root.cert(), dir.resolve("old.crt")), root.key(), null);
      awaitCalls(load);

      Files.writeString(certs.certificate(node("n1")), "half a file");
      awaitMetric(cluster, "n1", "https", "silkkv_tls_reload_failing", 1);
      for (String id : cluster.local().spec().nodeIds()) {
        certs.issue(node(id), YEAR);
      }
      awaitCertificatesOnAllPorts(cluster);
      awaitMetric(cluster, "n1", "https", "silkkv_tls_reload_failing", 0);
      awaitCalls(load);

      // The new CAs end first, so the metric shows when a node has them.
      certs.rotateCa(YEAR);
      long end =
          Pem.certificates(certs.ca(CertificateKind.CLIENT))
              .get(0)
              .getNotAfter()
              .toInstant()
              .getEpochSecond();
      for (String id : cluster.local().spec().nodeIds()) {
        awaitMetric(
            cluster, id, "https", "silkkv_tls_expiry_timestamp_seconds{file=\"client-ca\"}", end);
      }
      certs.renew(YEAR);
      awaitCertificatesOnAllPorts(cluster);
      connect(cluster, oldRoot);
      awaitCalls(load);

      certs.retireCa();
      TestCluster.within(LIMIT)
          .untilAsserted(() ->
              assertThatThrownBy(() -> connect(cluster, oldRoot))
                  .hasMessageContaining("unknown CA"));

      // Only new connections show that the other nodes and the client use their new files.
      restart(cluster, "n1", List.of());
      cluster.lead("n1", TestCluster.DATA_SHARD);
      assertNothingFailed(load, cluster.client());
    }
  }

  @Test
  void aPlainClusterChangesOverByRollingRestarts() throws Exception {
    try (TestCluster cluster = TestCluster.start(dir, 2, List.of())) {
      ClusterSpec spec = cluster.local().spec();
      CertificateDirectory certs = cluster.local().directory().certificates();
      certs.provide(spec.nodeIds().stream().map(TlsUnderLoadIT::node).toList());
      Credentials root = certs.credentials(CertificateDirectory.ROOT);
      assertThatThrownBy(() -> connect(cluster, root)).hasMessageContaining("does not use TLS");

      try (KvClient reader =
          root.clientBuilder().endpoints(spec.endpoints()).deadline(LIMIT).build()) {
        try (SteadyLoad plain = load(cluster, Credentials.PLAINTEXT)) {
          roll(cluster, "allow", plain);
          assertNothingFailed(plain, reader);
        }
        cluster.client().close();
        try (SteadyLoad secure = load(cluster, root)) {
          roll(cluster, "prefer", secure);
          for (String id : spec.nodeIds()) {
            awaitMetric(cluster, id, "http", "silkkv_tls_plaintext_connections", 0);
          }
          roll(cluster, "require", secure);
          ProcessBuilder enable =
              TestCluster.launcher()
                  .command(
                      List.of(
                          "auth", "enable", "--deadline=60", "--endpoint=" + spec.address("n1")));
          enable.environment().putAll(root.fileVariables());
          Programs.output(enable);
          assertNothingFailed(secure, reader);
        }
      }
      assertThatThrownBy(() -> connect(cluster, Credentials.PLAINTEXT))
          .hasMessageContaining("requires TLS");
      assertThatThrownBy(() -> connect(cluster, new Credentials(root.ca(), null, null, null)))
          .hasMessageContaining("no client certificate");
    }
  }

  private static Subject node(String id) {
    return Subject.node(id, List.of());
  }

  private static SteadyLoad load(TestCluster cluster, Credentials credentials) {
    return new SteadyLoad(cluster.local().spec().endpoints(), LIMIT, credentials.clientBuilder());
  }

  private static void connect(TestCluster cluster, Credentials credentials) {
    try (AdminClient admin =
        new AdminClient(cluster.local().spec().endpoints(), LIMIT, credentials)) {
      assertThat(admin.map().shards().nodes()).hasSize(3);
    }
  }

  private static void roll(TestCluster cluster, String mode, SteadyLoad load) throws Exception {
    CertificateDirectory certs = cluster.local().directory().certificates();
    for (String id : cluster.local().spec().nodeIds()) {
      awaitCalls(load);
      restart(
          cluster,
          id,
          List.of(
              "tls.mode=" + mode,
              "tls.cert=" + certs.certificate(node(id)),
              "tls.key=" + certs.key(node(id)),
              "tls.ca=" + certs.ca(CertificateKind.NODE),
              "tls.client-ca=" + certs.ca(CertificateKind.CLIENT)));
    }
  }

  private static void restart(TestCluster cluster, String id, List<String> settings)
      throws Exception {
    cluster.node(id).requestStop();
    assertThat(cluster.node(id).awaitExit(LIMIT)).isTrue();
    cluster.local().restart(id, settings, TestCluster.START_LIMIT);
  }

  private static void awaitCalls(SteadyLoad load) {
    long before = load.calls();
    TestCluster.within(LIMIT).until(() -> load.calls() > before + 50);
  }

  private static void assertNothingFailed(SteadyLoad load, KvClient reader) throws Exception {
    awaitCalls(load);
    Map<String, String> acknowledged = load.stop();
    assertThat(load.failures()).isEmpty();
    acknowledged.forEach((key, value) ->
        assertThat(reader.get(key.getBytes(StandardCharsets.UTF_8)).orElseThrow().value())
            .asString(StandardCharsets.UTF_8)
            .isEqualTo(value));
  }

  private static void awaitMetric(
      TestCluster cluster, String id, String scheme, String name, long value) {
    HttpClient.Builder builder = HttpClient.newBuilder();
    cluster.credentials().tls().map(ClientTls::sslContext).ifPresent(builder::sslContext);
    HttpClient http = builder.build();
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(scheme + "://" + cluster.local().spec().httpAddress(id) + "/metrics"))
            .build();
    TestCluster.within(LIMIT)
        .untilAsserted(() ->
            assertThat(
                    http.send(request, HttpResponse.BodyHandlers.ofString())
                        .body()
                        .lines()
                        .filter(line -> line.startsWith(name)))
                .containsExactly(name + " " + (double) value));
  }

  private static void awaitCertificatesOnAllPorts(TestCluster cluster) {
    ClusterSpec spec = cluster.local().spec();
    for (String id : spec.nodeIds()) {
      Credentials own = cluster.local().directory().certificates().credentials(node(id));
      Certificate onDisk = Pem.certificates(own.cert()).get(0);
      for (String address : List.of(spec.address(id), spec.raftAddress(id), spec.httpAddress(id))) {
        TestCluster.within(LIMIT)
            .untilAsserted(() -> assertThat(served(address, own)).as(address).isEqualTo(onDisk));
      }
    }
  }

  private static Certificate served(String address, Credentials caller) throws IOException {
    URI uri = URI.create("//" + address);
    try (SSLSocket socket =
        (SSLSocket)
            caller
                .tls()
                .orElseThrow()
                .sslContext()
                .getSocketFactory()
                .createSocket(uri.getHost(), uri.getPort())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
      socket.setSSLParameters(parameters);
      return socket.getSession().getPeerCertificates()[0];
    }
  }
}

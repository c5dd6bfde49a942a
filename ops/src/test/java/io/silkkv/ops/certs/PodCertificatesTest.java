package io.silkkv.ops.certs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.silkkv.router.tls.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against a server that plays the Secrets of Kubernetes' API. */
class PodCertificatesTest {
  private static final String PATH = "/api/v1/namespaces/shop/secrets";

  private final Map<String, JsonObject> stored = new ConcurrentHashMap<>();
  private final HttpServer server;
  private volatile int room = Integer.MAX_VALUE;
  @TempDir private Path dir;

  PodCertificatesTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(PATH, this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void nodesAndRootGetUnrelatedCasThatASecondRunKeeps() throws Exception {
    assertThat(provide()).hasSize(4);
    Map<String, JsonObject> first = Map.copyOf(stored);

    assertThat(provide()).isEmpty();
    assertThat(stored).isEqualTo(first);
    X509Certificate node = certificate("silkkv-node", "tls.crt");
    assertThat(Subject.of(CertificateKind.NODE, node).hosts())
        .contains("*.silkkv-nodes.shop.svc", "silkkv.shop.svc");
    assertThat(CertificateAuthority.hasIssued(certificate("silkkv-node", "ca.crt"), node)).isTrue();
    assertThat(CertificateAuthority.hasIssued(certificate("silkkv-root", "ca.crt"), node))
        .isFalse();
  }

  @Test
  void aRunThatFailedIsFinishedWithTheCaThatItStored() throws Exception {
    room = 1;
    assertThatThrownBy(this::provide).hasMessageContainingAll("silkkv-node", "quota");
    room = Integer.MAX_VALUE;

    assertThat(provide()).containsExactly("silkkv-node", "silkkv-client-ca", "silkkv-root");
    assertThat(
            CertificateAuthority.hasIssued(
                certificate("silkkv-node-ca", "tls.crt"), certificate("silkkv-node", "tls.crt")))
        .isTrue();
  }

  @Test
  void theUsersOwnSecretsGetNoCas() throws Exception {
    stored.putAll(Map.of("silkkv-node", new JsonObject(), "silkkv-root", new JsonObject()));

    assertThat(provide()).isEmpty();
  }

  @Test
  void aGatewayThatComesLaterGetsACaOfItsOwn() throws Exception {
    assertThat(provide()).hasSize(4);

    assertThat(provide(true)).containsExactly("silkkv-gateway-ca", "silkkv-gateway");
    X509Certificate gateway = certificate("silkkv-gateway", "tls.crt");
    assertThat(Subject.of(CertificateKind.GATEWAY, gateway).hosts())
        .contains("silkkv-resp.shop.svc");
    assertThat(List.of("silkkv-node", "silkkv-root", "silkkv-gateway"))
        .filteredOn(secret -> hasSigned(secret, gateway))
        .containsExactly("silkkv-gateway");
  }

  private boolean hasSigned(String secret, X509Certificate certificate) {
    try {
      return CertificateAuthority.hasIssued(certificate(secret, "ca.crt"), certificate);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private List<String> provide() throws IOException, InterruptedException {
    return provide(false);
  }

  private List<String> provide(boolean gateway) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return PodCertificates.provide(
        new NamespaceSecrets(HttpClient.newHttpClient(), uri, "shop", "token"),
        Files.createTempDirectory(dir, "run"),
        Clock.systemUTC(),
        Duration.ofDays(1),
        gateway);
  }

  private X509Certificate certificate(String secret, String file) throws IOException {
    String base64 = Objects.requireNonNull(stored.get(secret)).get(file).getAsString();
    return Pem.certificates(Files.write(dir.resolve(file), Base64.getDecoder().decode(base64)))
        .get(0);
  }

  private void answer(HttpExchange call) throws IOException {
    if (call.getRequestMethod().equals("GET")) {
      JsonObject data = stored.get(call.getRequestURI().getPath().substring(PATH.length() + 1));
      reply(call, data == null ? 404 : 200, "{\"data\": " + data + "}");
    } else if (stored.size() >= room) {
      reply(call, 403, "exceeded quota");
    } else {
      JsonObject secret =
          JsonParser.parseString(new String(call.getRequestBody().readAllBytes(), UTF_8))
              .getAsJsonObject();
      JsonObject data = new JsonObject();
      for (var file : secret.getAsJsonObject("stringData").entrySet()) {
        data.addProperty(
            file.getKey(),
            Base64.getEncoder().encodeToString(file.getValue().getAsString().getBytes(UTF_8)));
      }
      stored.put(secret.getAsJsonObject("metadata").get("name").getAsString(), data);
      reply(call, 201, "{}");
    }
  }

  private static void reply(HttpExchange call, int status, String body) throws IOException {
    try (call) {
      call.sendResponseHeaders(status, 0);
      call.getResponseBody().write(body.getBytes(UTF_8));
    }
  }
}

package io.silkkv.node.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.serve.access.HttpGate;
import io.silkkv.node.serve.ready.HealthReport;
import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.TestAuthority;
import io.silkkv.router.tls.TestAuthority.Issued;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.Event;
import io.silkkv.v1.GetEventsResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminHttpsTest {
  @TempDir private Path dir;
  private TestAuthority nodes;
  private TestAuthority clients;

  @BeforeEach
  void createAuthorities() {
    nodes = TestAuthority.create(dir, "nodes");
    clients = TestAuthority.create(dir, "clients");
  }

  private String get(AdminHttp http, Issued own, String path) throws Exception {
    URI uri = URI.create("https://127.0.0.1:" + http.address().getPort() + path);
    HttpResponse<String> response =
        HttpClient.newBuilder()
            .sslContext(nodes.clientTls(own).sslContext())
            .build()
            .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  @Test
  void probesNeedNoCertificateAndPagesAValidOne() throws Exception {
    NodeTls tls = nodes.nodeTls(TlsMode.REQUIRE, "n1", clients, ClientAuth.REQUIRED);
    try (AdminHttp http =
        AdminHttp.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 4096, tls)) {
      http.guard((route, peer, authorization, remote) ->
          new HttpGate.Verdict(
              TestAuthority.isClient("bob").test(peer)
                  ? KvErrors.refused(Reason.PERMISSION_DENIED, "not " + route)
                  : null,
              TestAuthority.isClient("root").test(peer)));
      Event.Builder split = Event.newBuilder();
      split.addDetailsBuilder().setValue("split shard 2 at \"secret\"");
      http.show(
          new AdminHttp.Pages(
              () ->
                  new HealthReport(
                      null, List.of(new HealthReport.Check("shard 2", true, "at \"secret\""))),
              () -> NodeStatus.newBuilder().setFault("cannot read \"secret\"").build(),
              () -> GetEventsResponse.newBuilder().addEvents(split).build(),
              () -> "",
              names -> out -> {}));
      assertThat(get(http, null, "/readyz")).startsWith("200");
      assertThat(get(http, null, "/readyz?verbose")).contains("shard 2").doesNotContain("secret");
      for (String page : List.of("/status", "/events")) {
        assertThat(get(http, clients.issue("ada"), page))
            .startsWith("200")
            .doesNotContain("secret");
        assertThat(get(http, clients.issue("root"), page)).contains("secret");
      }
      assertThat(get(http, clients.issue("bob"), "/status")).startsWith("403 not /status");
      assertThat(get(http, null, "/metrics")).startsWith("401 no client certificate");
      assertThat(get(http, clients.issueExpired("ada"), "/events"))
          .startsWith("401")
          .contains("expired");
    }
  }
}

package io.silkkv.node.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.serve.ready.HealthReport;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.v1.GetEventsResponse;
import io.silkkv.v1.NodeStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminHttpTest {
  private final AtomicReference<HealthReport> health =
      new AtomicReference<>(
          new HealthReport(null, List.of(new HealthReport.Check("shard 2", true, "ok"))));
  private AdminHttp http;
  private AutoCloseable shown;

  @BeforeEach
  void start() throws IOException {
    http =
        AdminHttp.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 4096, NodeTls.OFF);
    shown =
        http.show(
            new AdminHttp.Pages(
                health::get,
                () -> NodeStatus.newBuilder().setNodeId("n1").build(),
                GetEventsResponse::getDefaultInstance,
                () -> "call=get\n",
                names -> out -> out.write("asked for " + new TreeSet<>(names) + "\n")));
  }

  @AfterEach
  void stop() {
    http.close();
  }

  private HttpResponse<String> send(String method, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + http.address().getPort() + path);
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build(),
            HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void aHealthyNodeIsLiveAndReady() throws Exception {
    assertThat(send("GET", "/livez").statusCode()).isEqualTo(200);
    assertThat(send("GET", "/readyz").body()).isEqualTo("ok\n");
    assertThat(send("GET", "/readyz?verbose").body()).contains("[+] shard 2: ok");
    assertThat(send("GET", "/status").body()).contains("n1");
    assertThat(send("GET", "/events").body()).contains("events");
    assertThat(send("GET", "/slow").body()).isEqualTo("call=get\n");
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:7402, /slow, 200",
    "'[::1]:7402', /slow, 200",
    "rebound.example:7402, /slow, 403",
    "localhost.example, /status, 403",
    "Proxy.example:8443, /status, 200",
    "other.proxy.example, /status, 403",
    "monitored.example, /metrics, 200",
    "monitored.example, /readyz, 200"
  })
  void onLoopbackANameThatDnsDecidesGetsNoKeys(String host, String path, int code)
      throws IOException {
    http.allowHosts(List.of("proxy.example"));
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.address().getPort())) {
      String request = "GET " + path + " HTTP/1.0\r\nHost: " + host + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream())
          .asString(StandardCharsets.US_ASCII)
          .startsWith("HTTP/1.1 " + code);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, 1, 15000, 200",
    "0, 1, 20000, 431",
    "0, 1, 100000, 431",
    "0, 300, 1, 200",
    "0, 1000, 1, 431",
    "20000, 0, 0, 414"
  })
  void aRequestWithALargeHeadIsToldTheLimit(int query, int headers, int bytes, int code)
      throws IOException {
    StringBuilder request = new StringBuilder("GET /livez?" + "q".repeat(query) + " HTTP/1.0\r\n");
    for (int i = 0; i < headers; i++) {
      request.append("H" + i + ": " + "x".repeat(bytes) + "\r\n");
    }
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.address().getPort())) {
      socket.getOutputStream().write((request + "\r\n").getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream())
          .asString(StandardCharsets.US_ASCII)
          .startsWith("HTTP/1.1 " + code)
          .contains(code == 200 ? "ok" : "16 KiB");
    }
  }

  @Test
  void aNodeThatLagsIsLiveButNotReadyAndSaysWhy() throws Exception {
    health.set(
        new HealthReport(
            null, List.of(new HealthReport.Check("shard 2", false, "5 entries behind"))));
    assertThat(send("GET", "/livez").statusCode()).isEqualTo(200);
    assertThat(send("GET", "/readyz").statusCode()).isEqualTo(503);
    assertThat(send("GET", "/readyz").body()).contains("[-] shard 2: 5 entries behind");
  }

  @Test
  void metricsCanBeAskedForByName() throws Exception {
    assertThat(send("GET", "/metrics").body()).isEqualTo("asked for []\n");
    assertThat(send("GET", "/metrics?name%5B%5D=a_total&name%5B%5D=b").body())
        .isEqualTo("asked for [a_total, b]\n");
  }

  @Test
  void aFaultIsNamedAndEndsLiveness() throws Exception {
    health.set(new HealthReport("disk gone", List.of()));
    assertThat(send("GET", "/livez").statusCode()).isEqualTo(503);
    assertThat(send("GET", "/livez").body()).contains("disk gone");
    assertThat(send("GET", "/readyz").statusCode()).isEqualTo(503);
  }

  @Test
  void servesTheConsoleUnderAStrictPolicyAndNoOtherResource() throws Exception {
    assertThat(send("GET", "/").headers().allValues("Content-Security-Policy"))
        .singleElement()
        .asString()
        .startsWith("default-src 'none'")
        .doesNotContain("unsafe");
    assertThat(send("GET", "/assets/main.js").statusCode()).isEqualTo(200);
    assertThat(send("GET", "/assets/../logback.xml").statusCode()).isEqualTo(404);
    assertThat(send("GET", "/assets/missing.js").statusCode()).isEqualTo(404);
    assertThat(send("GET", "/console/cluster").statusCode()).isEqualTo(503);
  }

  @Test
  void otherPathsAndMethodsAreRefused() throws Exception {
    assertThat(send("GET", "/nothing").statusCode()).isEqualTo(404);
    assertThat(send("POST", "/livez").statusCode()).isEqualTo(405);
    assertThat(send("HEAD", "/livez").statusCode()).isEqualTo(200);
  }

  @Test
  void withoutANodeItIsAliveButNotReady() throws Exception {
    shown.close();
    assertThat(send("GET", "/livez").statusCode()).isEqualTo(200);
    for (String path : List.of("/readyz", "/status", "/events", "/slow", "/metrics")) {
      assertThat(send("GET", path).statusCode()).as(path).isEqualTo(503);
    }
  }

  @Test
  void aHalfSentRequestHoldsUpNoProbe() throws Exception {
    try (Socket slow = new Socket(InetAddress.getLoopbackAddress(), http.address().getPort())) {
      slow.getOutputStream().write("GET /liv".getBytes(StandardCharsets.US_ASCII));
      assertThat(send("GET", "/livez").statusCode()).isEqualTo(200);
    }
  }
}

package io.silkkv.ops.bench.system;

import io.silkkv.ops.admin.Credentials;
import io.silkkv.router.tls.ClientTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What SilkKV's nodes say on {@code /metrics} about the bytes that they have moved. */
final class NodeIo {
  private static final Duration LIMIT = Duration.ofMillis(500);

  /** Nothing else: making all metrics takes a processor from requests for milliseconds. */
  private static final String PATH = "/metrics?name%5B%5D=silkkv_io_bytes_total";

  /** {@code silkkv_io_bytes_total{class="flush",direction="write"} 123.0}; reads count too. */
  private static final Pattern LINE =
      Pattern.compile("silkkv_io_bytes_total\\{class=\"([a-z0-9_]+)\".*\\} ([0-9.Ee+]+)");

  private final HttpClient http;
  private final String scheme;

  NodeIo(Credentials credentials) {
    Optional<ClientTls> tls = credentials.tls();
    HttpClient.Builder builder = HttpClient.newBuilder();
    tls.map(ClientTls::sslContext).ifPresent(builder::sslContext);
    this.http = builder.build();
    this.scheme = tls.isPresent() ? "https://" : "http://";
  }

  /**
   * Bytes since the start of the nodes, by class of traffic, of all nodes that answer.
   *
   * @param addresses host:port of the nodes' HTTP end points
   */
  SortedMap<String, Double> read(List<String> addresses) throws InterruptedException {
    SortedMap<String, Double> sums = new TreeMap<>();
    for (String address : addresses) {
      parse(metrics(address + PATH, LIMIT))
          .forEach((name, bytes) -> sums.merge(name, bytes, Double::sum));
    }
    return sums;
  }

  /** Of all series of one metric. */
  double sum(String address, String metric) throws InterruptedException {
    return metrics(address + "/metrics?name%5B%5D=" + metric, LIMIT)
        .lines()
        .filter(line -> line.startsWith(metric))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  /** All metrics of a node, as it sends them. */
  String all(String address) throws InterruptedException {
    return metrics(address + "/metrics", Duration.ofSeconds(10));
  }

  /** Empty for a node that was killed or paused: the others' bytes are what there is then. */
  private String metrics(String url, Duration limit) throws InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(URI.create(scheme + url)).timeout(limit).build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    } catch (IOException e) {
      return "";
    }
  }

  /** Bytes by class in one node's answer. */
  static SortedMap<String, Double> parse(String metrics) {
    SortedMap<String, Double> bytes = new TreeMap<>();
    metrics
        .lines()
        .forEach(
            line -> {
              Matcher matcher = LINE.matcher(line);
              if (matcher.matches()) {
                // Reports have one name for what clients read, whatever the system.
                String name = matcher.group(1).equals("client_read") ? "client" : matcher.group(1);
                bytes.merge(name, Double.valueOf(matcher.group(2)), Double::sum);
              }
            });
    return bytes;
  }
}

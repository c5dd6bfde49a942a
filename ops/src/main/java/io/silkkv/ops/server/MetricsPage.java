package io.silkkv.ops.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.micrometer.KvMetrics;
import io.silkkv.node.observe.http.HeaderLimit;
import io.silkkv.node.platform.log.StandardStreams;
import io.silkkv.resp.RespServer;
import io.silkkv.resp.RespServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The gateway's page for Prometheus, and its health check. */
final class MetricsPage implements AutoCloseable {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final HttpServer server;

  /** Null until the gateway has started. */
  private volatile @Nullable RespServer gateway;

  MetricsPage(InetSocketAddress address) throws IOException {
    new JvmMemoryMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    StandardStreams.bindTo(registry, "silkkv.resp.log.dropped.lines");
    // The JDK's server takes limits only from these properties. Times are in seconds.
    Map.of(
            "jdk.httpserver.maxConnections",
            "16",
            "sun.net.httpserver.maxReqTime",
            "5",
            "sun.net.httpserver.maxRspTime",
            "5")
        .forEach(System.getProperties()::putIfAbsent);
    HeaderLimit.limitReading();
    server = HttpServer.create(address, 0);
    serve("/metrics", exchange -> answer(exchange, 200, registry.scrape()));
    serve("/readyz", this::answerReadiness);
    server.start();
  }

  private void serve(String path, HttpHandler page) {
    server.createContext(path, page).getFilters().add(new HeaderLimit());
  }

  void reportReadinessOf(RespServer started) {
    gateway = started;
  }

  /** The server has one thread, and scrapes must not wait for a cluster that is away. */
  private void answerReadiness(HttpExchange exchange) {
    RespServer started = gateway;
    if (started == null) {
      answer(exchange, 503, "the gateway is starting\n");
      return;
    }
    var _ =
        started
            .obstacle()
            .thenAcceptAsync(
                why -> answer(exchange, why.isEmpty() ? 200 : 503, why.orElse("ok") + "\n"));
  }

  private static void answer(HttpExchange exchange, int status, String text) {
    try (exchange) {
      byte[] body = text.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A gateway that reports here, as do its clients of the cluster. */
  RespServerBuilder measuring(Supplier<KvClientBuilder> cluster) {
    KvMetrics calls = new KvMetrics(registry);
    return RespServer.builder(() -> cluster.get().listener(calls)).metrics(registry);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}

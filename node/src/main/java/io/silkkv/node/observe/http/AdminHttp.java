package io.silkkv.node.observe.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.silkkv.node.observe.metrics.Scrape;
import io.silkkv.node.serve.access.HttpGate;
import io.silkkv.node.serve.access.HttpGate.Verdict;
import io.silkkv.node.serve.access.KeyMask;
import io.silkkv.node.serve.ready.HealthReport;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Peer;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetEventsResponse;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Reason;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the web console, {@code /livez}, {@code /readyz}, {@code /status}, {@code /events}, {@code
 * /slow} and {@code /metrics} on threads of its own. It listens before the node opens its data,
 * which can take minutes: meanwhile the node is alive but not ready. Thread-safe.
 */
public final class AdminHttp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdminHttp.class);
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final String JSON = "application/json";
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

  /** What one request is answered with. */
  private sealed interface Reply {}

  private record Answer(int code, String type, String body) implements Reply {}

  private record Metrics(Scrape scrape) implements Reply {}

  /** What is asked, by a user who may see keys or not. */
  private record Request(URI uri, boolean withKeys) {
    /** The values that the query has for a name. */
    Stream<String> all(String name) {
      return Stream.of(Objects.requireNonNullElse(uri.getRawQuery(), "").split("&", -1))
          .map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8))
          .filter(part -> part.startsWith(name + "="))
          .map(part -> part.substring(name.length() + 1));
    }

    String node() {
      return all("node").findFirst().orElse("");
    }

    /** Null if the query has none of that name, or something else than milliseconds. */
    @Nullable Long millis(String name) {
      return all(name)
          .filter(MILLIS.asMatchPredicate())
          .map(Long::valueOf)
          .findFirst()
          .orElse(null);
    }
  }

  private static final Pattern MILLIS = Pattern.compile("\\d{1,13}");

  /** A kubelet has no certificate. */
  private static final Set<String> PROBES = Set.of("/livez", "/readyz");

  /** Names that no DNS server decides. */
  private static final Pattern LOCAL_HOST =
      Pattern.compile("(?i)(.+\\.)?localhost|[0-9.]+|\\[[0-9a-f:.]+]");

  /** A client that sends or reads slowly holds a thread; probes must still find one. */
  private static final int THREADS = 16;

  private static final HealthReport NOT_SERVING =
      new HealthReport(
          null,
          List.of(new HealthReport.Check("process", false, "is opening or closing its data")));

  /**
   * What a running node shows.
   *
   * @param health state of the node's checks
   * @param status the node's status
   * @param events what happened lately
   * @param slowCalls the newest lines of the slow log
   * @param metrics those with certain names, or all for none, in Prometheus' text format
   */
  public record Pages(
      Supplier<HealthReport> health,
      Supplier<NodeStatus> status,
      Supplier<GetEventsResponse> events,
      Supplier<String> slowCalls,
      Function<Set<String>, Scrape> metrics) {}

  private final HttpServer server;
  private final InetSocketAddress address;
  private final NodeTls tls;

  /** Filled by the constructor. */
  private final Set<String> routes = new HashSet<>();

  private volatile HttpGate gate = (route, peer, authorization, remote) -> new Verdict(null, true);
  private volatile List<String> hosts = List.of();
  private final ExecutorService threads = threads();

  /** Null while the node starts or stops. */
  private volatile @Nullable Pages pages;

  /** Null while the node starts or stops. */
  private volatile @Nullable ConsoleData console;

  private AdminHttp(HttpServer server, InetSocketAddress address, NodeTls tls) {
    this.address = address;
    this.tls = tls;
    this.server = server;
    server.setExecutor(threads);
    serve("/livez", asked -> liveness(health()));
    serve("/readyz", asked -> readiness(health(), query(asked.uri).contains("verbose")));
    serve("/status", asked -> page(shown -> json(shown.status().get(), asked)));
    serve("/events", asked -> page(shown -> json(shown.events().get(), asked)));
    serve("/slow", asked -> page(shown -> new Answer(200, TEXT, shown.slowCalls().get())));
    serve("/metrics", asked -> page(shown -> new Metrics(shown.metrics().apply(names(asked)))));
    serve("/console/cluster", asked -> console(data -> data.cluster(asked.node(), asked.withKeys)));
    serve("/console/past", this::past);
    serve("/console/shards", asked -> console(data -> data.shards(asked.withKeys)));
    serve("/", AdminHttp::file);
  }

  /**
   * Binds and serves. The JDK's server speaks one protocol: HTTPS once TLS is required.
   *
   * @param openFiles limit of the process; connections get a small part of it
   */
  public static AdminHttp start(InetSocketAddress address, long openFiles, NodeTls tls)
      throws IOException {
    // The JDK's server takes limits only from these properties, once. Times are in seconds.
    Map.of(
            "jdk.httpserver.maxConnections",
                Long.toString(Math.max(16, Math.min(256, openFiles / 16))),
            "sun.net.httpserver.maxIdleConnections", "8",
            "sun.net.httpserver.idleInterval", "10",
            "sun.net.httpserver.maxReqTime", "5",
            "sun.net.httpserver.maxRspTime", "30")
        .forEach(System.getProperties()::putIfAbsent);
    HeaderLimit.limitReading();
    AdminHttp http =
        new AdminHttp(
            tls.mode() == TlsMode.REQUIRE
                ? https(address, tls)
                : HttpServer.create(address, THREADS),
            address,
            tls);
    http.server.start();
    return http;
  }

  private static HttpServer https(InetSocketAddress address, NodeTls tls) throws IOException {
    HttpsServer server = HttpsServer.create(address, THREADS);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls.httpsContext()) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
            parameters.setProtocols(NodeTls.PROTOCOLS.toArray(String[]::new));
            parameters.setWantClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    return server;
  }

  /** The queue holds one request per connection. */
  private static ExecutorService threads() {
    return Threads.pool(Threads.named("silkkv-http"), THREADS, Integer.MAX_VALUE);
  }

  /** Call it before {@link #show}. */
  public void guard(HttpGate given) {
    gate = given;
  }

  /** Also answers requests for these host names on loopback, such as those of a reverse proxy. */
  public void allowHosts(List<String> names) {
    hosts = List.copyOf(names);
  }

  /** The paths that it serves, each with all below it. */
  public Set<String> routes() {
    return Set.copyOf(routes);
  }

  /** Shows a node until the result is closed. */
  public AutoCloseable show(Pages shown) {
    pages = shown;
    return () -> pages = null;
  }

  /** Feeds the web console until the result is closed. */
  public AutoCloseable show(ConsoleData data) {
    console = data;
    return () -> console = null;
  }

  private Reply console(Function<ConsoleData, String> document) {
    ConsoleData data = console;
    return data == null ? readiness(NOT_SERVING, true) : json(document.apply(data));
  }

  private Reply past(Request asked) {
    ConsoleData data = console;
    if (data == null) {
      return readiness(NOT_SERVING, true);
    }
    Long millis = asked.millis("millis");
    Long from = asked.millis("from");
    Long to = asked.millis("to");
    if (millis == null || millis > Integer.MAX_VALUE) {
      return new Answer(400, TEXT, "ask for ?millis=NUMBER, of 24 days at most\n");
    }
    var timeRange =
        new ConsoleData.TimeRange(
            millis,
            Objects.requireNonNullElse(asked.millis("until"), Long.MAX_VALUE),
            from == null || to == null || to < from ? null : new ConsoleData.Period(from, to));
    String found = data.past(timeRange, asked.node(), asked.withKeys);
    return found == null
        ? new Answer(503, TEXT, "other pages are asking for the past\n")
        : json(found);
  }

  private static Reply file(Request asked) {
    ConsoleFiles.File file = ConsoleFiles.find(asked.uri.getPath());
    return file == null
        ? new Answer(404, TEXT, "try / /livez /readyz?verbose /status /events /slow /metrics\n")
        : new Answer(200, file.type(), file.text());
  }

  private static String query(URI uri) {
    return uri.getQuery() == null ? "" : uri.getQuery();
  }

  private HealthReport health() {
    Pages shown = pages;
    return shown == null ? NOT_SERVING : shown.health().get();
  }

  private static Answer json(String body) {
    return new Answer(200, JSON, body + "\n");
  }

  private static Answer json(Message message, Request request) {
    try {
      return json(
          JsonFormat.printer()
              .alwaysPrintFieldsWithNoPresence()
              .print(request.withKeys ? message : KeyMask.masked(message)));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a message without a JSON form", e);
    }
  }

  private Reply page(Function<Pages, Reply> reply) {
    Pages shown = pages;
    return shown == null ? readiness(NOT_SERVING, true) : reply.apply(shown);
  }

  private void serve(String path, Function<Request, Reply> handler) {
    routes.add(path);
    server
        .createContext(
            path,
            exchange -> {
              try (exchange) {
                Reply reply = answer(exchange, path, handler);
                if (reply instanceof Answer answer) {
                  reply(exchange, answer);
                } else if (reply instanceof Metrics metrics) {
                  stream(exchange, metrics.scrape());
                }
              }
            })
        .getFilters()
        .add(new HeaderLimit());
  }

  /** Of {@code name[]=a&name[]=b}, as Prometheus' own libraries take it. */
  private static Set<String> names(Request asked) {
    return asked.all("name[]").collect(Collectors.toUnmodifiableSet());
  }

  private Reply answer(HttpExchange exchange, String path, Function<Request, Reply> handler) {
    if (!exchange.getRequestMethod().equals("GET") && !exchange.getRequestMethod().equals("HEAD")) {
      return new Answer(405, TEXT, "only GET and HEAD are served\n");
    }
    if (isRebound(exchange, path)) {
      return new Answer(
          403,
          TEXT,
          "on loopback, ask for localhost or an IP address, or list the name in node.http-hosts\n");
    }
    try {
      Verdict verdict = verdict(exchange, path);
      ErrorDetail refusal = verdict.refusal();
      return refusal == null
          ? handler.apply(new Request(exchange.getRequestURI(), verdict.withKeys()))
          : refuse(exchange, refusal);
    } catch (RuntimeException e) {
      // The border of the process: the asker gets an answer, the log gets the cause.
      LOG.warn("answering {} failed", path, e);
      return new Answer(500, TEXT, KeyMask.mask("failed: " + e) + "\n");
    }
  }

  /** A web page can point its own name at loopback, and so read keys through the user's browser. */
  private boolean isRebound(HttpExchange exchange, String route) {
    String host = exchange.getRequestHeaders().getFirst("Host");
    if (host == null
        || exchange instanceof HttpsExchange
        || !address.getAddress().isLoopbackAddress()
        || PROBES.contains(route)
        || route.equals("/metrics")) {
      return false;
    }
    String name = host.replaceFirst(":\\d*$", "");
    return !LOCAL_HOST.matcher(name).matches()
        && !name.equalsIgnoreCase(address.getHostString())
        && hosts.stream().noneMatch(name::equalsIgnoreCase);
  }

  private Verdict verdict(HttpExchange exchange, String route) {
    Peer peer =
        exchange instanceof HttpsExchange https
            ? tls.identify(https.getSSLSession())
            : tls.identifyPlaintext();
    if (peer instanceof Peer.Refused refused) {
      if (!PROBES.contains(route)) {
        tls.refused(NodeTls.Port.HTTP, exchange.getRemoteAddress(), refused.reason());
        // New certificates need a new handshake.
        exchange.getResponseHeaders().set("Connection", "close");
        String hint =
            route.equals("/")
                ? "\nA browser needs one too: see docs/operate/monitoring.md#sign-in"
                : "";
        return new Verdict(
            KvErrors.refused(Reason.UNAUTHENTICATED, refused.reason() + hint), false);
      }
      peer = new Peer.Anonymous();
    }
    return gate.check(
        route,
        peer,
        exchange.getRequestHeaders().getFirst("Authorization"),
        exchange.getRemoteAddress());
  }

  private static Answer refuse(HttpExchange exchange, ErrorDetail refusal) {
    int code =
        switch (refusal.getReason()) {
          case UNAUTHENTICATED -> 401;
          case PERMISSION_DENIED -> 403;
          default -> 503;
        };
    if (code == 401) {
      exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
    }
    return new Answer(code, TEXT, refusal.getMessage() + "\n");
  }

  private static void reply(HttpExchange exchange, Answer answer) throws IOException {
    byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", answer.type());
    exchange.getResponseHeaders().set("Content-Security-Policy", ConsoleFiles.POLICY);
    exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(answer.code(), -1);
    } else {
      exchange.sendResponseHeaders(answer.code(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static void stream(HttpExchange exchange, Scrape scrape) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", PROMETHEUS);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(200, -1);
      return;
    }
    exchange.sendResponseHeaders(200, 0);
    try (Writer out =
        new BufferedWriter(
            new OutputStreamWriter(exchange.getResponseBody(), StandardCharsets.UTF_8))) {
      scrape.writeTo(out);
    }
  }

  private static Answer liveness(HealthReport health) {
    String fault = health.fault();
    return fault == null
        ? new Answer(200, TEXT, "ok\n")
        : new Answer(503, TEXT, "fault: " + KeyMask.mask(fault) + "\n");
  }

  private static Answer readiness(HealthReport health, boolean verbose) {
    StringBuilder body = new StringBuilder(health.ready() ? "ok\n" : "not ready\n");
    if (verbose || !health.ready()) {
      for (HealthReport.Check check : health.checks()) {
        body.append(check.passed() ? "[+] " : "[-] ")
            .append(check.name())
            .append(": ")
            .append(KeyMask.mask(check.detail()))
            .append('\n');
      }
    }
    return new Answer(health.ready() ? 200 : 503, TEXT, body.toString());
  }

  /** Where it listens. */
  public InetSocketAddress address() {
    return server.getAddress();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
  }
}

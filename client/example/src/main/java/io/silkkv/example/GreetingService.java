package io.silkkv.example;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Greets those who have a session. It keeps no state of its own, so any number of it may run. It
 * asks for no password, and so listens on loopback only.
 */
public final class GreetingService implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(GreetingService.class.getName());

  /** A name has no slash, so nobody reaches another user's keys with it. */
  private static final Pattern ROUTE =
      Pattern.compile(
          "/users/(\\w{1,64})/sessions(?:/(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}))?");

  private final Sessions sessions;
  private final PrefixCache settings;
  private final HttpServer server;
  private final ExecutorService workers =
      new ThreadPoolExecutor(
          16,
          16,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(1024),
          new ThreadPoolExecutor.CallerRunsPolicy());

  private record Answer(int status, String text) {}

  GreetingService(KvClient client, int port, Duration idleLimit) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    sessions = new Sessions(client, idleLimit);
    settings = PrefixCache.load(client, "config/site/");
    server.setExecutor(workers);
    server.createContext("/", this::serve);
    server.start();
  }

  /** Takes a node's {@code host:port}, and serves on port 8080 until the process ends. */
  public static void main(String[] args) throws IOException {
    String endpoint = args.length > 0 ? args[0] : "127.0.0.1:7400";
    KvClient client = KvClient.builder().endpoint(endpoint).build();
    client.connect();
    GreetingService service = new GreetingService(client, 8080, Duration.ofMinutes(30));
    Runnable stop =
        () -> {
          service.close();
          client.close();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop));
    LOG.log(Level.INFO, "serves " + service.url());
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer;
      try {
        answer = answer(exchange.getRequestMethod(), exchange.getRequestURI().getPath());
      } catch (KvException e) {
        LOG.log(Level.WARNING, e.getMessage());
        answer = new Answer(503, "try again later");
      }
      byte[] body = (answer.text() + "\n").getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Answer answer(String method, String path) {
    Matcher route = ROUTE.matcher(path);
    if (!route.matches()) {
      return new Answer(404, "begin with POST /users/NAME/sessions");
    }
    String user = route.group(1);
    if (route.group(2) == null) {
      return method.equals("POST") ? logIn(user) : new Answer(405, "use POST");
    }
    UUID token = UUID.fromString(route.group(2));
    return switch (method) {
      case "GET" -> greet(user, token);
      case "DELETE" -> logOut(user, token);
      default -> new Answer(405, "use GET or DELETE");
    };
  }

  private Answer logIn(String user) {
    Sessions.Login login = sessions.logIn(user);
    return new Answer(201, login.token() + " is login " + login.number());
  }

  private Answer greet(String user, UUID token) {
    return sessions.use(user, token)
        ? new Answer(200, settings.get("config/site/greeting").orElse("Hello") + ", " + user)
        : new Answer(404, "no such session; log in");
  }

  private Answer logOut(String user, UUID token) {
    sessions.logOut(user, token);
    return new Answer(200, "logged out");
  }

  @Override
  public void close() {
    server.stop(0);
    workers.shutdown();
    settings.close();
  }
}

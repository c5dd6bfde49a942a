package io.silkkv.node.observe.http;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Answers a request whose URL and headers exceed 16 KiB with 414 or 431. At its own limit the JDK's
 * server closes the connection without a word, so that one lies higher. Thread-safe.
 */
public final class HeaderLimit extends Filter {
  private static final int BYTES = 16 << 10;
  private static final int READ_BYTES = 128 << 10;

  /** What each header counts besides its name and value, as in HTTP/2 and in the JDK. */
  private static final int HEADER_BYTES = 32;

  /** Call it before the JVM's first server is made: the JDK reads these properties once. */
  public static void limitReading() {
    Map.of(
            "sun.net.httpserver.maxReqHeaderSize", Integer.toString(READ_BYTES),
            "sun.net.httpserver.maxReqHeaders", Integer.toString(READ_BYTES / HEADER_BYTES))
        .forEach(System.getProperties()::putIfAbsent);
  }

  @Override
  public void doFilter(HttpExchange exchange, Chain rest) throws IOException {
    int url = exchange.getRequestURI().toString().length();
    int all = url;
    for (Map.Entry<String, List<String>> header : exchange.getRequestHeaders().entrySet()) {
      for (String value : header.getValue()) {
        all += header.getKey().length() + value.length() + HEADER_BYTES;
      }
    }
    if (url > BYTES) {
      refuse(exchange, 414, "the URL has " + url + " bytes, the limit is 16 KiB\n");
    } else if (all > BYTES) {
      refuse(
          exchange,
          431,
          "the URL and the headers have "
              + all
              + " bytes, the limit is 16 KiB; in a browser, delete the cookies of this host\n");
    } else {
      rest.doFilter(exchange);
    }
  }

  private static void refuse(HttpExchange exchange, int code, String why) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(code, -1);
      } else {
        exchange.sendResponseHeaders(code, why.length());
        exchange.getResponseBody().write(why.getBytes(StandardCharsets.US_ASCII));
      }
    }
  }

  @Override
  public String description() {
    return "limits the URL and the headers";
  }
}

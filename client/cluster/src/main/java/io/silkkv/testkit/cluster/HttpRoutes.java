package io.silkkv.testkit.cluster;

import io.silkkv.testkit.internal.tls.Certificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** Reads the HTTP routes of nodes. */
final class HttpRoutes {
  private static final int TIMEOUT_MILLIS = 2_000;

  private HttpRoutes() {}

  /**
   * The answer to a GET; empty after any error.
   *
   * @param tls null for plaintext
   */
  static Optional<String> fetch(String endpoint, String route, @Nullable Certificates tls) {
    try {
      URI uri = URI.create((tls == null ? "http://" : "https://") + endpoint + route);
      URLConnection http = uri.toURL().openConnection(Proxy.NO_PROXY);
      if (tls != null) {
        ((HttpsURLConnection) http).setSSLSocketFactory(tls.rootSockets());
      }
      http.setConnectTimeout(TIMEOUT_MILLIS);
      http.setReadTimeout(TIMEOUT_MILLIS);
      try (InputStream body = http.getInputStream()) {
        return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}

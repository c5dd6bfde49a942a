package io.silkkv.ops.certs;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.tls.ClientTls;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The TLS Secrets of a Kubernetes namespace, as maps from file names to their text. */
final class NamespaceSecrets {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final HttpClient http;
  private final URI secrets;
  private final String namespace;
  private final String token;

  NamespaceSecrets(HttpClient http, URI server, String namespace, String token) {
    this.http = http;
    this.secrets = server.resolve("/api/v1/namespaces/" + namespace + "/secrets");
    this.namespace = namespace;
    this.token = token;
  }

  /** Those of the pod that this runs in, through its service account. */
  static NamespaceSecrets ofThisPod(Map<String, String> environment) throws IOException {
    String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
    if (host.isEmpty() || Files.notExists(ACCOUNT)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "this is no pod with a service account; run the command in the Job silkkv-certs of the"
              + " Kubernetes manifests");
    }
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    return new NamespaceSecrets(
        HttpClient.newBuilder()
            .sslContext(ClientTls.load(ACCOUNT.resolve("ca.crt"), null, null).sslContext())
            .build(),
        URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port),
        Files.readString(ACCOUNT.resolve("namespace")).strip(),
        Files.readString(ACCOUNT.resolve("token")).strip());
  }

  String namespace() {
    return namespace;
  }

  Optional<Map<String, String>> find(String name) throws IOException, InterruptedException {
    HttpResponse<String> answer = send(HttpRequest.newBuilder(URI.create(secrets + "/" + name)));
    if (answer.statusCode() == HttpURLConnection.HTTP_NOT_FOUND) {
      return Optional.empty();
    }
    require(HttpURLConnection.HTTP_OK, answer, "read the Secret " + name);
    JsonObject data =
        JsonParser.parseString(answer.body()).getAsJsonObject().getAsJsonObject("data");
    Map<String, String> files = new TreeMap<>();
    if (data != null) {
      data.asMap().forEach((file, text) -> files.put(file, decoded(text.getAsString())));
    }
    return Optional.of(files);
  }

  private static String decoded(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }

  /** Fails if it exists, so that of two writers only one goes on. */
  void create(String name, Map<String, String> files) throws IOException, InterruptedException {
    String secret =
        new Gson()
            .toJson(
                Map.of(
                    "metadata",
                    Map.of("name", name),
                    "type",
                    "kubernetes.io/tls",
                    "stringData",
                    files));
    HttpResponse<String> answer =
        send(
            HttpRequest.newBuilder(secrets)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(secret)));
    require(HttpURLConnection.HTTP_CREATED, answer, "create the Secret " + name);
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(
        request.header("Authorization", "Bearer " + token).timeout(LIMIT).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static void require(int status, HttpResponse<String> answer, String action)
      throws IOException {
    if (answer.statusCode() != status) {
      throw new IOException("Kubernetes refuses to " + action + ": " + answer.body().strip());
    }
  }
}

package io.silkkv.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.client.KvClient;
import io.silkkv.testkit.SilkKvExtension;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("system")
class GreetingServiceIT {
  private static final Duration PATIENT = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);

  /** Ada and Grace are in different shards. */
  @RegisterExtension
  static final SilkKvExtension silkkv =
      new SilkKvExtension()
          .withSetting("cluster.shards", "2")
          .withSetting("cluster.split-at", "user/c/");

  private final KvClient client = silkkv.client().withDeadline(PATIENT);
  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeEach
  void empty() {
    client.deleteAll();
  }

  @Test
  void aSessionWorksAtEveryInstanceUntilItsLogout() throws IOException {
    try (GreetingService one = new GreetingService(client, 0, HOUR);
        GreetingService other = new GreetingService(client, 0, HOUR)) {
      String session = logIn(one, "ada");

      assertThat(call(other, "GET", session)).isEqualTo("200 Hello, ada");
      assertThat(call(other, "GET", session.replace("/ada/", "/grace/"))).startsWith("404");
      assertThat(call(other, "DELETE", session)).startsWith("200");
      assertThat(call(one, "GET", session)).startsWith("404");
    }
  }

  @Test
  void anIdleSessionEnds() throws IOException {
    try (GreetingService service = new GreetingService(client, 0, Duration.ofMillis(100))) {
      String session = logIn(service, "ada");

      await().atMost(PATIENT).until(() -> client.get(key(session)).isEmpty());
      assertThat(call(service, "GET", session)).startsWith("404");
    }
  }

  @Test
  void useRenewsASession() throws IOException {
    try (GreetingService service = new GreetingService(client, 0, HOUR)) {
      String session = logIn(service, "ada");
      client.touch(key(session), Duration.ofMinutes(10));

      call(service, "GET", session);

      assertThat(client.get(key(session)).orElseThrow().timeLeft().orElseThrow())
          .isGreaterThan(Duration.ofMinutes(30));
    }
  }

  @Test
  void concurrentLoginsGetANumberEach() {
    Sessions sessions = new Sessions(client, HOUR);
    List<Long> numbers =
        Stream.generate(() -> "grace")
            .limit(40)
            .parallel()
            .map(user -> sessions.logIn(user).number())
            .toList();

    assertThat(numbers)
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 40).boxed().toList());
    assertThat(sessions.logIn("ada").number()).isEqualTo(1);
  }

  @Test
  void theGreetingFollowsItsKeyAlsoAfterAnOutage() throws IOException {
    client.put("config/site/greeting", "Hi");
    try (GreetingService service = new GreetingService(client, 0, HOUR)) {
      String session = logIn(service, "ada");
      assertThat(call(service, "GET", session)).isEqualTo("200 Hi, ada");

      silkkv.node().restart();
      client.put("config/site/greeting", "Salut");
      awaitAnswer(service, session, "200 Salut, ada");
      client.deletePrefix("config/".getBytes(StandardCharsets.UTF_8));
      awaitAnswer(service, session, "200 Hello, ada");
    }
  }

  @Test
  void theCacheDropsWhatIsDeletedOrExpires() {
    client.put("config/site/banner", "Sale");
    client.put("config/site/theme", "dark");
    try (PrefixCache cache = PrefixCache.load(client, "config/site/")) {
      assertThat(cache.get("config/site/banner")).contains("Sale");
      assertThat(cache.get("config/site/theme")).contains("dark");

      client.touch("config/site/banner", Duration.ofMillis(1));
      client.delete("config/site/theme");

      await().atMost(PATIENT).until(() -> cache.get("config/site/banner").isEmpty());
      await().atMost(PATIENT).until(() -> cache.get("config/site/theme").isEmpty());
    }
  }

  @Test
  void aNameWithASlashIsNoUser() throws IOException {
    try (GreetingService service = new GreetingService(client, 0, HOUR)) {
      assertThat(call(service, "POST", "/users/ada%2Fx/sessions")).startsWith("404 begin with");
    }
  }

  /** Returns the path of the session. */
  private String logIn(GreetingService service, String user) {
    String path = "/users/" + user + "/sessions";
    String answer = call(service, "POST", path);
    assertThat(answer).matches("201 \\S+ is login 1");
    return path + "/" + answer.split(" ", -1)[1];
  }

  private static String key(String session) {
    return session.replace("/users/", "user/").replace("/sessions/", "/session/");
  }

  private void awaitAnswer(GreetingService service, String session, String answer) {
    await()
        .atMost(PATIENT)
        .untilAsserted(() -> assertThat(call(service, "GET", session)).isEqualTo(answer));
  }

  private String call(GreetingService service, String method, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(service.url() + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    HttpResponse<String> response =
        http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    return response.statusCode() + " " + response.body().strip();
  }
}

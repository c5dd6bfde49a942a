package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
    properties = "server.address=127.0.0.1")
class ShopTest {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Value("${local.server.port}")
  private int port;

  @Autowired private StringRedisTemplate redis;
  @Autowired private SessionRepository<?> sessions;

  /** All that the application is told. */
  @DynamicPropertySource
  static void gateway(DynamicPropertyRegistry properties) {
    properties.add("spring.data.redis.url", () -> "redis://127.0.0.1:" + SilkKv.PORT);
  }

  private final class Browser {
    private String cookie = "none=";

    String get(String path) throws IOException, InterruptedException {
      URI page = URI.create("http://127.0.0.1:" + port + path);
      HttpResponse<String> answer =
          HTTP.send(
              HttpRequest.newBuilder(page).header("Cookie", cookie).build(),
              HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
      answer.headers().firstValue("Set-Cookie").ifPresent(set -> cookie = set.split(";")[0]);
      return answer.body();
    }
  }

  /** Half of all new ids lie in another shard than the old one. */
  @Test
  void aSessionKeepsItsContentsAndTtlUnderANewId() throws Exception {
    assertThat(sessions).isInstanceOf(RedisSessionRepository.class);
    for (int i = 0; i < 20; i++) {
      Browser user = new Browser();
      Browser former = new Browser();
      user.get("/cart/tea");
      former.cookie = user.cookie;

      user.get("/login/ada");

      assertThat(user.get("/me")).isEqualTo("ada with tea");
      assertThat(former.get("/me")).isEqualTo("nobody");
      if (i % 2 == 0) {
        former.cookie = user.cookie;
        user.get("/logout");
        assertThat(former.get("/me")).isEqualTo("nobody");
      }
    }
    assertThat(redis.keys("spring:session:*"))
        .hasSizeGreaterThanOrEqualTo(10)
        .allSatisfy(key -> assertThat(redis.getExpire(key)).isBetween(1L, 1801L));
  }

  /** Newer releases of Spring change the cache in the background. */
  @Test
  void aCacheRemembersAndForgetsAcrossShards() throws Exception {
    Browser user = new Browser();
    List<String> first = new ArrayList<>();
    for (String item : List.of("apple", "fig", "tea")) {
      first.add(user.get("/price/" + item));
    }
    await().until(() -> redis.keys("prices::*").size() == 3);
    assertThat(user.get("/price/tea")).isIn(first);
    assertThat(redis.getExpire("prices::tea")).isBetween(1L, 600L);

    user.get("/forget/fig");
    await().until(() -> !redis.hasKey("prices::fig"));
    assertThat(user.get("/price/apple")).isIn(first);

    user.get("/forget");
    await().until(() -> redis.keys("prices::*").isEmpty());
    assertThat(user.get("/price/tea")).isNotIn(first);
  }

  @Test
  void aKilledLeaderCostsNoLoginAndNoVisit() throws Exception {
    Map<String, Browser> users = new ConcurrentHashMap<>();
    Queue<Long> visits = new ConcurrentLinkedQueue<>();
    AtomicBoolean over = new AtomicBoolean();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> load = new ArrayList<>();
    for (char initial = 'a'; initial < 'i'; initial++) {
      String family = String.valueOf(initial);
      load.add(
          threads.submit(
              () -> {
                for (int i = 0; !over.get(); i++) {
                  Browser user = new Browser();
                  user.get("/cart/tea");
                  users.put(user.get("/login/" + family + i), user);
                  visits.add(Long.parseLong(user.get("/visit")));
                }
                return null;
              }));
    }

    try {
      awaitMore(visits, load);
      SilkKv.killLeader();
      awaitMore(visits, load);
    } finally {
      over.set(true);
      threads.shutdown();
    }

    for (Future<?> thread : load) {
      thread.get();
    }
    for (Map.Entry<String, Browser> user : users.entrySet()) {
      assertThat(user.getValue().get("/me")).isEqualTo(user.getKey() + " with tea");
    }
    assertThat(visits.stream().sorted())
        .isEqualTo(LongStream.rangeClosed(1, visits.size()).boxed().toList());
    assertThat(redis.opsForValue().get("visits")).isEqualTo(String.valueOf(visits.size()));
  }

  private static void awaitMore(Queue<Long> visits, List<Future<?>> load) {
    int wanted = visits.size() + 50;
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> visits.size() >= wanted || load.stream().anyMatch(Future::isDone));
  }
}

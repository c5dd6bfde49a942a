package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.jayway.jsonpath.JsonPath;
import io.silkkv.client.KvClient;
import io.silkkv.testkit.SilkKvExtension;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.web.client.RestClient;

@SpringBootTest(
    webEnvironment = WebEnvironment.RANDOM_PORT,
    properties = {"server.address=127.0.0.1", "silkkv.deadline=1m"})
@DirtiesContext
class NamesTest {
  @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

  @DynamicPropertySource
  static void endpoints(DynamicPropertyRegistry properties) {
    properties.add("silkkv.endpoints", silkkv::endpoint);
  }

  private RestClient http;

  @BeforeEach
  void connect(@LocalServerPort int port) {
    http = RestClient.create("http://127.0.0.1:" + port);
  }

  @Test
  void theServiceKeepsANameInSilkKvAndCountsItsCalls() {
    http.put().uri("/name").body("Ada").retrieve().toBodilessEntity();

    assertThat(get("/name")).isEqualTo("Ada");
    assertThat(silkkv.client().get("user/1/name").orElseThrow().valueText()).isEqualTo("Ada");
    String puts = get("/actuator/metrics/silkkv.client.calls?tag=operation:put");
    assertThat(JsonPath.<Double>read(puts, "$.measurements[0].value")).isEqualTo(1);
  }

  @Test
  void springFillsInAnAutowiredParameter(@Autowired KvClient bean, KvClient ofTheKit) {
    assertThat(ofTheKit).isSameAs(silkkv.client()).isNotSameAs(bean);
  }

  @Test
  void healthFollowsAnOutage() {
    await().atMost(Duration.ofMinutes(1)).until(() -> health("status").equals("UP"));
    silkkv.node().stop();
    try {
      assertThat(health("status")).isEqualTo("DOWN");
      assertThat(health("details.error")).contains(silkkv.endpoint());
    } finally {
      silkkv.node().restart();
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> health("status").equals("UP"));
  }

  private String health(String field) {
    return JsonPath.read(get("/actuator/health"), "$.components.silkkv." + field);
  }

  private String get(String path) {
    return http.get().uri(path).exchange((request, response) -> response.bodyTo(String.class));
  }
}

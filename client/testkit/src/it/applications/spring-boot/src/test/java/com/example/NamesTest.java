package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.silkkv.testkit.SilkKvExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.web.client.RestClient;

@SpringBootTest(
    webEnvironment = WebEnvironment.RANDOM_PORT,
    properties = "server.address=127.0.0.1")
@DirtiesContext
class NamesTest {
  @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

  @DynamicPropertySource
  static void endpoint(DynamicPropertyRegistry properties) {
    properties.add("silkkv.endpoint", silkkv::endpoint);
  }

  @Test
  void theServiceKeepsANameInSilkKv(@LocalServerPort int port) {
    RestClient http = RestClient.create("http://127.0.0.1:" + port);
    http.put().uri("/name").body("Ada").retrieve().toBodilessEntity();

    assertEquals("Ada", http.get().uri("/name").retrieve().body(String.class));
    assertEquals("Ada", silkkv.client().get("user/1/name").orElseThrow().valueText());
  }
}

package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.spring.SilkKvAutoConfiguration;
import io.silkkv.testkit.SilkKvContainer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;

/** The properties are those of production, which a service connection replaces. */
@SpringBootTest(
    classes = SilkKvAutoConfiguration.class,
    properties = {"silkkv.endpoints=127.0.0.1:1", "silkkv.token=secret", "silkkv.deadline=1m"})
class ServiceConnectionTest {
  private static final String IMAGE = System.getProperty("silkkv.image");

  @ServiceConnection static final SilkKvContainer silkkv = new SilkKvContainer(IMAGE);

  @AfterAll
  static void stop() {
    silkkv.stop();
  }

  @Test
  void theApplicationsClientCallsTheContainer(@Autowired KvClient bean) {
    bean.put("user/1/name", "Ada");

    try (KvClient direct = silkkv.newClient()) {
      assertThat(direct.get("user/1/name").orElseThrow().valueText()).isEqualTo("Ada");
    }
  }
}

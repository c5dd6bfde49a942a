package com.example;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.spring.SilkKvAutoConfiguration;
import io.silkkv.testkit.EmbeddedSilkKvCluster;
import io.silkkv.testkit.cluster.FaultyCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The embedded cluster works here without Testcontainers. */
class EndpointsOnlyTest {
  @Test
  void theClientDoesNotGoAroundItsEndpoint() {
    try (FaultyCluster cluster = new EmbeddedSilkKvCluster()) {
      cluster.start();
      int follower = cluster.leader().equals("n1") ? 1 : 0;
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(SilkKvAutoConfiguration.class))
          .withPropertyValues(
              "silkkv.endpoints=" + cluster.endpoints().get(follower),
              "silkkv.endpoints-only=true",
              "silkkv.deadline=1m")
          .run(
              context -> {
                KvClient client = context.getBean(KvClient.class);
                client.put("key", "1");
                cluster.links(FaultyCluster.CLIENTS, cluster.nodes().get(follower)).cut();

                assertThatThrownBy(() -> client.withDeadline(Duration.ofSeconds(1)).get("key"))
                    .isInstanceOf(KvException.DeadlineExceeded.class);
              });
    }
  }
}

package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.spring.SilkKvAutoConfiguration;
import io.silkkv.testkit.EmbeddedSilkKvCluster;
import io.silkkv.testkit.cluster.FaultyCluster;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;

/** The properties are those of production, which a service connection replaces. */
@SpringBootTest(
    properties = {"silkkv.endpoints=127.0.0.1:1", "silkkv.token=secret", "silkkv.deadline=1m"})
@DirtiesContext
class ClusterConnectionTest {
  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration(SilkKvAutoConfiguration.class)
  static class Clusters {
    @Bean
    @ServiceConnection
    EmbeddedSilkKvCluster cluster() {
      return new EmbeddedSilkKvCluster().withTls();
    }

    /** Without the annotation, it is neither started nor used. */
    @Bean
    EmbeddedSilkKvCluster other() {
      return new EmbeddedSilkKvCluster();
    }
  }

  @Test
  void theApplicationsClientOutlivesTheLeader(
      @Autowired KvClient bean, @Autowired @Qualifier("cluster") FaultyCluster cluster) {
    bean.put("user/1/name", "Ada");
    cluster.killLeader();

    assertThat(bean.get("user/1/name").orElseThrow().valueText()).isEqualTo("Ada");
  }
}

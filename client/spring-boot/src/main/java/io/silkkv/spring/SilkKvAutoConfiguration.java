package io.silkkv.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvException;
import io.silkkv.client.micrometer.KvMetrics;
import io.silkkv.testkit.cluster.FaultyCluster;
import java.time.Duration;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/**
 * Makes a {@link KvClient} from the properties {@code silkkv.*}, unless the application has its
 * own. Its calls are recorded where the application has Micrometer.
 */
@AutoConfiguration
@EnableConfigurationProperties(SilkKvProperties.class)
public final class SilkKvAutoConfiguration {
  private static final Log LOG = LogFactory.getLog(SilkKvAutoConfiguration.class);

  /** Independent of the calls' deadline, which may be far shorter than a cold start. */
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);

  SilkKvAutoConfiguration() {}

  @Bean
  static ConfigurationPropertiesBindHandlerAdvisor silkkvPackagedFiles(ResourceLoader resources) {
    return parent -> new PackagedFiles(parent, resources);
  }

  @Bean
  @ConditionalOnMissingBean
  KvClient silkkvClient(
      SilkKvProperties properties,
      ObjectProvider<ServiceEndpoint> service,
      ObjectProvider<KvClientCustomizer> customizers,
      Environment environment) {
    // No failure: the application may keep properties of its own under the same prefix.
    for (String name : SilkKvProperties.unknownIn(environment)) {
      LOG.warn("The SilkKV client ignores the unknown property " + name + "; check its spelling.");
    }
    KvClientBuilder builder = KvClient.builder();
    properties.applyTo(builder, service.getIfAvailable(), environment);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    KvClient client = builder.build();
    try {
      client.withDeadline(CONNECT_LIMIT).connect();
    } catch (KvException e) {
      LOG.warn(
          "Cannot connect to SilkKV yet; the first call will try again: "
              + e.getMessage()
              + ". Check silkkv.endpoints. Nodes with TLS need silkkv.tls.ca, and either"
              + " silkkv.tls.cert with silkkv.tls.key, or silkkv.token.");
    }
    return client;
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({ServiceConnection.class, FaultyCluster.class})
  @Import(ClusterConnections.class)
  static class TestClusters {}

  /** Micrometer Tracing and OpenTelemetry's agent both keep the trace id in the logging context. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MDC.class)
  static class Traces {
    /** First, so that a customizer of the application can replace it. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    KvClientCustomizer silkkvTraceIds() {
      return builder -> builder.traceIds(Traces::traceId);
    }

    private static @Nullable String traceId() {
      String id = MDC.get("traceId");
      return id == null ? MDC.get("trace_id") : id;
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static class Metrics {
    @Bean
    KvClientCustomizer silkkvMetrics(ObjectProvider<MeterRegistry> registries) {
      return builder -> registries.ifUnique(registry -> builder.listener(new KvMetrics(registry)));
    }
  }
}

package io.silkkv.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.micrometer.KvMetrics;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ResourceLoader;

/**
 * Makes a {@link KvClient} from the properties {@code silkkv.*}, unless the application has its
 * own. Its calls are recorded where the application has Micrometer.
 */
@AutoConfiguration
@EnableConfigurationProperties(SilkKvProperties.class)
public final class SilkKvAutoConfiguration {
  SilkKvAutoConfiguration() {}

  @Bean
  static ConfigurationPropertiesBindHandlerAdvisor silkkvPackagedFiles(ResourceLoader resources) {
    return parent -> new PackagedFiles(parent, resources);
  }

  @Bean
  @ConditionalOnMissingBean
  KvClient silkkvClient(
      SilkKvProperties properties, ObjectProvider<KvClientCustomizer> customizers) {
    KvClientBuilder builder = KvClient.builder();
    properties.applyTo(builder);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return builder.build();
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

package io.silkkv.spring;

import io.silkkv.client.KvClient;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Adds a {@link SilkKvLockRegistry} and a {@link SilkKvLockProvider}, each if the application has
 * its library, and no such bean of its own or from another starter. Replacing a bean would move the
 * locks to another store, and old and new instances would not exclude each other.
 */
@AutoConfiguration(after = SilkKvAutoConfiguration.class)
@ConditionalOnBean(SilkKvProperties.class)
@ConditionalOnProperty(name = "silkkv.locks.enabled", matchIfMissing = true)
@ConditionalOnSingleCandidate(KvClient.class)
public final class SilkKvLockAutoConfiguration {
  SilkKvLockAutoConfiguration() {}

  /** That class came with version 7, in which {@link LockRegistry} became generic. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(DistributedLock.class)
  static class Integration {
    @Bean
    static FallbackBean silkkvLockRegistryFallback() {
      return new FallbackBean(LockRegistry.class, Integration.class, "silkkvLockRegistry");
    }

    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    @Conditional(FallbackBean.NeededEarly.class)
    static SilkKvLockRegistry silkkvLockRegistry(KvClient client, SilkKvProperties properties) {
      return new SilkKvLockRegistry(client, properties.locks().prefix(), properties.locks().ttl());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ShedLock {
    @Bean
    static FallbackBean silkkvLockProviderFallback() {
      return new FallbackBean(LockProvider.class, ShedLock.class, "silkkvLockProvider");
    }

    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    @Conditional(FallbackBean.NeededEarly.class)
    static SilkKvLockProvider silkkvLockProvider(KvClient client, SilkKvProperties properties) {
      return new SilkKvLockProvider(client, properties.locks().jobPrefix());
    }
  }
}

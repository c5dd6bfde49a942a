package io.silkkv.spring;

import io.silkkv.client.KvClient;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Adds a {@link SilkKvLockRegistry} and a {@link SilkKvLockProvider}, each if the application has
 * its library and no such bean of its own.
 */
@AutoConfiguration(after = SilkKvAutoConfiguration.class)
@ConditionalOnBean(SilkKvProperties.class)
@ConditionalOnSingleCandidate(KvClient.class)
public final class SilkKvLockAutoConfiguration {
  SilkKvLockAutoConfiguration() {}

  /** That class came with version 7, in which {@link LockRegistry} became generic. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(DistributedLock.class)
  static class Integration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    SilkKvLockRegistry silkkvLockRegistry(KvClient client, SilkKvProperties properties) {
      return new SilkKvLockRegistry(client, properties.locks().prefix(), properties.locks().ttl());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ShedLock {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    SilkKvLockProvider silkkvLockProvider(KvClient client, SilkKvProperties properties) {
      return new SilkKvLockProvider(client, properties.locks().jobPrefix());
    }
  }
}

package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.spring.SilkKvAutoConfiguration;
import io.silkkv.spring.SilkKvLockAutoConfiguration;
import io.silkkv.spring.SilkKvLockProvider;
import io.silkkv.spring.SilkKvLockRegistry;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** Whose locks an application gets beside other auto-configurations. */
class OtherStartersTest {
  private static final String OUR_REGISTRY = "silkkvLockRegistry";
  private static final String OUR_PROVIDER = "silkkvLockProvider";

  @AutoConfiguration(after = SilkKvLockAutoConfiguration.class)
  @AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
  static class LastRegistry {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    @ConditionalOnProperty(name = "other.enabled", matchIfMissing = true)
    DefaultLockRegistry otherRegistry() {
      return new DefaultLockRegistry();
    }
  }

  @AutoConfiguration(after = SilkKvLockAutoConfiguration.class)
  @Import(Provider.class)
  static class LaterProvider {}

  @AutoConfiguration(before = SilkKvLockAutoConfiguration.class)
  static class EarlierProvider extends Provider {}

  static class Provider {
    @Bean
    @ConditionalOnMissingBean
    LockProvider otherProvider() {
      return wanted -> Optional.empty();
    }
  }

  @AutoConfiguration(after = {SilkKvLockAutoConfiguration.class, LaterProvider.class})
  @ConditionalOnBean(LockProvider.class)
  static class Dependent {
    @Bean
    @ConditionalOnBean(type = "org.springframework.integration.support.locks.LockRegistry")
    String dependent(LockRegistry<?> registry) {
      return registry.toString();
    }
  }

  private static ApplicationContextRunner with(Class<?>... starters) {
    return new ApplicationContextRunner()
        .withBean(KvClient.class, () -> KvClient.builder().endpoint("127.0.0.1:1").build())
        .withConfiguration(
            AutoConfigurations.of(SilkKvAutoConfiguration.class, SilkKvLockAutoConfiguration.class))
        .withConfiguration(AutoConfigurations.of(starters));
  }

  private static void assertLocks(
      ApplicationContextRunner application, String registry, String provider) {
    application.run(
        context -> {
          assertThat(context).getBeanNames(LockRegistry.class).containsExactly(registry);
          assertThat(context).getBeanNames(LockProvider.class).containsExactly(provider);
        });
  }

  @Test
  void eachBeanGivesWayOnItsOwnInAnyOrder() {
    assertLocks(with(LastRegistry.class), "otherRegistry", OUR_PROVIDER);
    assertLocks(with(LaterProvider.class), OUR_REGISTRY, "otherProvider");
    assertLocks(with(EarlierProvider.class), OUR_REGISTRY, "otherProvider");
    assertLocks(
        with(LastRegistry.class, LaterProvider.class, Dependent.class),
        "otherRegistry",
        "otherProvider");
  }

  @Test
  void withoutARivalBothCanBeInjectedByTheirOwnTypes() {
    record Service(SilkKvLockRegistry registry, SilkKvLockProvider provider) {}
    assertLocks(with().withBean(Service.class), OUR_REGISTRY, OUR_PROVIDER);
  }

  @Test
  void aBeanThatNeedsAQualifierIsNoRival() {
    with()
        .withBean(
            DefaultLockRegistry.class,
            DefaultLockRegistry::new,
            bean -> bean.setAutowireCandidate(false))
        .run(context -> assertThat(context).hasBean(OUR_REGISTRY));
  }

  @Test
  void aStarterThatDependsOnLocksSeesThem() {
    with(Dependent.class).run(context -> assertThat(context).hasBean("dependent"));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aRivalThatIsOffLeavesOursAndAMissedConditionIsReported(CapturedOutput log) {
    assertLocks(
        with(LastRegistry.class, Dependent.class).withPropertyValues("other.enabled=false"),
        OUR_REGISTRY,
        OUR_PROVIDER);
    assertThat(log).contains("Dependent.dependent", "silkkv.locks.preferred=true");
  }

  @Test
  void propertiesPreferThemOrTurnThemOff() {
    assertLocks(
        with(LastRegistry.class, LaterProvider.class)
            .withPropertyValues("silkkv.locks.preferred=true"),
        OUR_REGISTRY,
        OUR_PROVIDER);
    with()
        .withPropertyValues("silkkv.locks.enabled=false")
        .run(
            context ->
                assertThat(context)
                    .doesNotHaveBean(LockRegistry.class)
                    .doesNotHaveBean(LockProvider.class));
  }
}

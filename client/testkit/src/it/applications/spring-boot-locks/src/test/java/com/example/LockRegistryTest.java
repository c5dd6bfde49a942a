package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvLock;
import io.silkkv.spring.SilkKvAutoConfiguration;
import io.silkkv.spring.SilkKvLockAutoConfiguration;
import io.silkkv.spring.SilkKvLockRegistry;
import io.silkkv.testkit.SilkKvExtension;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

@Timeout(120)
class LockRegistryTest {
  @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

  private static SilkKvLockRegistry registry(KvClient client) {
    return new SilkKvLockRegistry(client, "locks/", Duration.ofSeconds(10));
  }

  @Test
  void aLockIsReentrantAndBelongsToItsThread(KvClient client) {
    SilkKvLockRegistry registry = registry(client);
    Lock lock = registry.obtain("order");
    lock.lock();
    assertThat(registry.obtain("order").tryLock()).isTrue();

    lock.unlock();
    assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).isFalse();
    assertThatThrownBy(CompletableFuture.runAsync(lock::unlock)::join)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    assertThat(CompletableFuture.supplyAsync(() -> registry.held("order")).join()).isPresent();

    lock.unlock();
    assertThat(client.get("locks/order")).isEmpty();
    assertThat(registry.held("order")).isEmpty();
  }

  @Test
  void aKeyWhoseTextDiffersAmongInstancesNamesNoLock(KvClient client) {
    SilkKvLockRegistry registry = registry(client);

    assertThatThrownBy(() -> registry.obtain(new byte[] {7})).hasMessageContaining("byte[]");
    assertThatThrownBy(() -> registry.held(new Object())).hasMessageContaining("give a String");
    Lock lock = registry.obtain(7L);
    lock.lock();
    assertThat(registry.held("7")).isPresent();
    lock.unlock();
  }

  @Test
  void aLostLockIsReportedAndCanBeTakenAgainWithAHigherToken(KvClient client) {
    SilkKvLockRegistry registry = registry(client);
    Lock lock = registry.obtain("lost");
    lock.lock();
    KvLock first = registry.held("lost").orElseThrow();
    client.delete("locks/lost");
    first.lost().join();

    assertThat(lock.tryLock()).isFalse();
    assertThat(lock.tryLock()).isTrue();
    assertThat(registry.held("lost").orElseThrow().token()).isGreaterThan(first.token());

    client.delete("locks/lost");
    assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
  }

  @Test
  void onlyTheInterruptibleCallsEndAtAnInterrupt(KvClient client) {
    Lock lock = registry(client).obtain("interrupted");
    Thread.currentThread().interrupt();
    lock.lock();
    lock.unlock();

    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void eachBeanNeedsItsLibraryAndGivesWayToTheApplications() {
    ApplicationContextRunner application =
        new ApplicationContextRunner()
            .withConfiguration(
                AutoConfigurations.of(
                    SilkKvAutoConfiguration.class, SilkKvLockAutoConfiguration.class))
            .withPropertyValues("silkkv.endpoints=" + silkkv.endpoint());

    application.run(
        context ->
            assertThat(context)
                .hasSingleBean(LockRegistry.class)
                .hasSingleBean(LockProvider.class));
    application
        .withClassLoader(new FilteredClassLoader("net.javacrumbs"))
        .withBean(DefaultLockRegistry.class)
        .run(
            context ->
                assertThat(context)
                    .doesNotHaveBean(SilkKvLockRegistry.class)
                    .doesNotHaveBean(LockProvider.class));
  }
}

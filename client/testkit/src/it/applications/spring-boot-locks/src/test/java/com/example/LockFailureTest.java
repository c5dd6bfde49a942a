package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvLock;
import io.silkkv.spring.SilkKvLockProvider;
import io.silkkv.spring.SilkKvLockRegistry;
import io.silkkv.testkit.SilkKvExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Both kinds of locks through outages and refusals, which their libraries do not report. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class LockFailureTest {
  @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

  private static final Duration DAY = Duration.ofDays(1);

  @Test
  void aHolderThatIsToldOfItsLossFreesTheKeyWithoutUnlocking(KvClient client) {
    var registry = new SilkKvLockRegistry(client, "locks/", Duration.ofSeconds(10));
    Lock lock = registry.obtain("leader");
    lock.lock();
    KvLock term = registry.held("leader").orElseThrow();
    client.delete("locks/leader");
    term.lost().join();
    // As after a late renewal.
    client.put("locks/leader", new String(term.value(), UTF_8), DAY);

    assertThat(lock.tryLock()).isFalse();

    await().atMost(Duration.ofMinutes(1)).until(() -> client.get("locks/leader").isEmpty());
  }

  @Test
  void aRepeatedRefusalIsLoggedOnce(KvClient client, CapturedOutput log) {
    client.put("locks/data", "without a TTL");
    Lock lock = new SilkKvLockRegistry(client, "locks/", DAY).obtain("data");

    assertThatThrownBy(lock::tryLock).isInstanceOf(KvException.InvalidRequest.class);
    assertThatThrownBy(lock::lock).isInstanceOf(KvException.InvalidRequest.class);

    assertThat(log)
        .containsOnlyOnce("Cannot take a lock under locks/: the key")
        .doesNotContain("locks/data");
  }

  @Test
  void anExtensionAndAWaitOutlastAnOutageButAnEndedLockDoesNot(CapturedOutput log) {
    try (KvClient client = KvClient.builder().endpoint(silkkv.endpoint()).build()) {
      client.withDeadline(Duration.ofMinutes(1)).put("warm", "up");
      var provider = new SilkKvLockProvider(client, "jobs/");
      SimpleLock lasting = job(provider, "lasting", Instant.now());
      SimpleLock ended = job(provider, "ended", Instant.now().minus(DAY));
      Lock lock = new SilkKvLockRegistry(client, "locks/", DAY).obtain("patient");

      silkkv.node().stop();
      var extension =
          CompletableFuture.supplyAsync(
              () -> lasting.extend(DAY, Duration.ZERO), LockFailureTest::start);
      var wait = CompletableFuture.runAsync(lock::lock, LockFailureTest::start);
      try {
        assertThatThrownBy(() -> ended.extend(DAY, Duration.ZERO))
            .isInstanceOf(KvException.DeadlineExceeded.class);
      } finally {
        silkkv.node().restart();
      }

      assertThat(extension.join()).isPresent();
      wait.join();
      assertThat(log).contains("Cannot extend the lock of the job ended");
    }
  }

  private static SimpleLock job(SilkKvLockProvider provider, String name, Instant began) {
    return provider.lock(new LockConfiguration(began, name, DAY, Duration.ZERO)).orElseThrow();
  }

  private static void start(Runnable task) {
    new Thread(task).start();
  }
}

package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.spring.SilkKvLockProvider;
import io.silkkv.testkit.SilkKvExtension;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** ShedLock's own conformance tests, and what the provider adds. */
class ShedLockTest extends AbstractExtensibleLockProviderIntegrationTest {
  @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

  private KvClient client;
  private SilkKvLockProvider provider;

  @BeforeEach
  void connect(KvClient given) {
    client = given;
    client.deletePrefix("jobs/");
    provider = new SilkKvLockProvider(client, "jobs/");
  }

  @Override
  protected SilkKvLockProvider getLockProvider() {
    return provider;
  }

  @Override
  protected void assertUnlocked(String name) {
    assertThat(client.get("jobs/" + name)).isEmpty();
  }

  @Override
  protected void assertLocked(String name) {
    assertThat(client.get("jobs/" + name)).isPresent();
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aRunThatHasLostItsLockIsFencedAndReported(CapturedOutput log) {
    SimpleLock late = provider.lock(lockConfig("report")).orElseThrow();
    SilkKvLockProvider.Fence old = provider.fence("report").orElseThrow();
    client.delete("jobs/report");
    provider.lock(lockConfig("report")).orElseThrow();

    assertThat(provider.fence("report").orElseThrow().token()).isGreaterThan(old.token());
    assertThat(client.commit(old.guard(KvBatch.create()).put("a", "b")).applied()).isFalse();
    late.unlock();
    assertLocked("report");
    assertThat(log).contains("The job report has outlasted its lock");
  }
}

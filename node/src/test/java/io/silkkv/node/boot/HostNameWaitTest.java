package io.silkkv.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.platform.config.NodeAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HostNameWaitTest {
  private final AtomicLong now = new AtomicLong();

  @Test
  void aStartWaitsJustUntilItsNameResolves() {
    awaitNameThatResolvesAfter(Duration.ZERO);
    assertThat(now).hasValue(0);
    awaitNameThatResolvesAfter(Duration.ofSeconds(10));
    assertThat(now).hasValue(Duration.ofSeconds(10).toNanos());
  }

  @Test
  void aNameThatStaysUnknownEndsTheStartSoThatASupervisorTriesAgain() {
    assertThatThrownBy(() -> awaitNameThatResolvesAfter(HostNameWait.LIMIT.plusSeconds(1)))
        .hasMessageContaining("the host name kv1 does not resolve")
        .isInstanceOfSatisfying(
            StartException.class, e -> assertThat(e.exitCode()).isEqualTo(StartException.IN_USE));
  }

  private void awaitNameThatResolvesAfter(Duration time) {
    HostNameWait.await(
        new NodeAddress("kv1", 7400),
        address -> now.get() >= time.toNanos(),
        now::get,
        () -> now.addAndGet(Duration.ofSeconds(1).toNanos()));
  }
}

package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SendWindowTest {
  private static final long MILLI = 1_000_000;

  private final SendWindow window = new SendWindow(0);

  @Test
  void itIsFullByRequestsOrByBytes() {
    for (int i = 0; i < SendWindow.MAX_REQUESTS; i++) {
      assertThat(window.isOpen()).isTrue();
      window.sent(1, 0);
    }
    assertThat(window.isOpen()).isFalse();
    window.ended(1, 0);
    window.ended(1, 0);

    window.sent(SendWindow.MAX_BYTES, 0);
    assertThat(window.isOpen()).isFalse();
    window.ended(SendWindow.MAX_BYTES, 0);
    assertThat(window.isOpen()).isTrue();
  }

  @Test
  void afterAFailureItWaitsForAHeartbeatAndThenForOneAcceptedRequest() {
    window.sent(1, 0);
    window.ended(1, 0);
    window.suspend(0);
    assertThat(window.epoch()).isOne();
    assertThat(window.isOpen()).isFalse();

    window.resume();
    assertThat(window.isOpen()).isTrue();
    window.sent(1, 0);
    assertThat(window.isOpen()).isFalse();

    window.accepted();
    assertThat(window.isOpen()).isTrue();
  }

  @Test
  void theFirstSetbacksCostNoPauseAndManyAtMostATenthOfASecond() {
    window.moved(5);
    assertThat(window.pauseLeft(5)).isZero();

    for (int i = 0; i < 10_000; i++) {
      window.moved(5);
    }
    assertThat(window.pauseLeft(5)).isEqualTo(100 * MILLI);
  }

  @Test
  void silenceCountsFromTheLastAnswerWhileARequestWaits() {
    window.sent(1, 10);
    window.sent(1, 20);
    assertThat(window.silentNanos(50)).isEqualTo(40);
    window.ended(1, 60);
    assertThat(window.silentNanos(65)).isEqualTo(5);
    window.ended(1, 70);
    assertThat(window.silentNanos(99)).isZero();
  }
}

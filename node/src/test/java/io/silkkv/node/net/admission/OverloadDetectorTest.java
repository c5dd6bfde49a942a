package io.silkkv.node.net.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OverloadDetectorTest {
  private final OverloadDetector overload = new OverloadDetector(0);
  private long now;

  private void periods(int count, Runnable call) {
    for (int period = 0; period < count; period++) {
      for (int i = 0; i < 100; i++) {
        call.run();
      }
      now += Duration.ofMillis(500).toNanos();
      overload.tick(now);
    }
  }

  private void prompt() {
    overload.served(0);
  }

  private void heldUp() {
    overload.served(Duration.ofSeconds(1).toNanos());
  }

  @Test
  void twoSecondsOfLongWaitsBeginItAndTwoWithoutEndIt() {
    periods(3, this::heldUp);
    assertThat(overload.isOverloaded()).isFalse();
    periods(1, this::heldUp);
    periods(3, this::prompt);
    assertThat(overload.isOverloaded()).isTrue();

    periods(1, () -> {});

    assertThat(overload.isOverloaded()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"LIMIT", "STALL", "EXPIRED", "CLOSED"})
  void refusalsWithoutWaitingAreNone(Shed reason) {
    periods(
        20,
        () -> {
          overload.count(reason, 1, true);
          overload.waited(0);
        });

    assertThat(overload.isOverloaded()).isFalse();
    assertThat(overload.shed(reason)).isEqualTo(2_000);
  }

  @Test
  void longWaitsCountAlsoIfTheirCallsFail() {
    periods(4, () -> overload.waited(Duration.ofSeconds(1).toNanos()));

    assertThat(overload.isOverloaded()).isTrue();
  }

  @Test
  void staleCallsAreToComeBackAsTheNodeHasTimeForThem() {
    assertThat(overload.retryMillis(1_000, now)).isZero();

    periods(6, this::heldUp);

    assertThat(overload.retryMillis(200, now)).isEqualTo(1_000);
    assertThat(overload.retryMillis(200, now)).isEqualTo(2_000);
    assertThat(overload.retryMillis(2_000, now)).isEqualTo(5_000);
  }

  @Test
  void aPeriodBetweenTwoBatchesDoesNotSendCallersAwayForGood() {
    for (int batch = 0; batch < 6; batch++) {
      periods(1, this::heldUp);
      periods(1, () -> {});
    }

    assertThat(overload.retryMillis(50, now)).isBetween(400L, 700L);
  }

  @Test
  void repeatedStallsAreNone() {
    for (int stall = 0; stall < 10; stall++) {
      periods(2, this::heldUp);
      periods(1, this::prompt);
      assertThat(overload.isOverloaded()).isFalse();
    }
  }

  @Test
  void shedBackgroundCallsAreCountedButDoNotKeepItUp() {
    periods(4, () -> overload.count(Shed.WAITING, 1, true));
    assertThat(overload.isOverloaded()).isTrue();

    periods(4, () -> overload.count(Shed.BACKGROUND, 1, false));

    assertThat(overload.isOverloaded()).isFalse();
    assertThat(overload.shed(Shed.BACKGROUND)).isEqualTo(400);
  }
}

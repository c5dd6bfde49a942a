package io.silkkv.ops.bench.availability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WindowTest {
  private static long at(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void theSilenceStartsAtTheLastSuccessBeforeTheWindow() {
    Window window = new Window(at(100));
    window.success(at(90), at(350));
    window.success(at(340), at(360));
    assertThat(window.silenceMillis(at(361))).isEqualTo(250);
  }

  @Test
  void aSilenceThatHasNotEndedLastsUntilNow() {
    Window window = new Window(at(100));
    window.success(at(90), at(110));
    assertThat(window.silenceMillis(at(2_110))).isEqualTo(2_000);
  }

  @Test
  void failuresEndNoSilenceAndHaveNoLatency() {
    Window window = new Window(at(0));
    window.failure();
    assertThat(window.silenceMillis(at(400))).isEqualTo(400);
    assertThat(window.failed()).isEqualTo(1);
    assertThat(window.done()).isZero();
    assertThat(window.latencyMillis(99)).isNaN();
  }

  @Test
  void anAnswerThatOvertakesAnotherDoesNotMoveTheLastSuccessBack() {
    Window window = new Window(at(0));
    window.success(at(0), at(50));
    window.success(at(0), at(40));
    window.success(at(0), at(90));
    assertThat(window.silenceMillis(at(90))).isEqualTo(50);
  }

  @Test
  void latenciesAreThoseOfTheCallsThatEndedInIt() {
    Window window = new Window(at(0));
    for (int i = 0; i < 98; i++) {
      window.success(at(i), at(i + 1));
    }
    window.success(at(10), at(110));
    window.success(at(10), at(110));
    assertThat(window.latencyMillis(50)).isBetween(0.99, 1.01);
    assertThat(window.latencyMillis(99)).isBetween(99.0, 101.0);
  }
}

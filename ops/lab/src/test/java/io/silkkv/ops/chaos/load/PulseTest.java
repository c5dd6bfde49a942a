package io.silkkv.ops.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PulseTest {
  private long now = 77;
  private final Pulse pulse = new Pulse(() -> now);

  private static long millis(long millis) {
    return 77 + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void countsSecondsAndTimesWithoutSuccess() {
    pulse.done(millis(90), millis(100));
    pulse.done(millis(100), millis(140));
    pulse.failed(millis(1_200), true);
    pulse.failed(millis(1_300), false);
    pulse.done(millis(1_500), millis(2_640));
    now = millis(4_000);
    List<Pulse.Second> seconds = pulse.seconds();
    assertThat(seconds).hasSize(4);
    assertThat(seconds.get(0).done()).isEqualTo(2);
    assertThat(seconds.get(1).unknown()).isEqualTo(1);
    assertThat(seconds.get(1).failed()).isEqualTo(1);
    assertThat(seconds.get(1).p50()).isNaN();
    assertThat(seconds.get(2).done()).isEqualTo(1);
    assertThat(seconds.get(2).p99()).isBetween(1.1e6, 1.2e6);
    assertThat(pulse.gaps())
        .extracting(Pulse.Gap::seconds)
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo(2.5), last -> assertThat(last).isEqualTo(1.36));
  }

  @Test
  void theTimeAfterTheLoadIsNoGap() {
    pulse.done(millis(90), millis(100));
    now = millis(200);
    pulse.end();
    now = millis(60_000);
    assertThat(pulse.gaps()).isEmpty();
  }
}

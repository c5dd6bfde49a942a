package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MapLatencyTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private final MapLatency latency = new MapLatency();

  @Test
  void slowAnswersStretchTimeoutsAndPausesUpToABound() {
    latency.answered(MILLI, 0);
    assertThat(latency.timeoutNanos(0)).isEqualTo(SECOND);

    latency.answered(500 * MILLI, 0);
    assertThat(latency.timeoutNanos(0)).isEqualTo(2 * SECOND);
    assertThat(latency.pauseNanos(0)).isEqualTo(2 * SECOND);

    latency.answered(30 * SECOND, 0);
    assertThat(latency.timeoutNanos(0)).isEqualTo(4 * SECOND);
  }

  @Test
  void itFallsWithQuickAnswersAndWithTime() {
    latency.answered(800 * MILLI, 0);
    latency.answered(MILLI, 0);

    assertThat(latency.nanos(0)).isEqualTo(400 * MILLI);
    assertThat(latency.nanos(20 * SECOND)).isZero();
  }

  @Test
  void onlyTimeoutsAtAllNodesMeanThatTheyAreBusy() {
    latency.failed(SECOND, 3, 0);
    latency.failed(SECOND, 3, 0);
    assertThat(latency.nanos(0)).isZero();

    latency.failed(SECOND, 3, 0);
    assertThat(latency.nanos(0)).isEqualTo(SECOND);
  }

  @Test
  void nodesThatRefuseConnectionsAreNotBusy() {
    for (int request = 0; request < 10; request++) {
      latency.failed(MILLI, 3, 0);
    }

    assertThat(latency.nanos(0)).isZero();
  }
}

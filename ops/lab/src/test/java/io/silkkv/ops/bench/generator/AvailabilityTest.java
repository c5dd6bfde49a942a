package io.silkkv.ops.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.Metric;
import org.junit.jupiter.api.Test;

class AvailabilityTest {
  private static final long SECOND = 1_000_000_000;

  private long now = -5;
  private final Availability availability = new Availability(now, 10);

  /** Successes at equal distances, from now on. */
  private void steady(double seconds, int perSecond) {
    for (int i = 0; i < seconds * perSecond; i++) {
      availability.success(now);
      now += SECOND / perSecond;
    }
  }

  private Double figure(Metric metric) {
    availability.end(now);
    return availability.figures().get(metric);
  }

  @Test
  void theLongestTimeWithoutASuccessIsFoundAndWhenTheRateIsBack() {
    steady(3, 1000);
    availability.fault(now);
    now += 3 * SECOND / 2;
    steady(1, 200);
    steady(4.5, 1000);

    assertThat(figure(Metric.UNAVAILABLE_MS)).isEqualTo(1500);
    // Slow for a second after the silence; the half second that counts may begin in it.
    assertThat(figure(Metric.RATE_BACK_MS)).isBetween(2300.0, 2520.0);
  }

  @Test
  void silenceBeforeTheFaultIsNotItsEffect() {
    now += SECOND;
    steady(4, 1000);
    availability.fault(now);
    steady(5, 1000);

    assertThat(figure(Metric.UNAVAILABLE_MS)).isEqualTo(1);
    assertThat(figure(Metric.RATE_BACK_MS)).isZero();
  }

  @Test
  void aRateThatDoesNotComeBackIsUnknown() {
    steady(3, 1000);
    availability.fault(now);
    steady(7, 100);

    assertThat(figure(Metric.UNAVAILABLE_MS)).isEqualTo(10);
    assertThat(figure(Metric.RATE_BACK_MS)).isNaN();
  }

  @Test
  void silenceUntilTheEndCountsUntilTheEnd() {
    steady(4, 1000);
    availability.fault(now);
    now += 6 * SECOND;

    assertThat(figure(Metric.UNAVAILABLE_MS)).isEqualTo(6000);
    assertThat(figure(Metric.RATE_BACK_MS)).isNaN();
  }

  @Test
  void withoutAFaultThereAreNoFigures() {
    steady(1, 1000);

    assertThat(availability.figures()).isEmpty();
  }
}

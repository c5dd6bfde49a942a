package io.silkkv.raftsm.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerTest {
  private static final long TIMEOUT = 4_800;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # sheddable, socket, elapsed, forecast wait and service, has time
          true,  9000, 4799,     ,     , true
          true,     0, 4800,     ,     , false
          true,  1000, 1000, 2000,  500, true
          true,  1001, 1000, 2000,  500, false
          true,     0, 1200,    0, 9000, true
          true,     0, 1201,    0, 9000, false
          true,     0,    0, 9000,    0, false
          false, 9000, 4799, 9000, 9000, true
          false,    0, 4800,    0,    0, false
          """)
  void hasTimeUntilItsDeadlineUnlessAStandingQueueWouldMakeItLate(
      boolean sheddable, long socket, long elapsed, Long wait, Long service, boolean expected) {
    var caller =
        new Caller(null, this, Caller.WritePriority.ORDINARY, sheddable, 0, TIMEOUT, socket);
    WaitEstimator.Forecast queue = wait == null ? null : new WaitEstimator.Forecast(wait, service);

    assertThat(caller.hasTime(elapsed, queue)).isEqualTo(expected);
  }
}

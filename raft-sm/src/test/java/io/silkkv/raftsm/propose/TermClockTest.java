package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TermClockTest {
  private long term = 1;
  private long wallMillis = 10_000_000;
  private long nanos = Long.MAX_VALUE - 5;
  private final TermClock clock =
      new TermClock(() -> term, () -> Instant.ofEpochMilli(wallMillis), () -> nanos);

  @ParameterizedTest
  @ValueSource(longs = {-3_600_000, 3_600_000})
  void aStepOfTheWallClockShowsOnlyInTheNextTerm(long step) {
    assertThat(clock.millis()).isEqualTo(10_000_000);
    wallMillis += step;
    nanos += 7_000_000;
    assertThat(clock.millis()).isEqualTo(10_000_007);

    term++;
    assertThat(clock.millis()).isEqualTo(wallMillis);
  }
}

package io.silkkv.raftsm.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockPausesTest {
  private final ClockPauses pauses = new ClockPauses();

  @Test
  void aStampWaitsForAllOlderPausesAndNoYoungerOne() {
    assertThat(pauses.whenUnpaused(0)).isDone();
    pauses.pause(1, 10);
    pauses.pause(2, 20);
    var first = pauses.whenUnpaused(30);
    pauses.pause(3, 40);

    pauses.resume(2);
    assertThat(first).isNotDone();
    pauses.resume(1);
    assertThat(first).isDone();

    var second = pauses.whenUnpaused(50);
    assertThat(second).isNotDone();
    pauses.resume(3);
    assertThat(second).isDone();
  }
}

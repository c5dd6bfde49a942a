package io.silkkv.ops.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class QuiescenceTest {
  private final Quiescence aftermath = new Quiescence();

  private int secondsUntilOver(List<Double> cores) {
    int seconds = 1;
    while (!aftermath.isOver(cores)) {
      seconds++;
    }
    return seconds;
  }

  @Test
  void endsWhenAllSystemsHaveBeenIdleForAWhile() {
    assertThat(secondsUntilOver(List.of(0.2, 0.3))).isEqualTo(12);
  }

  @Test
  void startsAnewWhenASystemWorksAgain() {
    for (int second = 0; second < 11; second++) {
      assertThat(aftermath.isOver(List.of(0.2, 0.2))).isFalse();
    }
    assertThat(aftermath.isOver(List.of(0.2, 1.1))).isFalse();
    assertThat(secondsUntilOver(List.of(0.2, 0.2))).isEqualTo(12);
  }

  @Test
  void doesNotWaitForeverForASystemThatIsNeverIdle() {
    assertThat(secondsUntilOver(List.of(0.2, 0.9))).isEqualTo(60);
  }

  @Test
  void doesNotWaitForProcessesThatTellNothing() {
    assertThat(secondsUntilOver(List.of(Double.NaN))).isEqualTo(12);
  }
}

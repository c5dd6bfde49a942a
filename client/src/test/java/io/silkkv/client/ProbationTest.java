package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProbationTest {
  private final Probation probation = new Probation();

  private int answersAfterAFault(long now) {
    assertThat(probation.passes(false, now)).isFalse();
    assertThat(probation.passes(false, now)).isFalse();
    int answers = 1;
    while (!probation.passes(true, now)) {
      answers++;
    }
    return answers;
  }

  @Test
  void eachRelapseAsksForMoreAnswersUntilThePathHasBeenHealthyForAMinute() {
    assertThat(probation.passes(true, 0)).isTrue();
    assertThat(IntStream.range(0, 6).map(i -> answersAfterAFault(0)))
        .containsExactly(1, 8, 16, 32, 64, 64);
    assertThat(answersAfterAFault(Probation.RELAPSE_NANOS)).isOne();
  }
}

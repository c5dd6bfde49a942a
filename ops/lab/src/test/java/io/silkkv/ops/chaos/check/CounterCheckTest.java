package io.silkkv.ops.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.chaos.history.Counter;
import org.junit.jupiter.api.Test;

class CounterCheckTest {
  private final Counter counter = new Counter("c");

  @Test
  void everyAcknowledgedIncrementCountsOnceAndUnknownOnesOnceOrNot() {
    counter.acknowledged(0, 1);
    counter.acknowledged(1, 2);
    counter.unknown();
    assertThat(CounterCheck.check(counter, 2)).isEmpty();
    assertThat(CounterCheck.check(counter, 3)).isEmpty();
  }

  @Test
  void aLostIncrementIsFound() {
    counter.acknowledged(0, 1);
    counter.acknowledged(1, 2);
    assertThat(CounterCheck.check(counter, 1))
        .singleElement()
        .extracting(Finding::text)
        .asString()
        .contains("c is 1", "1 are lost");
  }

  @Test
  void anIncrementThatNobodyMadeIsFound() {
    counter.acknowledged(0, 1);
    counter.unknown();
    assertThat(CounterCheck.check(counter, 3))
        .singleElement()
        .extracting(Finding::text)
        .asString()
        .contains("only 1 increment was");
  }

  @Test
  void aStepThatTwoWorkersMadeIsFound() {
    counter.acknowledged(0, 1);
    counter.acknowledged(4, 1);
    assertThat(CounterCheck.check(counter, 1))
        .singleElement()
        .extracting(Finding::text)
        .asString()
        .contains("workers 0 and 4", "step to 1");
  }
}

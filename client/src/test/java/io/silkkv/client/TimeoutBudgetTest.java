package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TimeoutBudgetTest {
  private final TimeoutBudget budget = new TimeoutBudget(10);

  @Test
  void aBurstExtendsTimeoutsUntilNoAttemptHasNeededThatForAWhile() {
    for (int i = 0; i < TimeoutBudget.BURST; i++) {
      assertThat(budget.factor(0)).isOne();
      budget.overrun(0);
    }
    budget.overrun(39);
    assertThat(budget.factor(78)).isEqualTo(TimeoutBudget.EXTENSION);
    assertThat(budget.factor(79)).isOne();
  }

  @Test
  void rareTimeoutsExtendNothing() {
    for (long now = 0; now < 4000; now += 10) {
      budget.overrun(now);
      assertThat(budget.factor(now)).isOne();
    }
  }
}

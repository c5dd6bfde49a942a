package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryBudgetTest {
  private long now;

  private static int hedgesAfter(int reads, RetryBudget budget) {
    for (int i = 0; i < reads; i++) {
      budget.countRead();
    }
    int hedges = 0;
    for (; budget.allowsHedge(); hedges++) {
      budget.payHedge();
    }
    return hedges;
  }

  @Test
  void readsEarnTheirShareOfHedgesUpToABurst() {
    RetryBudget budget = new RetryBudget(1_000, 5, () -> now);

    assertThat(hedgesAfter(19, budget)).isZero();
    assertThat(hedgesAfter(1, budget)).isOne();
    assertThat(hedgesAfter(100, budget)).isEqualTo(5);
    assertThat(hedgesAfter(100_000, budget)).isEqualTo(RetryBudget.HEDGE_BURST);
  }

  @Test
  void hedgesTakeTheTokensOfRetries() {
    RetryBudget budget = new RetryBudget(3, 100, () -> now);

    assertThat(IntStream.range(0, 1_000).map(i -> hedgesAfter(1, budget)).sum())
        .isEqualTo(RetryBudget.MIN_BURST);
    now += RetryBudget.NANOS_PER_TOKEN;
    assertThat(hedgesAfter(0, budget)).isOne();
  }
}

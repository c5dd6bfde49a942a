package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HedgeBudgetTest {
  private long now;
  private final HedgeBudget budget = new HedgeBudget(5, () -> now);

  private int hedgesAfter(int reads) {
    for (int i = 0; i < reads; i++) {
      budget.countRead();
    }
    int hedges = 0;
    for (; budget.allowsOne(); hedges++) {
      budget.spend();
    }
    return hedges;
  }

  @Test
  void readsEarnTheirShareUpToABurst() {
    assertThat(hedgesAfter(19)).isZero();
    assertThat(hedgesAfter(1)).isOne();
    assertThat(hedgesAfter(100)).isEqualTo(5);
    assertThat(hedgesAfter(100_000)).isEqualTo(HedgeBudget.BURST);
  }

  @Test
  void aPauseAndARestEnd() {
    budget.pause();
    budget.rest("n2");
    now += HedgeBudget.REST_NANOS - 1;
    assertThat(hedgesAfter(100)).isZero();
    assertThat(budget.rests("n2")).isTrue();
    assertThat(budget.rests("n3")).isFalse();
    now++;
    assertThat(hedgesAfter(0)).isEqualTo(5);
    assertThat(budget.rests("n2")).isFalse();
  }
}

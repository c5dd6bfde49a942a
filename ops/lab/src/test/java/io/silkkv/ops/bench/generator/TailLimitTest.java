package io.silkkv.ops.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import org.junit.jupiter.api.Test;

class TailLimitTest {
  private final Drive thousandCalls = Drive.steady(ClusterOp.PUT, 100, 10);

  @Test
  void aRunIsGivenUpWhenTooManyOfAllItsCallsWereSlow() {
    TailLimit limit = new TailLimit(thousandCalls.untilP99Exceeds(100));
    for (int i = 0; i < 20; i++) {
      limit.count(100_000_000, true);
      limit.count(101_000_000, true);
    }
    assertThat(limit.isBroken()).isFalse();
    limit.count(101_000_000, true);
    assertThat(limit.isBroken()).isTrue();
  }

  @Test
  void aFailureEndsOnlyARunWithALimit() {
    TailLimit limited = new TailLimit(thousandCalls.untilP99Exceeds(100));
    TailLimit free = new TailLimit(thousandCalls);
    limited.count(1, false);
    free.count(1, false);

    assertThat(limited.isBroken()).isTrue();
    assertThat(free.isBroken()).isFalse();
  }
}

package io.silkkv.ops.bench.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BisectionTest {
  @ParameterizedTest
  @ValueSource(doubles = {70, 400, 1000, 1400})
  void findsTheLimitToATenth(double limit) throws Exception {
    assertThat(Bisection.find(1000, rate -> rate <= limit, rate -> rate <= limit))
        .isBetween(0.9 * limit, limit);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void oneStallDoesNotLowerTheResult(int stalledRun) throws Exception {
    AtomicInteger runs = new AtomicInteger();
    Bisection.Attempt attempt = rate -> runs.incrementAndGet() != stalledRun && rate <= 800;

    assertThat(Bisection.find(1000, attempt, attempt)).isBetween(720.0, 800.0);
  }

  @Test
  void theLongRunDecides() throws Exception {
    assertThat(Bisection.find(1000, rate -> rate <= 800, rate -> rate <= 500))
        .isBetween(375.0, 500.0);
    assertThat(Bisection.find(1000, rate -> true, rate -> false)).isZero();
  }
}

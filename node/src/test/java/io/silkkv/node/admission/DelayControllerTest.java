package io.silkkv.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.function.DoubleUnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** 500 calls a second, half of them writes whose latency depends on the pressure. */
class DelayControllerTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  private long millis;
  private final DelayController controller =
      new DelayController(() -> Instant.ofEpochMilli(millis));

  /** Returns the pressure at the end. Latencies spread evenly up to the given milliseconds. */
  private double run(double seconds, DoubleUnaryOperator slowestWrite) {
    RandomGenerator random = seeded.random();
    for (int tick = 0; tick < seconds * 10; tick++) {
      for (int call = 0; call < 25; call++) {
        double nanos = 1e6 * slowestWrite.applyAsDouble(controller.pressure());
        controller.record(true, (long) (nanos * (call + random.nextDouble()) / 25));
        controller.record(false, (long) (20_000 / controller.pressure()));
      }
      millis += 100;
      controller.tick(100_000_000);
    }
    return controller.pressure();
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.2, 5, 200})
  void harmlessWorkGetsTheMostOnAnyMachine(double calm) {
    assertThat(run(1, pressure -> calm)).isOne();
    assertThat(run(4, pressure -> calm)).isEqualTo(DelayController.LEAST_PRESSURE);
  }

  @ParameterizedTest
  @ValueSource(doubles = {10, 200})
  void harmfulWorkIsHeldWhereCallsTakeAboutTwiceAsLong(double calm) {
    DoubleUnaryOperator harm = pressure -> calm * (0.75 + 0.25 / pressure);
    for (int minute = 0; minute < 10; minute++) {
      double pressure = run(minute == 0 ? 20 : 60, harm);
      assertThat(harm.applyAsDouble(pressure) / calm).isBetween(1.2, 2.3);
    }
  }

  @Test
  void workOnAnotherNodeThatReactsHalfASecondLateDoesNotMakeItSwing() {
    Deque<Double> heard = new ArrayDeque<>(Collections.nCopies(5, 1.0));
    for (int tick = 0; tick < 290; tick++) {
      double slowdown = 0.75 + 0.25 / heard.remove();
      heard.add(run(0.1, pressure -> 10 * slowdown));
      if (tick >= 100) {
        assertThat(heard.getLast()).isBetween(0.1, 0.6);
      }
    }
  }

  @Test
  void aSlowdownWithAnotherCauseHoldsTheBackgroundOnlyBriefly() {
    assertThat(run(5, pressure -> 5)).isLessThan(0.1);
    assertThat(run(1, pressure -> 50)).isOne();
    assertThat(run(5, pressure -> 50)).isLessThan(0.1);
  }

  @Test
  void onePauseChangesLittle() {
    assertThat(run(5, pressure -> 5)).isLessThan(0.1);
    assertThat(run(0.1, pressure -> 120)).isLessThan(0.1);
  }

  @Test
  void aCalibrationAtABadMomentIsCorrected() {
    assertThat(run(5, pressure -> 500)).isLessThan(0.1);
    assertThat(run(35, pressure -> 7.5 + 2.5 / pressure)).isGreaterThan(0.15);
  }
}

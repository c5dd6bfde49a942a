package io.silkkv.ops.bench.peaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.RateVerdict;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.DoubleFunction;
import org.junit.jupiter.api.Test;

class RateSearchTest {

  /** The rates that a slice tries, if bursts and steady rates end as the functions say. */
  private static String slice(
      int first, DoubleFunction<RateVerdict> burst, DoubleFunction<RateVerdict> steady)
      throws Exception {
    StringJoiner tried = new StringJoiner(" ");
    Optional<Peaks> held =
        RateSearch.throughSlice(
            new Peaks("burst", first, 6, 1, 4, 0, 3, 9, 2, 100),
            new RateSearch.Attempts() {
              @Override
              public RateVerdict sample(Peaks step) {
                return prove(step);
              }

              @Override
              public RateVerdict prove(Peaks step) {
                assertThat(step.round())
                    .isEqualTo(
                        step.name().equals("burst") ? new PeakPeriod(6, 4) : new PeakPeriod(10, 0));
                tried.add(step.name().substring(0, 1) + Math.round(step.rate()));
                return (step.idleSeconds() > 0 ? burst : steady).apply(step.rate());
              }
            });
    return tried + ": " + held.map(Peaks::rate).orElse(0.0);
  }

  @Test
  void aSliceFindsItsHighestBurstAndThenASteadyRateBelowIt() throws Exception {
    assertThat(
            slice(
                8,
                rate -> rate <= 16 ? RateVerdict.HELD : RateVerdict.SLOW,
                rate -> rate <= 4 ? RateVerdict.HELD : RateVerdict.RISING))
        .isEqualTo("b8 b16 b32 s16 s8 s4: 4.0");
  }

  @Test
  void aSliceGoesDownFromABurstThatWasTooHigh() throws Exception {
    assertThat(
            slice(
                8,
                rate -> rate <= 2 ? RateVerdict.HELD : RateVerdict.FAILED,
                rate -> RateVerdict.HELD))
        .isEqualTo("b8 b4 b2 s2: 2.0");
  }

  @Test
  void aSliceTriesNoRateBelowAQuarterOfItsFirst() throws Exception {
    assertThat(slice(64, rate -> RateVerdict.SLOW, rate -> RateVerdict.HELD))
        .isEqualTo("b64 b32 b16: 0.0");
    assertThat(
            slice(
                64,
                rate -> rate <= 32 ? RateVerdict.HELD : RateVerdict.SLOW,
                rate -> RateVerdict.SLOW))
        .isEqualTo("b64 b32 s32 s16: 0.0");
  }

  @Test
  void aSliceGivesUpAtASteadyRateWithoutATrend() throws Exception {
    assertThat(
            slice(
                8,
                rate -> rate <= 8 ? RateVerdict.HELD : RateVerdict.SLOW,
                rate -> RateVerdict.UNPROVEN))
        .isEqualTo("b8 b16 s8: 0.0");
  }
}

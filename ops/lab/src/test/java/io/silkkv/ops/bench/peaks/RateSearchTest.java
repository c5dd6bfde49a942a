package io.silkkv.ops.bench.peaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.RateVerdict;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.DoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RateSearchTest {

  /** The rates that a slice tries, if bursts and steady rates end as the functions say. */
  private static String slice(
      int first, DoubleFunction<RateVerdict> burst, DoubleFunction<RateVerdict> steady)
      throws Exception {
    return slice(first, 1, burst, steady);
  }

  private static String slice(
      int first, int tries, DoubleFunction<RateVerdict> burst, DoubleFunction<RateVerdict> steady)
      throws Exception {
    StringJoiner tried = new StringJoiner(" ");
    Set<Peaks> seen = new HashSet<>();
    Optional<Peaks> held =
        RateSearch.throughSlice(
            new Peaks("burst", first, 6, 1, 4, 0, 3, 9, 2, 100),
            tries,
            step -> {
              assertThat(seen.add(step)).as("a try has rounds of its own").isTrue();
              boolean isBurst = step.name().startsWith("burst");
              assertThat(step.round())
                  .isEqualTo(isBurst ? new PeakPeriod(6, 4) : new PeakPeriod(10, 0));
              tried.add(step.name().substring(0, 1) + Math.round(step.rate()));
              return (isBurst ? burst : steady).apply(step.rate());
            });
    return tried + ": " + held.map(Peaks::rate).orElse(0.0);
  }

  @Test
  void mostOfItsTriesDecideABurst() throws Exception {
    Iterator<RateVerdict> verdicts =
        Stream.of(false, true, true, true, false, false)
            .map(kept -> kept ? RateVerdict.HELD : RateVerdict.SLOW)
            .iterator();

    assertThat(slice(8, 3, _ -> verdicts.next(), _ -> RateVerdict.HELD))
        .isEqualTo("b8 b8 b8 b16 b16 b16 s8: 8.0");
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

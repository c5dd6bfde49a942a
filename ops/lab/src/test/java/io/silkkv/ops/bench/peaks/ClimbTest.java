package io.silkkv.ops.bench.peaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.Hold;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.DoubleFunction;
import org.junit.jupiter.api.Test;

class ClimbTest {
  private final List<Double> proved = new ArrayList<>();

  /** The rate that is held out of 1, 2, 4 and so on, if the trials end as listed. */
  private Optional<Double> climb(Hold... outcomes) throws Exception {
    Iterator<Hold> next = List.of(outcomes).iterator();
    return Climb.from(
            new Peaks("burst", 1, 6, 1, 4, 0, 3, 9, 2, 100),
            new Climb.Trials() {
              @Override
              public Hold sample(Peaks step) {
                return next.next();
              }

              @Override
              public Hold prove(Peaks step) {
                proved.add(step.rate());
                return next.next();
              }
            })
        .map(Peaks::rate);
  }

  @Test
  void ratesAreProvedFromTheTopUntilOneIsHeld() throws Exception {
    assertThat(climb(Hold.UNPROVEN, Hold.UNPROVEN, Hold.RISING, Hold.SLOW, Hold.RISING, Hold.HELD))
        .contains(2.0);
    assertThat(proved).containsExactly(4.0, 2.0);
  }

  @Test
  void aRateThatWasHeldOnTheWayUpNeedsNoProof() throws Exception {
    assertThat(climb(Hold.UNPROVEN, Hold.HELD, Hold.UNPROVEN, Hold.FAILED, Hold.SLOW))
        .contains(2.0);
    assertThat(proved).containsExactly(4.0);
  }

  @Test
  void aRateWithoutProofIsNotHeld() throws Exception {
    assertThat(climb(Hold.UNPROVEN, Hold.SLOW, Hold.UNPROVEN)).isEmpty();
  }

  /** The rates that a slice tries, if bursts and steady rates end as the functions say. */
  private static String slice(int first, DoubleFunction<Hold> burst, DoubleFunction<Hold> steady)
      throws Exception {
    StringJoiner tried = new StringJoiner(" ");
    Optional<Peaks> held =
        Climb.throughSlice(
            new Peaks("burst", first, 6, 1, 4, 0, 3, 9, 2, 100),
            new Climb.Trials() {
              @Override
              public Hold sample(Peaks step) {
                return prove(step);
              }

              @Override
              public Hold prove(Peaks step) {
                assertThat(step.round())
                    .isEqualTo(
                        step.name().equals("burst") ? new Stretch(6, 4) : new Stretch(10, 0));
                tried.add(step.name().substring(0, 1) + Math.round(step.rate()));
                return (step.valleySeconds() > 0 ? burst : steady).apply(step.rate());
              }
            });
    return tried + ": " + held.map(Peaks::rate).orElse(0.0);
  }

  @Test
  void aSliceFindsItsHighestBurstAndThenASteadyRateBelowIt() throws Exception {
    assertThat(
            slice(
                8,
                rate -> rate <= 16 ? Hold.HELD : Hold.SLOW,
                rate -> rate <= 4 ? Hold.HELD : Hold.RISING))
        .isEqualTo("b8 b16 b32 s16 s8 s4: 4.0");
  }

  @Test
  void aSliceGoesDownFromABurstThatWasTooHigh() throws Exception {
    assertThat(slice(8, rate -> rate <= 2 ? Hold.HELD : Hold.FAILED, rate -> Hold.HELD))
        .isEqualTo("b8 b4 b2 s2: 2.0");
  }

  @Test
  void aSliceTriesNoRateBelowAQuarterOfItsFirst() throws Exception {
    assertThat(slice(64, rate -> Hold.SLOW, rate -> Hold.HELD)).isEqualTo("b64 b32 b16: 0.0");
    assertThat(slice(64, rate -> rate <= 32 ? Hold.HELD : Hold.SLOW, rate -> Hold.SLOW))
        .isEqualTo("b64 b32 s32 s16: 0.0");
  }

  @Test
  void aSliceGivesUpAtASteadyRateWithoutATrend() throws Exception {
    assertThat(slice(8, rate -> rate <= 8 ? Hold.HELD : Hold.SLOW, rate -> Hold.UNPROVEN))
        .isEqualTo("b8 b16 s8: 0.0");
  }
}

package io.silkkv.ops.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.load.data.OracleStatistics;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.report.MedianRoundsTest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RerunsTest {
  private static LoadResult round(long errors, long wrong, String... invalid) {
    LoadResult any = MedianRoundsTest.measurement("a", "open", 1, 1, errors, List.of()).load();
    return new LoadResult(
        true,
        1,
        any.operations(),
        List.of(),
        new OracleStatistics(1, wrong, List.of()),
        List.of(invalid),
        List.of());
  }

  @Test
  void onlyTwoInvalidRoundsWithoutFailedCallsOrWrongReadsAreReplaced() {
    LoadResult late = round(0, 0, "late");
    assertThat(
            Stream.of(round(0, 0), round(1, 0, "late"), round(0, 1, "wrong"), late, late, late)
                .map(new Reruns(3)::replaces))
        .containsExactly(false, false, false, true, true, false);
    assertThat(new Reruns(2).replaces(late)).isFalse();
  }

  @Test
  void aRoundOnANoisyHostIsReplacedUnlessACallFailed() {
    Reruns reruns = new Reruns(3);
    assertThat(reruns.replaces(round(0, 0), 1)).isFalse();
    assertThat(reruns.replaces(round(1, 0), 20)).isFalse();
    assertThat(reruns.replaces(round(0, 0), 20)).isTrue();
  }
}

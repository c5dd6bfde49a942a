package io.silkkv.ops.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SpeedFiguresTest {
  private final SpeedFigures figures = new SpeedFigures();

  private void add(SpeedStep step, String system, long operations, double seconds, double cpu) {
    figures.add(
        step, system, new StepAnswer(operations, seconds, cpu, 0, 0, 0, 0, new TreeMap<>()));
  }

  @Test
  void theRatioIsTheMedianOfTheRoundsEachWithItsNeighbour() {
    add(SpeedStep.SCAN, "ours", 100, 1, 0.001);
    add(SpeedStep.SCAN, "theirs", 100, 1, 0.002);
    // A disturbed round: both are slow.
    add(SpeedStep.SCAN, "ours", 10, 1, 0.001);
    add(SpeedStep.SCAN, "theirs", 20, 1, 0.001);
    add(SpeedStep.SCAN, "ours", 300, 2, 0.003);
    add(SpeedStep.SCAN, "theirs", 100, 1, 0.001);
    List<SpeedFigures.Verdict> verdicts = figures.verdicts("ours", "theirs");
    assertThat(verdicts).hasSize(1);
    SpeedFigures.Verdict verdict = verdicts.get(0);
    assertThat(verdict.ratio()).isEqualTo(1);
    assertThat(verdict.least()).isEqualTo(0.5);
    assertThat(verdict.most()).isEqualTo(1.5);
    assertThat(verdict.rounds()).isEqualTo(3);
    assertThat(verdict.ours()).isEqualTo(new SpeedFigures.Line(100, 10));
    assertThat(verdict.theirs()).isEqualTo(new SpeedFigures.Line(100, 20));
    assertThat(verdict.met()).isTrue();
  }

  @Test
  void aMissedTargetIsCalledMissed() {
    add(SpeedStep.READ_CACHED, "ours", 99, 1, 1);
    add(SpeedStep.READ_CACHED, "theirs", 100, 1, 1);
    add(SpeedStep.FILL_100, "ours", 81, 1, 1);
    add(SpeedStep.FILL_100, "theirs", 100, 1, 1);
    List<SpeedFigures.Verdict> verdicts = figures.verdicts("ours", "theirs");
    assertThat(verdicts).extracting(SpeedFigures.Verdict::met).containsExactly(false, true);
    assertThat(new SpeedReport(verdicts, Map.of(), new TreeMap<>()).result().document().text(120))
        .contains("read-cached", "0.99", ">= 1.0", "MISSED", "1 of 2 targets met");
  }

  @Test
  void aStepThatOnlyOneHasDoneHasNoVerdict() {
    add(SpeedStep.SCAN, "ours", 1, 1, 1);
    assertThat(figures.verdicts("ours", "theirs")).isEmpty();
  }

  @Test
  void aPlanWithNonsenseIsRefused() {
    Path dir = Path.of("x");
    assertThatThrownBy(() -> SpeedPlan.of(List.of("scam"), 3, 10_000, 10_000, 1, dir))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("did you mean 'scan'?");
    assertThatThrownBy(() -> SpeedPlan.of(List.of(), 0, 10_000, 10_000, 1, dir))
        .hasMessageContaining("--rounds");
    assertThatThrownBy(() -> SpeedPlan.of(List.of(), 1, 9, 10_000, 1, dir))
        .hasMessageContaining("--keys");
    assertThat(SpeedPlan.of(List.of(), 1, 10_000, 10_000, 1, dir).steps())
        .containsExactly(SpeedStep.values());
  }

  @Test
  void aQuarterOfTheDataFitsIntoTheSmallCacheAndAllOfItIntoTheLarge() {
    SpeedPlan plan = SpeedPlan.of(List.of(), 1, 1_000_000, 10_000, 1, Path.of("x"));
    assertThat(plan.uncached().cacheBytes()).isEqualTo(116_000_000 / 4);
    assertThat(plan.cached().cacheBytes()).isGreaterThan(116_000_000);
  }
}

package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The last level has 8000 bytes, so level 5 may have 1000, and level 4 is not needed. */
class AppendedRunsTest {
  private static final CompactionOptions OPTIONS = Tree.options(0, 2);

  private final Tree tree = new Tree().filled(6, 80);

  private CompactionContext now(boolean peak, Set<Long> damaged) {
    return Tree.context(
        tree.levels(),
        peak ? CompactionContext.Load.PEAK : CompactionContext.Load.LOW,
        damaged,
        LiveSequences.NONE,
        0);
  }

  private Compaction levelZeroJob(boolean peak, Set<Long> damaged) {
    while (tree.levels().tables(0).size() < 4) {
      tree.table(0, "0000", "9999", 250);
    }
    return CompactionPolicy.ofLevelZero(now(peak, damaged), OPTIONS).orElseThrow();
  }

  private Compaction deepJob(Set<Long> damaged) {
    return Tree.due(now(false, damaged), OPTIONS).get(0);
  }

  @Test
  void aBaseLevelThatKeepsUpIsRewritten() {
    tree.filled(5, 10);

    assertThat(levelZeroJob(true, Set.of()).outputLevel()).isEqualTo(5);
  }

  @Test
  void aBaseLevelThatIsBehindGetsARunAboveItInAPeakOnly() {
    tree.filled(5, 11);

    assertThat(levelZeroJob(true, Set.of()).outputLevel()).isEqualTo(4);
    assertThat(levelZeroJob(true, Set.of()).overlapped()).isEmpty();
    assertThat(levelZeroJob(false, Set.of()).outputLevel()).isEqualTo(5);
    assertThat(levelZeroJob(true, Set.of(1L)).outputLevel()).isEqualTo(5);
  }

  @Test
  void aSmallRunIsFilledFirst() {
    tree.filled(5, 11).filled(4, 4);

    assertThat(levelZeroJob(true, Set.of()).outputLevel()).isEqualTo(4);
  }

  @Test
  void theLastRunThatMayBeIsRewritten() {
    tree.filled(5, 10).filled(4, 10);
    assertThat(levelZeroJob(true, Set.of()).outputLevel()).isEqualTo(3);

    tree.filled(3, 10);
    assertThat(levelZeroJob(true, Set.of()).outputLevel()).isEqualTo(3);
  }

  @Test
  void allRunsOfARangeAreCompactedInOneJob() {
    tree.filled(5, 10).filled(4, 10).filled(3, 20);
    Compaction job = deepJob(Set.of());

    assertThat(job.level()).isEqualTo(3);
    assertThat(job.inputs()).hasSize(2);
    assertThat(job.between()).hasSize(2).allSatisfy(run -> assertThat(run).hasSize(1));
    assertThat(job.outputLevel()).isEqualTo(6);
    assertThat(job.overlapped()).hasSize(8);
  }

  @Test
  void noOlderTableStaysAboveTheResult() {
    long newest = tree.table(3, "1000", "2000", 5000);
    long middle = tree.table(4, "1900", "3000", 100);
    long oldest = tree.table(5, "2900", "4000", 100);
    tree.table(5, "5000", "9000", 100);

    assertThat(Tree.numbers(deepJob(Set.of()).tables())).startsWith(newest, middle, oldest);
  }

  @Test
  void tablesSinkIntoAClearedRangeBeforeLevelZeroOverlapsThem() {
    tree.table(5, "5000", "9999", 100);
    tree.filled(4, 4);
    for (int i = 0; i < 4; i++) {
      tree.table(0, "0000", "9999", 250);
    }

    Compaction job = Tree.due(now(true, Set.of()), OPTIONS).get(0);

    assertThat(job.reason()).isEqualTo(Compaction.Reason.SINK);
    assertThat(job.inputs()).hasSize(2);
    assertThat(job.outputLevel()).isEqualTo(5);
  }

  @Test
  void aDamagedTreeIsCompactedLevelByLevel() {
    tree.filled(5, 10).filled(4, 10).filled(3, 10);
    Compaction job = deepJob(Set.of(1L));

    assertThat(job.outputLevel()).isEqualTo(job.level() + 1);
  }

  @Test
  void debtIsOneMergeOfAllRuns() {
    Levels levels = tree.filled(5, 10).filled(4, 10).filled(3, 20).levels();

    assertThat(CompactionDebt.bytes(levels, SpaceBudget.EAGER_RATIO, OPTIONS))
        .isEqualTo(3000 + 8000 * 3 / 4);
  }

  @Test
  void aRunThatCountsAsDebtIsDueHoweverSmall() {
    Levels levels = tree.filled(5, 10).filled(4, 1).levels();
    LevelTargets targets = LevelTargets.of(levels, OPTIONS);
    assertThat(targets.bytes(4)).isGreaterThan(100);
    assertThat(CompactionDebt.bytes(levels, SpaceBudget.EAGER_RATIO, OPTIONS)).isPositive();

    assertThat(deepJob(Set.of()).outputLevel()).isEqualTo(6);
  }
}

package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The levels below level 0. */
class PolicyDeepTest {
  private final Tree tree = new Tree();

  private CompactionContext now() {
    return Tree.rest(tree.levels());
  }

  private Compaction pick(CompactionContext now) {
    return Tree.first(now).orElseThrow();
  }

  @Test
  void settledTreeIsLeftAlone() {
    tree.filled(4, 10).filled(5, 20).filled(6, 200);
    assertThat(Tree.first(now())).isEmpty();
  }

  @Test
  void lastLevelMayHaveAnySize() {
    tree.table(6, "a", "z", Long.MAX_VALUE / 2);
    assertThat(Tree.first(now())).isEmpty();
  }

  @Test
  void tableThatIsCheapestToMoveGoesFirst() {
    tree.table(5, "a", "c", 900);
    long cheap = tree.table(5, "d", "f", 900);
    tree.table(6, "a", "b", 3000);
    long met = tree.table(6, "e", "k", 500);
    Compaction picked = pick(now());
    assertThat(Tree.numbers(picked.inputs())).containsExactly(cheap);
    assertThat(Tree.numbers(picked.overlapped())).containsExactly(met);
    assertThat(picked.outputLevel()).isEqualTo(6);
  }

  @Test
  void deletionsMakeATableWorthMore() {
    tree.table(5, "a", "c", 900, 0, 0);
    long dense = tree.table(5, "d", "f", 900, 4, 0);
    tree.table(6, "a", "b", 500);
    tree.table(6, "e", "k", 600);
    assertThat(Tree.numbers(pick(now()).inputs())).containsExactly(dense);
  }

  @Test
  void levelThatIsMostOverItsTargetComesFirstButNotIntoAFullOne() {
    // Level 4 is 3 times its target, level 5 twice.
    tree.filled(4, 30).filled(5, 40).filled(6, 200);
    assertThat(pick(now()).level()).as("what moves into level 5 must move on").isEqualTo(5);
    Tree other = new Tree().filled(4, 30).filled(5, 22).filled(6, 200);
    assertThat(pick(Tree.rest(other.levels())).level()).isEqualTo(4);
  }

  @Test
  void unnecessaryLevelIsEmptiedWhenNothingElseIsDue() {
    Tree shrunk = new Tree().filled(3, 2).filled(5, 12).filled(6, 90);
    assertThat(pick(Tree.rest(shrunk.levels())).level()).isEqualTo(5);
    Tree settled = new Tree().filled(3, 2).filled(5, 9).filled(6, 90);
    Compaction drain = pick(Tree.rest(settled.levels()));
    assertThat(drain.level()).isEqualTo(3);
    assertThat(drain.isMove(1000)).isTrue();
  }

  @Test
  void jobsRunSideBySideOnDisjointRanges() {
    tree.filled(5, 30).filled(6, 90);
    CompactionContext now = now();
    List<Compaction> jobs = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      Compaction next = pick(now);
      for (Compaction other : jobs) {
        assertThat(next.outputsMayOverlap(other)).isFalse();
        assertThat(next.tables()).doesNotContainAnyElementsOf(other.tables());
      }
      jobs.add(next);
      now = Tree.running(now, next);
    }
  }

  @Test
  void baseLevelThatIsFarTooLargeIsCompactedAlternatelyWithLevelZeroAndThenBeforeIt() {
    tree.filled(5, 20).filled(6, 90);
    for (int i = 0; i < 4; i++) {
      tree.table(0, "0", "9", 300);
    }
    assertThat(urgentLevels()).containsExactly(0);

    tree.table(5, "x", "y", 100);
    assertThat(urgentLevels()).containsExactly(0, 5);

    tree.table(5, "z", "z", 6000);
    assertThat(urgentLevels()).containsExactly(5);
  }

  private List<Integer> urgentLevels() {
    return CompactionPolicy.rank(now(), Tree.OPTIONS).stream()
        .filter(Candidate::isUrgent)
        .map(due -> due.job().level())
        .toList();
  }

  @Test
  void maxJobBytesDecidesWhetherNeighboursComeAlong() {
    tree.table(5, "b", "c", 500);
    tree.table(5, "d", "e", 500);
    tree.table(5, "f", "g", 500);
    tree.table(6, "a", "k", 900);

    assertThat(inputsOfAJobOfAtMost(2400)).hasSize(3);
    assertThat(inputsOfAJobOfAtMost(2399)).hasSize(1);
  }

  private List<TableMetadata> inputsOfAJobOfAtMost(long bytes) {
    EngineOptions options =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.LEVEL_BASE_BYTES, 1 << 10)
            .set(EngineOption.MAX_JOB_BYTES, bytes)
            .build();
    return Tree.due(now(), options).get(0).inputs();
  }

  @Test
  void neighboursThatOverlapNothingMoreComeAlongWhileTheJobIsBounded() {
    tree.table(5, "b", "c", 500);
    tree.table(5, "d", "e", 500);
    tree.table(5, "f", "g", 500);
    tree.table(6, "a", "k", 900);
    Compaction picked = pick(now());
    assertThat(picked.inputs()).hasSize(3);
    assertThat(picked.bytes()).isLessThanOrEqualTo(Tree.OPTIONS.get(EngineOption.MAX_JOB_BYTES));
    Tree large = new Tree();
    large.table(5, "b", "c", 500);
    large.table(5, "d", "e", 500);
    large.table(5, "f", "g", 500);
    large.table(6, "a", "k", 2000);
    assertThat(pick(Tree.rest(large.levels())).inputs()).hasSize(1);
  }

  @Test
  void tableOfDeletionsIsCompactedThoughNoLevelIsTooLarge() {
    tree.filled(6, 90);
    long dense = tree.table(5, "0100", "0200", 100, 5, 0);
    tree.table(5, "0300", "0400", 100, 4, 0);
    Compaction picked = pick(now());
    assertThat(Tree.numbers(picked.inputs())).containsExactly(dense);
    assertThat(picked.reason()).isEqualTo(Reason.TOMBSTONES);
  }

  @Test
  void tableWhoseRangeDeletionsCoverMuchIsCompactedToo() {
    tree.filled(6, 90);
    tree.covering(5, "0300", "0400", 100, 49);
    assertThat(Tree.first(now())).isEmpty();
    long covering = tree.covering(5, "0100", "0200", 100, 50);
    assertThat(Tree.numbers(pick(now()).inputs())).containsExactly(covering);
  }

  @Test
  void deletionsOnTheLastLevelGoWhenNoViewNeedsThem() {
    long table = tree.table(6, "a", "z", 100, 1, 0);
    Levels levels = tree.levels();
    CompactionContext held =
        Tree.context(levels, CompactionContext.Load.LOW, Set.of(), LiveSequences.of(5), 0);
    assertThat(Tree.first(held)).isEmpty();
    Compaction picked = pick(now());
    assertThat(Tree.numbers(picked.inputs())).containsExactly(table);
    assertThat(picked.outputLevel()).isEqualTo(6);
    assertThat(picked.isMove(Long.MAX_VALUE)).isFalse();
  }

  @Test
  void oldTableMovesTowardsTheLastLevelAndStaysThere() {
    tree.filled(6, 90);
    long old = tree.table(5, "0100", "0200", 100, 0, 500);
    tree.table(6, "z", "z", 100, 0, 500);
    assertThat(Tree.first(Tree.at(tree.levels(), 1499))).isEmpty();
    Compaction picked = pick(Tree.at(tree.levels(), 1500));
    assertThat(Tree.numbers(picked.inputs())).containsExactly(old);
    assertThat(picked.reason()).isEqualTo(Reason.AGE);
  }

  @Test
  void moveIsRefusedWhereItWouldOverlapTooMuchBelowOrKeepDeadDeletions() {
    tree.filled(6, 30);
    tree.table(4, "0000", "9999", 100);
    Levels levels = tree.levels();
    Compaction wide = new Compaction(levels, 4, 5, levels.tables(4), List.of(), Reason.SIZE);
    assertThat(wide.isMove(2999)).isFalse();
    assertThat(wide.isMove(3000)).isTrue();
    Tree deletions = new Tree();
    deletions.table(4, "a", "b", 100, 1, 0);
    Levels alone = deletions.levels();
    assertThat(
            new Compaction(alone, 4, 5, alone.tables(4), List.of(), Reason.SIZE)
                .isMove(Long.MAX_VALUE))
        .isFalse();
  }

  @Test
  void outputsEndWhereTheyWouldOverlapTooMuchOfTheLevelBelow() {
    tree.filled(6, 30);
    tree.table(4, "0000", "9999", 100);
    Levels levels = tree.levels();
    Compaction compaction = new Compaction(levels, 4, 5, levels.tables(4), List.of(), Reason.SIZE);
    OutputSplitter cuts = new OutputSplitter(compaction, null, Tree.OPTIONS);
    int outputs = 1;
    int keys = 0;
    // A small table over the whole range: by size alone it would be one.
    for (int key = 0; key < 10_000; key += 10) {
      if (cuts.before(
          io.silkkv.engine.api.Slice.utf8(String.format("%04d", key)),
          keys == 0 ? 0 : 1 + keys / 100)) {
        outputs++;
        keys = 0;
      }
      keys++;
    }
    assertThat(outputs).as("30 tables below, at most 10 for each").isBetween(3, 4);
  }
}

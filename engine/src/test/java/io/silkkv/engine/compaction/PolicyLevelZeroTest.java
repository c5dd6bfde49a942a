package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.LiveSequences;
import io.silkkv.engine.version.TableMetadata;
import io.silkkv.engine.volume.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Level 0, mostly of a leveled tree. */
class PolicyLevelZeroTest {
  private final Tree tree = new Tree();

  private Compaction pick(CompactionContext now) {
    return next(now).orElseThrow();
  }

  private static Optional<Compaction> next(CompactionContext now) {
    return Tree.due(now, Tree.OPTIONS).stream().filter(job -> job.level() == 0).findFirst();
  }

  private CompactionContext now() {
    return Tree.rest(tree.levels());
  }

  @Test
  void nothingIsPickedBelowTheTrigger() {
    tree.table(0, "a", "z", 100);
    tree.table(0, "a", "z", 100);
    tree.table(0, "a", "z", 100);
    assertThat(next(now())).isEmpty();
  }

  @Test
  void oldestGoesWithAllThatItOverlapsThroughOthers() {
    long oldest = tree.table(0, "a", "c", 100);
    long apart = tree.table(0, "x", "z", 100);
    long second = tree.table(0, "c", "e", 100);
    long third = tree.table(0, "e", "g", 100);
    tree.table(6, "p", "q", 100);
    long met = tree.table(6, "f", "h", 100);
    Compaction picked = pick(now());
    assertThat(Tree.numbers(picked.inputs()))
        .containsExactly(third, second, oldest)
        .doesNotContain(apart);
    assertThat(Tree.numbers(picked.overlapped())).containsExactly(met);
    assertThat(picked.outputLevel()).isEqualTo(6);
    assertThat(picked.isMove(Long.MAX_VALUE)).isFalse();
  }

  @Test
  void smallTablesAreMergedWithEachOtherUntilTheyAreWorthTheBaseLevel() {
    tree.table(6, "a", "z", 900);
    for (int i = 0; i < 4; i++) {
      tree.table(0, "a", "z", 20);
    }
    assertThat(pick(now()).outputLevel()).isZero();
    assertThat(pick(now()).inputs()).hasSize(4);
    tree.table(0, "a", "z", 20);
    assertThat(pick(now()).outputLevel()).isEqualTo(6);
  }

  @Test
  void resultGoesToTheBaseLevelOverLevelsThatAreEmpty() {
    for (int i = 0; i < 4; i++) {
      tree.table(0, "0", "9", 10);
    }
    tree.filled(6, 200);
    assertThat(pick(now()).outputLevel()).isEqualTo(4);
    tree.table(3, "5", "6", 10);
    assertThat(pick(now()).outputLevel()).as("never over a table").isEqualTo(3);
  }

  @Test
  void fullLevelZeroGivesItsOldestTablesOnlySoThatWritesGoOnSoon() {
    List<Long> newestFirst = new ArrayList<>();
    for (int i = 0; i < 36; i++) {
      newestFirst.add(0, tree.table(0, "a", "z", 250));
    }
    assertThat(Tree.numbers(pick(now()).inputs()))
        .containsExactlyElementsOf(newestFirst.subList(32, 36));
  }

  @Test
  void smallTablesComeInAsManyAsFillTheBaseLevel() {
    List<Long> newestFirst = new ArrayList<>();
    for (int i = 0; i < 36; i++) {
      newestFirst.add(0, tree.table(0, "a", "z", 100));
    }
    assertThat(Tree.numbers(pick(now()).inputs()))
        .containsExactlyElementsOf(newestFirst.subList(26, 36));
  }

  @Test
  void sizeAloneIsAReasonTooButNotForOneTable() {
    tree.table(0, "a", "z", 600);
    assertThat(next(now())).isEmpty();
    tree.table(0, "a", "z", 600);
    assertThat(next(now())).isPresent();
  }

  @Test
  void tableOfDeletionsGoesAloneBelowTheTrigger() {
    tree.table(0, "a", "c", 100);
    long dense = tree.table(0, "x", "z", 100, 5, 0);
    tree.table(0, "a", "c", 100, 4, 0);
    Compaction picked = pick(now());
    assertThat(Tree.numbers(picked.inputs())).containsExactly(dense);
    assertThat(picked.reason()).isEqualTo(Reason.TOMBSTONES);
  }

  @Test
  void oldTableGoesAloneBelowTheTrigger() {
    long old = tree.table(0, "a", "c", 100, 0, 500);
    assertThat(next(Tree.at(tree.levels(), 1499))).isEmpty();
    Compaction picked = pick(Tree.at(tree.levels(), 1500));
    assertThat(Tree.numbers(picked.inputs())).containsExactly(old);
    assertThat(picked.reason()).isEqualTo(Reason.AGE);
  }

  @Test
  void jobsThatAreApartRunSideBySide() {
    for (int i = 0; i < 4; i++) {
      tree.table(0, "a", "c", 100);
      tree.table(0, "x", "z", 100);
    }
    tree.table(6, "b", "d", 100);
    tree.table(6, "w", "y", 100);
    Compaction first = pick(now());
    Compaction second = pick(Tree.running(now(), first));
    assertThat(first.tables()).doesNotContainAnyElementsOf(second.tables());
    assertThat(first.outputsMayOverlap(second)).isFalse();
    assertThat(next(Tree.running(now(), first, second))).isEmpty();
  }

  @Test
  void newerTableNeverPassesAnOlderOneThatItOverlaps() {
    for (int i = 0; i < 4; i++) {
      tree.table(0, "a", "m", 250);
    }
    Compaction first = pick(now());
    for (int i = 0; i < 4; i++) {
      tree.table(0, "k", "z", 250);
    }
    assertThat(next(Tree.running(now(), first)).filter(job -> job.outputLevel() > 0)).isEmpty();
  }

  @Test
  void tableBetweenTheInputsOfARunningJobWaitsForItsResult() {
    tree.table(0, "a", "b", 100);
    tree.table(0, "a", "z", 100);
    tree.table(0, "y", "z", 100);
    tree.table(0, "a", "b", 100);
    // Its inputs span a to z, and its result may be one table over all of that.
    Compaction first = pick(now());
    for (int i = 0; i < 4; i++) {
      tree.table(0, "m", "n", 300);
    }
    assertThat(next(Tree.running(now(), first))).isEmpty();
  }

  @Test
  void levelZeroDoesNotWaitForADeepJobAndNoneStartsInItsWay() {
    tree.filled(5, 12).filled(6, 90);
    Compaction deep = Tree.first(now()).orElseThrow();
    for (int i = 0; i < 4; i++) {
      tree.table(0, "0", "9999", 100);
    }

    Compaction urgent = pick(Tree.running(now(), deep));

    assertThat(urgent.outputLevel()).isEqualTo(5);
    assertThat(urgent.conflictsWith(deep)).isTrue();
    assertThat(Tree.due(now(), Tree.OPTIONS)).containsExactly(urgent);
  }

  /** facebook/rocksdb#10903: merges within level 0 kept the way to the base level shut. */
  @Test
  void mergeWithinLevelZeroLeavesTheTablesThatTheNextJobBeginsWith() {
    for (int i = 0; i < 20; i++) {
      tree.table(0, "a", "z", 300);
    }
    tree.table(1, "a", "z", 6000);
    CompactionContext now = now();
    Compaction toBase = pick(now);
    Compaction merge = pick(Tree.running(now, toBase));
    assertThat(merge.outputLevel()).isZero();
    assertThat(merge.reason()).isEqualTo(Reason.L0_COUNT);
    assertThat(merge.inputs()).isEqualTo(now.levels().tables(0).subList(0, 12));
    assertThat(merge.isMove(Long.MAX_VALUE)).isFalse();
  }

  @Test
  void mergeWithinLevelZeroNeverDelaysTheWayToTheBaseLevel() {
    for (int i = 0; i < 20; i++) {
      tree.table(0, "a", "z", 50);
    }
    CompactionContext now = now();
    Compaction first = pick(now);
    assertThat(first.inputs()).hasSize(20);
    for (int i = 0; i < 12; i++) {
      tree.table(0, "a", "z", 50);
    }
    tree.table(6, "a", "z", 1000);
    now = now();
    Compaction merge = pick(Tree.running(now, first));
    assertThat(merge.outputLevel()).isZero();
    // The first job is done, the merge is not: the next job to the base level can start.
    Set<TableMetadata> gone = Set.copyOf(first.inputs());
    Tree rest = new Tree();
    for (int i = 0; i < 20; i++) {
      rest.table(6, "gone" + (char) ('a' + i), "gone" + (char) ('a' + i), 50);
    }
    for (int i = 0; i < 12; i++) {
      rest.table(0, "a", "z", 50);
    }
    assertThat(gone).hasSize(20);
    CompactionContext later = Tree.running(Tree.rest(rest.levels()), merge);
    Compaction next = pick(later);
    assertThat(next.outputLevel()).isEqualTo(6);
    assertThat(next.inputs()).doesNotContainAnyElementsOf(merge.inputs()).hasSize(4);
    assertThat(next(Tree.running(now, first, merge))).as("one at a time").isEmpty();
  }

  @Test
  void runsOfSimilarSizeAreMergedAndALargerOneStays() {
    tree.table(6, "a", "z", 1000);
    tree.table(0, "a", "z", 50);
    for (int i = 0; i < 3; i++) {
      tree.table(0, "a", "z", 5);
    }

    assertThat(pick(now()).inputs()).isEqualTo(now().levels().tables(0).subList(0, 3));
  }

  @Test
  void runsAreMergedWhileALongMergeWaitsForItsThreadAndBesideIt() {
    CompactionOptions tiered = EngineOptions.DEFAULTS;
    tree.table(6, "a", "z", 256L << 20);
    for (int i = 0; i < 20; i++) {
      tree.table(0, "a", "z", 30 << 20);
    }
    List<Candidate> due = CompactionPolicy.rank(now(), tiered);
    assertThat(due).extracting(Candidate::pool).containsExactly(JobPool.L0, JobPool.BACKLOG);

    for (int i = 0; i < 12; i++) {
      tree.table(0, "a", "z", 30 << 20);
    }

    assertThat(CompactionPolicy.rank(now().with(due.subList(1, 2), Set.of()), tiered))
        .singleElement()
        .returns(JobPool.L0, Candidate::pool)
        .returns(0, merge -> merge.job().outputLevel());
  }

  @Test
  void loneRunIsCompactedOnceItsBytesSlowTheNode() {
    tree.table(0, "a", "z", 60 << 20);
    CompactionContext rest = now();
    var thresholds =
        new CompactionContext.Thresholds(
            CompactionContext.Load.LOW, 0.8, Double.POSITIVE_INFINITY, true, 0);
    var behind =
        new CompactionContext(
            rest.levels(),
            List.of(),
            Set.of(),
            rest.flags(),
            thresholds,
            rest.diskSpace(),
            rest.live(),
            0);

    assertThat(Tree.due(rest, EngineOptions.DEFAULTS)).isEmpty();
    assertThat(Tree.due(behind, EngineOptions.DEFAULTS))
        .singleElement()
        .returns(6, Compaction::outputLevel);
  }

  /** Left below the result, they would have it rewritten after each flush. */
  @Test
  void mergeLeavesNoSmallRunsBehind() {
    tree.table(6, "a", "z", 256L << 20);
    for (int i = 0; i < 22; i++) {
      tree.table(0, "a", "z", 1 << 20);
    }

    assertThat(Tree.due(now(), EngineOptions.DEFAULTS).get(0).inputs()).hasSize(22);
  }

  @Test
  void aboveADamagedTableOfTheBaseLevelTheResultStaysOnTheLevelAboveIt() {
    tree.table(6, "a", "c", 100);
    long damaged = tree.table(6, "f", "h", 100);
    for (int i = 0; i < 4; i++) {
      tree.table(0, "a", "z", 300);
    }
    Compaction picked = pick(with(Set.of(damaged)));
    assertThat(picked.outputLevel()).isEqualTo(5);
    assertThat(picked.inputs()).hasSize(4);
    assertThat(picked.overlapped()).isEmpty();

    // From then on it is the base level: what comes later is merged there with what is there.
    tree.table(5, "a", "e", 300);
    long above = tree.table(5, "f", "z", 300);
    Compaction next = pick(with(Set.of(damaged)));
    assertThat(next.outputLevel()).isEqualTo(5);
    assertThat(next.overlapped()).hasSize(2);
    Compaction down =
        new DeepJobs(with(Set.of(damaged)), Tree.OPTIONS).shrink(5, Reason.SIZE).orElseThrow();
    assertThat(down.outputLevel()).isEqualTo(6);
    assertThat(Tree.numbers(down.inputs())).doesNotContain(above);
  }

  @Test
  void throttledWritesGetTheShortMergeBeforeTheLongOneThatIsDueToo() {
    CompactionOptions tiered = EngineOptions.DEFAULTS;
    tree.table(6, "a", "z", 500L << 20);
    for (int i = 0; i < 25; i++) {
      tree.table(0, "a", "z", 10 << 20);
    }

    Candidate first = CompactionPolicy.rank(now(), tiered).get(0);

    assertThat(first.pool()).isEqualTo(JobPool.L0);
    assertThat(first.job().outputLevel()).isZero();
  }

  @Test
  void runsOfTheBaseLevelsSizeAreCompactedInASmallTreeOnceThatIsEarned() {
    tree.table(6, "a", "z", 1000L << 20);
    tree.table(0, "a", "z", 130 << 20);
    tree.table(0, "a", "z", 130 << 20);

    assertThat(Tree.due(withCredit(2_000L << 20), EngineOptions.DEFAULTS)).isEmpty();
    assertThat(Tree.due(withCredit(2_600L << 20), EngineOptions.DEFAULTS))
        .singleElement()
        .returns(6, Compaction::outputLevel);
  }

  @Test
  void smallRunsThatDeleteMostOfTheDataAreCompactedOnceThatIsEarned() {
    tree.table(6, "a", "z", 100 << 20);
    for (int i = 0; i < 4; i++) {
      tree.table(0, "a", "z", 1 << 20, 2, 0);
    }

    assertThat(Tree.due(withCredit(200 << 20), EngineOptions.DEFAULTS)).isEmpty();
    assertThat(Tree.due(withCredit(210 << 20), EngineOptions.DEFAULTS))
        .singleElement()
        .returns(6, Compaction::outputLevel);
  }

  @Test
  void shareOfTombstonesThatWasSetHoldsWhateverItCosts() {
    for (char key = 'a'; key < 'k'; key++) {
      tree.table(6, key + "0", key + "9", 10 << 20);
    }
    tree.table(0, "a", "z", 1_000, 6, 0);
    EngineOptions set =
        EngineOptions.DEFAULTS.toBuilder().set(EngineOption.TOMBSTONE_PERCENT, 50).build();
    CompactionContext now = withCredit(0);

    assertThat(Tree.due(now, EngineOptions.DEFAULTS)).isEmpty();
    assertThat(Tree.due(now, set)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void noMoreJobsOfLevelZeroRunThanIsSet(int most) {
    EngineOptions set =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.L0_COMPACTION_TRIGGER, 2)
            .set(EngineOption.MAX_L0_JOBS, most)
            .build();
    for (String key : List.of("a", "b", "c", "d")) {
      tree.table(0, key, key + "z", 10 << 20);
    }
    CompactionPicker picker = new CompactionPicker(new DiskSpace(() -> 0));

    long started =
        Stream.generate(() -> picker.next(JobPool.L0, now(), set, (level, table, end) -> 0))
            .limit(3)
            .filter(step -> step.start() != null)
            .count();

    assertThat(started).isEqualTo(most);
  }

  @ParameterizedTest
  @CsvSource({"PEAK, DEEP", "IDLE_PERIOD, L0"})
  void runsThatTheNextPeakWouldMergeWaitForNoDeepThreadInAnIdlePeriod(
      CompactionContext.Load load, JobPool pool) {
    tree.table(6, "a", "z", 500L << 20);
    for (int i = 0; i < 8; i++) {
      tree.table(0, "a", "z", 2 << 20);
    }
    CompactionContext now = Tree.context(tree.levels(), load, Set.of(), LiveSequences.NONE, 0);

    assertThat(CompactionPolicy.rank(now, EngineOptions.DEFAULTS))
        .singleElement()
        .returns(pool, Candidate::pool);
  }

  /** A node whose budget has space for all runs. */
  private CompactionContext withCredit(long bytes) {
    var thresholds =
        new CompactionContext.Thresholds(CompactionContext.Load.LOW, 0.8, 1, false, (double) bytes);
    return new CompactionContext(
        tree.levels(),
        List.of(),
        Set.of(),
        CompactionContext.TableFlags.NONE,
        thresholds,
        DiskSpace.Available.AMPLE,
        LiveSequences.NONE,
        0);
  }

  private CompactionContext with(Set<Long> damaged) {
    return Tree.context(tree.levels(), CompactionContext.Load.LOW, damaged, LiveSequences.NONE, 0);
  }

  @Test
  void damagedTableIsPassedByOnlyWhereNothingOverlapsIt() {
    long damaged = tree.table(0, "a", "c", 300);
    for (int i = 0; i < 4; i++) {
      tree.table(0, "b", "c", 300);
      tree.table(0, "x", "z", 300);
    }
    Compaction picked = pick(with(Set.of(damaged)));
    assertThat(picked.smallest().toUtf8()).isEqualTo("x");
  }
}

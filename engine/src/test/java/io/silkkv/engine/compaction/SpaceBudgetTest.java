package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.volume.DiskSpace;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A shard with 1,000 bytes on its last level, and four runs. */
class SpaceBudgetTest {
  private static final CompactionOptions OPTIONS =
      Tree.OPTIONS.with(EngineOption.SPACE_OVERHEAD_PERCENT, 30);
  private static final Written NEW_KEYS = new Written(1, 95, 5, 100);
  private static final Written OVERWRITES = new Written(1, 50, 50, 100);

  private final SpaceBudget.Share share = new SpaceBudget.Share();

  /** The jobs that take runs of so many bytes down. */
  private List<Candidate> leavingLevelZero(long runBytes, DiskSpace.Available diskSpace) {
    Tree tree = new Tree().filled(Levels.LAST, 10);
    for (int run = 0; run < 4; run++) {
      tree.table(0, "0000", "9999", runBytes / 4);
    }
    Levels levels = tree.levels();
    SpaceBudget budget = new SpaceBudget();
    budget.report(share, levels, OPTIONS);
    budget.allocate(diskSpace, false);
    CompactionContext rest = Tree.rest(levels);
    CompactionContext now =
        new CompactionContext(
            levels,
            rest.running(),
            rest.noSpace(),
            rest.flags(),
            new CompactionCredit(levels, 0).thresholds(OPTIONS, share, false, 0),
            diskSpace,
            rest.live(),
            0);
    return CompactionPolicy.rank(now, OPTIONS).stream().filter(Candidate::leavesLevelZero).toList();
  }

  private List<Candidate> leavingLevelZero(long runBytes) {
    return leavingLevelZero(runBytes, DiskSpace.Available.AMPLE);
  }

  @Test
  void runsOfNewKeysWaitUntilTheShardHasMoreThanDoubled() {
    assertThat(leavingLevelZero(700)).hasSize(1);

    share.compactedLevelZero(NEW_KEYS);
    assertThat(leavingLevelZero(1_500)).isEmpty();
    assertThat(leavingLevelZero(1_700)).singleElement().matches(job -> !job.isUrgent());

    share.compactedLevelZero(OVERWRITES);
    assertThat(leavingLevelZero(700)).hasSize(1);
  }

  @Test
  void aJobThatOverlappedNoDataChangesNothing() {
    share.compactedLevelZero(new Written(1, 100, 0, 0));
    assertThat(leavingLevelZero(700)).hasSize(1);
  }

  @Test
  void onASmallDiskTheyDoNotWait() {
    share.compactedLevelZero(NEW_KEYS);
    assertThat(leavingLevelZero(700, new DiskSpace.Available(1_000, 2_000, 0, 2_000, true)))
        .hasSize(1);
  }
}

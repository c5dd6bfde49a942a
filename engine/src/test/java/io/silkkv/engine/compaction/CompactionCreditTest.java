package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.compaction.Compaction.Reason;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.version.Levels;
import org.junit.jupiter.api.Test;

class CompactionCreditTest {
  private final Tree tree = new Tree();
  private final CompactionCredit economy = new CompactionCredit(Levels.EMPTY, 0);

  private double credit() {
    return economy.thresholds(EngineOptions.DEFAULTS, new SpaceBudget.Share(), false, 0).credit();
  }

  @Test
  void writesEarnAtMostThreeRewritesOfTheTree() {
    tree.table(0, "a", "z", 100);

    economy.flushed(1_000, tree.levels(), 0);

    assertThat(credit()).isEqualTo(600);
  }

  @Test
  void jobTakesOnlyItsCostFromWhatWasEarnedWhileItRan() {
    tree.table(0, "a", "z", 100);
    Compaction job = Compaction.toLastLevel(tree.levels(), tree.levels().tables(0), Reason.SIZE);
    tree.table(0, "a", "z", 900);
    economy.flushed(1_000, tree.levels(), 0);

    economy.charge(job, 1);

    assertThat(credit()).isEqualTo(6_000 - 200);
  }
}

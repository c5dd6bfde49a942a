package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.sstable.KeySketch;
import io.silkkv.engine.version.LiveSequences;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OverlapWaitTest {
  private final Tree tree = new Tree();
  private final List<KeySketch> sketches = new ArrayList<>();

  /** Tables of 1000 keys, of which some are in all of them. */
  private void flush(int tables, long bytes, int sharedKeys) {
    for (int table = 0; table < tables; table++) {
      long number = tree.table(0, "a", "z", bytes);
      KeySketch keys = new KeySketch();
      for (int i = 0; i < 1000; i++) {
        keys.add(Slice.utf8(i < sharedKeys ? "hot" + i : number + "/" + i));
      }
      sketches.add(keys);
    }
  }

  private boolean waits(int percent) {
    return OverlapWait.holds(tree.levels(), sketches, Tree.options(percent, 0));
  }

  @Test
  void waitsUntilTheTablesOverlapEnough() {
    tree.table(6, "a", "z", 900);
    flush(4, 50, 400);
    assertThat(waits(40)).as("30% are repeated").isTrue();
    assertThat(waits(20)).isFalse();
    assertThat(waits(0)).isFalse();

    flush(3, 50, 800);
    assertThat(waits(40)).isFalse();
  }

  @Test
  void waitsWithAtMostThreeTimesTheTrigger() {
    tree.table(6, "a", "z", 900);
    flush(11, 50, 0);
    assertThat(waits(40)).isTrue();

    flush(1, 50, 0);
    assertThat(waits(40)).isFalse();
  }

  @Test
  void waitsOnlyWhileAnotherTableFitsIntoTheSizeOfTheBaseLevel() {
    tree.table(6, "a", "z", 1000);
    flush(4, 190, 0);
    assertThat(waits(40)).isTrue();

    flush(1, 190, 0);
    assertThat(waits(40)).isFalse();
  }

  @Test
  void doesNotWaitForAJobThatRewritesLittle() {
    tree.table(6, "0", "9", 900);
    flush(4, 50, 0);

    assertThat(waits(40)).isFalse();
  }

  @Test
  void doesNotWaitWithATableOfUnknownKeys() {
    tree.table(6, "a", "z", 900);
    flush(4, 50, 0);
    tree.table(0, "a", "z", 50);

    assertThat(waits(40)).isFalse();
  }

  @Test
  void tombstonesDoNotWait() {
    tree.table(6, "a", "z", 900);
    flush(4, 50, 0);
    assertThat(dueWhileWaiting()).isEmpty();

    tree.table(0, "a", "z", 50, 9, 0);
    assertThat(dueWhileWaiting().get(0).inputs()).hasSize(5);
  }

  private List<Compaction> dueWhileWaiting() {
    CompactionContext now =
        Tree.context(
            tree.levels(),
            CompactionContext.Load.PEAK_WITHOUT_OVERLAP,
            Set.of(),
            LiveSequences.NONE,
            0);
    return Tree.due(now, Tree.options(40, 0));
  }
}

package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.TableMetadata;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real engines with the default shape of compaction, at a thousandth of the sizes. */
class EngineTieredTest {

  private static final int KEYS = 1_200;
  private static final int VALUE = 400;
  private static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.TARGET_FILE_BYTES, 32 << 10)
          .set(EngineOption.LEVEL_BASE_BYTES, 256 << 10)
          .build();

  @RegisterExtension final Seeded seeded = new Seeded();

  private static VirtualShards.Shard filled(VirtualShards node) {
    VirtualShards.Shard shard = node.add();
    for (int key = 0; key < KEYS; key++) {
      shard.put(key, VALUE);
      if (key % 100 == 99) {
        shard.flush();
      }
    }
    node.pass(30);
    return shard;
  }

  /** Flushes a hundredth of the shard each second. */
  private void overwrite(VirtualShards node, VirtualShards.Shard shard, int flushes) {
    for (int flush = 0; flush < flushes; flush++) {
      for (int i = 0; i < KEYS / 100; i++) {
        shard.put(seeded.random().nextInt(KEYS), VALUE);
      }
      shard.flush();
      node.pass(1);
    }
  }

  @Test
  void runsWaitUnderLoadWithoutABacklogAndGoWhenTheEngineIsQuiet() {
    try (var node = new VirtualShards(OPTIONS, seeded.random())) {
      VirtualShards.Shard shard = filled(node);
      long live = shard.diskBytes();
      List<TableMetadata> last = shard.levels().tables(Levels.LAST);

      // Few enough that no seed makes the long merge due.
      overwrite(node, shard, 31);
      // Nothing is rewritten. The last flush of the fill may move to a lower level, if no run
      // overlaps it.
      assertThat(shard.levels().tables(Levels.LAST)).containsAll(last);
      assertThat(shard.levels().tables(0)).hasSizeLessThan(8);
      assertThat(shard.stats().debtBytes()).isZero();
      assertThat(shard.diskBytes()).isGreaterThan(live * 5 / 4);

      node.pass(30);
      assertThat(shard.diskBytes()).isLessThan(live * 111 / 100);
    }
  }

  @Test
  void longMergeWaitsWhileDeepJobsArePausedAndShortOnesBoundTheRuns() {
    try (var node = new VirtualShards(OPTIONS, seeded.random())) {
      VirtualShards.Shard shard = filled(node);
      List<TableMetadata> last = shard.levels().tables(Levels.LAST);
      node.pauseDeeperJobs();

      overwrite(node, shard, 75);

      assertThat(shard.levels().tables(Levels.LAST)).containsAll(last);
      assertThat(shard.levels().tables(0)).hasSizeLessThan(12);
      assertThat(shard.stats().debtBytes()).isPositive();

      node.resumeDeeperJobs();
      node.pass(1);
      assertThat(shard.levels().tables(0)).isEmpty();
    }
  }

  @Test
  void longMergeBecomesUrgentWhenTheRunsOutgrowTheShard() {
    try (var node = new VirtualShards(OPTIONS, seeded.random())) {
      VirtualShards.Shard shard = filled(node);
      long live = shard.diskBytes();
      node.pauseDeeperJobs();

      for (int round = 0; round < 25; round++) {
        overwrite(node, shard, 10);
        assertThat(shard.diskBytes()).isLessThan(live * 21 / 10);
      }
    }
  }

  @Test
  void fewDeletesAroundOtherDataRewriteNoneOfIt() {
    try (var node = new VirtualShards(OPTIONS, seeded.random())) {
      VirtualShards.Shard shard = filled(node);
      long before = shard.stats().compactedBytes();

      for (int release = 0; release < 16; release++) {
        shard.delete(0);
        shard.put(KEYS + 1, 8);
        shard.flush();
        node.pass(15);
      }

      assertThat(shard.stats().compactedBytes() - before).isLessThan(KEYS * VALUE / 4);
    }
  }

  @Test
  void middleLevelOfALeveledTreeStaysUntilLevelZeroTakesItAlong() {
    try (var node = new VirtualShards(OPTIONS, seeded.random())) {
      VirtualShards.Shard shard = filled(node);
      node.set("space-overhead-percent", "0");
      overwrite(node, shard, 40);
      List<TableMetadata> middle = shard.levels().tables(Levels.LAST - 1);
      assertThat(middle).isNotEmpty();

      node.set("space-overhead-percent", "30");
      overwrite(node, shard, 20);
      assertThat(shard.levels().tables(Levels.LAST - 1)).isEqualTo(middle);

      // Only the tables that a run overlaps are taken along.
      shard.put(0, VALUE);
      shard.put(KEYS - 1, VALUE);
      overwrite(node, shard, 80);
      assertThat(shard.levels().tables(Levels.LAST - 1)).isEmpty();
    }
  }

  /** Deletes go to the middle level, and no later run may pass them. */
  @Test
  void scatteredRunsAndDeletesKeepTheirOrder() {
    RandomGenerator random = seeded.random();
    try (var node = new VirtualShards(OPTIONS, random)) {
      VirtualShards.Shard shard = filled(node);
      for (int flush = 0; flush < 300; flush++) {
        int from = random.nextInt(KEYS);
        boolean deletes = random.nextInt(6) == 0;
        for (int key : random.ints(10, from, from + 20).toArray()) {
          if (deletes) {
            shard.delete(key);
          } else {
            shard.put(key, VALUE);
          }
        }
        shard.flush();
        node.pass(1);
        assertThat(shard.levels().tables(0)).hasSizeLessThan(8);
      }
    }
  }
}

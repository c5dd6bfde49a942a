package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.compaction.ModelLoad.Keys;
import io.silkkv.engine.compaction.NodeModel.Result;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The policy, the budget and the scheduler together, in a {@link NodeModel}. Most tests have a
 * sixteenth of all sizes, so their shards of 64 MiB stand for 1 GiB.
 */
class PolicyModelTest {
  private static final long MIB = 1 << 20;
  private static final EngineOptions TIERED =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 4 * MIB)
          .set(EngineOption.TARGET_FILE_BYTES, 2 * MIB)
          .set(EngineOption.LEVEL_BASE_BYTES, 16 * MIB)
          .build();
  private static final EngineOptions LEVELED =
      TIERED.toBuilder().set(EngineOption.SPACE_OVERHEAD_PERCENT, 0).build();
  private static final long FAST = 100_000_000;

  @RegisterExtension final Seeded seeded = new Seeded();

  private NodeModel node(
      EngineOptions options, Keys keys, int shards, long shardBytes, long memory, long volume) {
    var setup =
        new NodeModel.Setup(
            options, keys, shards, shardBytes, shards == 1 ? 1_200 : 400, memory, volume);
    return new NodeModel(setup, seeded.random());
  }

  /** One shard, under a load that overwrites it twice, with flushes of a hundredth of it. */
  private Result steady(EngineOptions options) {
    NodeModel node =
        node(
            options.toBuilder().set(EngineOption.MEMTABLE_BYTES, 80 << 10).build(),
            Keys.UNIFORM,
            1,
            8 * MIB,
            MIB,
            FAST);
    node.run(100, 80 << 10);
    var _ = node.takeResult();
    node.run(240, 80 << 10);
    return node.takeResult();
  }

  /** All loads but locks, whose few bytes would never overwrite a shard; in a seeded order. */
  private List<Keys> loads() {
    List<Keys> loads = new ArrayList<>(EnumSet.complementOf(EnumSet.of(Keys.LOCKS)));
    Collections.shuffle(loads, new Random(seeded.seed()));
    return loads;
  }

  @Test
  void everyLoadIsBoundedInBytesAndSpace() {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < Rounds.of(10); round++) {
      Keys keys = loads().get(round % loads().size());
      int shards = List.of(1, 2, 6).get(random.nextInt(3));
      long shardBytes = random.nextLong(4 * MIB, (shards == 1 ? 24 : 8) * MIB);
      long data = shards * shardBytes;
      long volume = random.nextBoolean() ? 2 * MIB : FAST;
      NodeModel node =
          node(TIERED, keys, shards, shardBytes, data / random.nextInt(20, 100), volume);
      // From a trickle to a third of what the volume writes, with or without pauses.
      double rate = 20_000 * Math.pow(32, random.nextDouble());
      int pause = random.nextBoolean() ? 0 : 30;
      // The volume has time for twelve bytes per byte, and more.
      int rest = (int) Math.max(pause, 10 * (rate * 20 / (2 * MIB) - 1));
      for (double put = 0; put < 1.5 * data; put += 10 * rate) {
        node.run(10, rate);
        node.run(rest, 0);
      }

      Result result = node.takeResult();
      String load =
          keys
              + ", "
              + shards
              + " shards of "
              + shardBytes
              + " bytes, "
              + (long) rate
              + " a second";
      assertThat(result.secondsStopped).as(load).isZero();
      // An engine begins with the credit for one rewrite.
      assertThat(result.movedBytes)
          .as(load)
          .isLessThan(12 * result.putBytes + 4 * result.deletedBytes + 2 * data);
      // Writes go on while a job that is due reads and writes a shard, and more in a burst.
      double meanwhile = 3 * rate * 10 / (10 + rest) / volume;
      assertThat(result.space.getAverage()).as(load).isLessThan(1.35 + meanwhile);
      node.rest(0);
      node.rest(TIERED.get(EngineOption.FLUSH_AGE_SECONDS));
      node.rest(3_600);
      assertThat(node.space()).as(load).isLessThan(1.115);
    }
  }

  @Test
  void loneShardMovesHalfTheBytesOfALeveledOneWithinItsBudgetAndItsRuns() {
    Result tiered = steady(TIERED);
    Result leveled = steady(LEVELED);

    assertThat(tiered.moved()).isLessThan(leveled.moved() / 2);
    assertThat(tiered.space.getAverage()).isBetween(1.22, 1.36);
    assertThat(tiered.runs.getAverage()).isLessThan(7);
    assertThat(leveled.space.getMax()).isLessThan(1.16);
  }

  /** What these replace takes more space than their entries on level 0. */
  @ParameterizedTest
  @EnumSource(names = {"DELETES", "LARGE_VALUES", "MIXED_VALUES"})
  void deletesAndLargeValuesKeepTheBudgetAndTheBoundOnBytes(Keys keys) {
    NodeModel node = node(TIERED, keys, 1, 12 * MIB, MIB / 5, FAST);
    node.run(50, 200_000);
    var _ = node.takeResult();

    node.run(200, 200_000);

    Result result = node.takeResult();
    assertThat(result.space.getAverage()).isLessThan(1.35);
    assertThat(result.moved()).isLessThan(12);
  }

  @Test
  void triggerThatWasSetBoundsTheRuns() {
    for (int trigger : List.of(2, 12)) {
      Result result =
          steady(TIERED.toBuilder().set(EngineOption.L0_COMPACTION_TRIGGER, trigger).build());

      assertThat(result.runs.getMax()).isBetween(trigger - 1, trigger);
    }
  }

  @Test
  void sortedKeysBetweenOthersAreCompactedTogether() {
    NodeModel node = node(TIERED, Keys.SORTED_BETWEEN, 1, 3 * MIB / 2, MIB / 3, FAST);

    node.run(30, 500_000);

    assertThat(node.takeResult().runs.getMax()).isLessThanOrEqualTo(8);
  }

  @Test
  void releasedLockRewritesNoShard() {
    NodeModel node =
        node(
            TIERED.toBuilder().set(EngineOption.FLUSH_AGE_SECONDS, 3).build(),
            Keys.LOCKS,
            1,
            2 * MIB,
            MIB,
            FAST);

    node.run(300, 130);

    assertThat(node.takeResult().movedBytes).isLessThan(MIB / 10);
  }

  @Test
  void equalShardsFallOutOfStepSoThatTheNodesSpaceStaysLevel() {
    NodeModel node = node(TIERED, Keys.UNIFORM, 12, 2 * MIB, MIB / 2, FAST);
    node.run(100, 250_000);
    var _ = node.takeResult();

    node.run(100, 250_000);

    // In step, they would reach 1.6.
    assertThat(node.takeResult().space.getMax()).isLessThan(1.45);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNIFORM", "MIXED_VALUES"})
  void nodeThatIsShortOfSpaceCompactsEagerly(Keys keys) {
    NodeModel node = node(TIERED, keys, 4, 4 * MIB, MIB / 4, FAST);
    node.leaveFree(9 * MIB, 2 * MIB);

    node.run(150, 200_000);

    Result result = node.takeResult();
    assertThat(result.longestWait).isZero();
    assertThat(result.space.getAverage()).isLessThan(1.25);
  }

  /** The long merge takes longer than the writes need to fill what is free. */
  @Test
  void writesThatOutrunCompactionAreSlowedBeforeTheDiskIsFull() {
    NodeModel node = node(TIERED, Keys.MIXED_VALUES, 1, 6 * MIB, MIB, 2 * MIB);
    node.leaveFree(12 * MIB, MIB);

    node.run(120, 600_000);

    Result result = node.takeResult();
    assertThat(result.refusedForSpace).isZero();
    assertThat(result.putBytes).isGreaterThan(12 * MIB);
  }

  @Test
  void compactionsLeaveHalfOfTheReserveOfAFullDisk() {
    NodeModel node =
        node(
            TIERED.toBuilder().set(EngineOption.FLUSH_AGE_SECONDS, 3).build(),
            Keys.GROWING,
            24,
            16 * MIB,
            64 * MIB,
            FAST);
    node.run(30, 3_000_000);
    node.run(5, 0);
    node.leaveFree(31 * MIB, 32 * MIB);
    var _ = node.takeResult();

    node.run(60, 0);

    assertThat(node.takeResult().leastFreeBytes).isGreaterThanOrEqualTo(16 * MIB);
  }

  /** Each keeps space for its further parts, and together they keep more than is left. */
  @Test
  void mergesThatHaveBegunDoNotBlockEachOtherWhenTheDiskFills() {
    EngineOptions options =
        TIERED.toBuilder()
            .set(EngineOption.TARGET_FILE_BYTES, MIB / 4)
            .set(EngineOption.FLUSH_AGE_SECONDS, 1)
            .build();
    NodeModel node = node(options, Keys.GROWING, 12, 4 * MIB, 8 * MIB, 20_000_000);
    node.run(6, 8_000_000);
    node.leaveFree(16 * MIB, 8 * MIB);
    node.run(3, 0);
    node.leaveFree(4 * MIB, 8 * MIB);

    node.run(30, 0);

    assertThat(node.leasedBytes()).isZero();
  }

  /** The log and the flushes of a burst take four fifths of the volume. */
  @Test
  void longMergesPauseInBurstsAndTheIdlePeriodsKeepTheBudget() {
    NodeModel node = node(TIERED, Keys.UNIFORM, 5, 52 * MIB, 5 * MIB, 10_000_000);
    double space = 0;
    for (int cycle = 0; cycle < 12; cycle++) {
      node.run(6, 4_000_000);
      Result burst = node.takeResult();
      node.run(30, 20_000);
      space = node.takeResult().space.getAverage();

      assertThat(burst.longestWait).isLessThan(0.5);
      assertThat(burst.moved()).isLessThan(1.5);
    }
    assertThat(space).isBetween(1.15, 1.4);
  }

  @Test
  @Tag("soak")
  void thousandShardsKeepTheBudget() {
    NodeModel many = node(TIERED, Keys.UNIFORM, 1_000, 2 * MIB, 40 * MIB, 10 * FAST);
    many.run(100, 20e6);
    var _ = many.takeResult();
    many.run(60, 20e6);

    Result result = many.takeResult();
    assertThat(result.space.getMax()).isLessThan(1.35);
    assertThat(result.moved()).isLessThan(9);
    assertThat(result.secondsStopped).isZero();
  }

  @Test
  @Tag("soak")
  void loneShardOfAHundredGigabytesLosesNothingByItsRuns() {
    assertThat(real(30, 1, 100L << 10, 32).moved())
        .isLessThan(real(0, 1, 100L << 10, 32).moved() * 1.05);
  }

  /** Prints the table of docs/operate/sizing.md. */
  @Test
  @Tag("soak")
  void runsSaveBytesInShardsOfRealSizes() {
    for (long[] row : new long[][] {{1, 90, 1}, {1, 400, 28}, {16, 400, 4}, {1, 2_600, 6}}) {
      Result tiered = real(30, (int) row[0], row[1], row[2]);
      Result leveled = real(0, (int) row[0], row[1], row[2]);

      assertThat(tiered.moved()).isLessThan(leveled.moved() * 0.8);
    }
  }

  /** The default sizes, on a volume with time to spare. */
  private Result real(int overheadPercent, int shards, long shardMib, long flushMib) {
    EngineOptions options =
        EngineOptions.DEFAULTS.toBuilder()
            .set(EngineOption.SPACE_OVERHEAD_PERCENT, overheadPercent)
            .set(EngineOption.MEMTABLE_BYTES, flushMib * MIB)
            .build();
    int keys = (int) Math.max(1_000, 8 * shardMib / flushMib);
    var setup =
        new NodeModel.Setup(
            options, Keys.UNIFORM, shards, shardMib * MIB, keys, 1L << 40, 1L << 40);
    var node = new NodeModel(setup, seeded.random());
    double rate = Math.min(shards * shardMib * MIB / 100.0, 64 * MIB);
    node.run(100, rate);
    var _ = node.takeResult();
    node.run(shardMib > 10_000 ? 150 : 240, rate);
    Result result = node.takeResult();
    System.out.print(
        String.format(
            Locale.ROOT,
            "%d of %d MiB, flush %d MiB, at %d: moved %.1f, space %.2f and %.2f%n",
            shards,
            shardMib,
            flushMib,
            overheadPercent,
            result.moved(),
            result.space.getAverage(),
            result.space.getMax()));
    return result;
  }
}

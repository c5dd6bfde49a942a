package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.compaction.ModelLoad.Keys;
import io.silkkv.engine.compaction.NodeModel.Result;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.util.DoubleSummaryStatistics;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A {@link NodeModel} that is offered more than its volume carries. That is about a seventh of the
 * bandwidth for overwrites. All sizes are a sixteenth of the real ones, or less.
 */
class OverloadModelTest {
  private static final long MIB = 1 << 20;
  private static final List<Keys> LOADS = List.copyOf(EnumSet.complementOf(EnumSet.of(Keys.LOCKS)));
  private static final List<Keys> OVERWRITES =
      List.of(Keys.UNIFORM, Keys.SKEWED, Keys.MIXED_VALUES, Keys.LARGE_VALUES);

  /** A tenth of a cloud volume, for values that compress to half. */
  private static final long SLICE_VOLUME = 26_000_000 / 16;

  /** The highest rate that it carries for good without slowing anybody. */
  private static final double SLICE_CAPACITY = 3.2e6 / 16;

  @RegisterExtension final Seeded seeded = new Seeded();

  private static EngineOptions.Builder options(long memtableBytes, long baseBytes) {
    return EngineOptions.DEFAULTS.toBuilder()
        .set(EngineOption.MEMTABLE_BYTES, memtableBytes)
        .set(EngineOption.TARGET_FILE_BYTES, baseBytes / 8)
        .set(EngineOption.LEVEL_BASE_BYTES, baseBytes);
  }

  /** The three shards of docs/reference/benchmarks.md, after a load of half their capacity. */
  private static NodeModel slice(RandomGenerator random) {
    EngineOptions options = options(5 * MIB / 16, 16 * MIB).build();
    var setup = new NodeModel.Setup(options, Keys.UNIFORM, 3, 16 * MIB, 400, 6 * MIB, SLICE_VOLUME);
    var node = new NodeModel(setup, random);
    node.offer(150, SLICE_CAPACITY / 2);
    var _ = node.takeResult();
    return node;
  }

  private static void assertWritesGoOn(Result result, String load) {
    assertThat(result.longestGap).as("seconds without a write: " + load).isLessThan(1);
    assertThat(result.secondsStopped).as("seconds of a write stall: " + load).isZero();
    assertThat(result.refusedForSpace).as("refusals of a full disk: " + load).isZero();
  }

  @Test
  void underAnyLoadWritesGoOnAndSpaceKeepsItsBudget() {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < Rounds.of(16); round++) {
      Keys keys = LOADS.get(random.nextInt(LOADS.size()));
      int shards = List.of(1, 2, 3, 8, 24).get(random.nextInt(5));
      long data = random.nextLong(12 * MIB, 24 * MIB);
      long base = data / shards * List.of(1, 4, 8, 16).get(random.nextInt(4)) / 8;
      long memory = data / random.nextInt(6, 24);
      // At least what is written between two updates of the rate, twice.
      long memtable = Math.max(data / 120, memory / List.of(2, 4, 16).get(random.nextInt(3)));
      int stop = random.nextBoolean() ? 36 : random.nextInt(16, 36);
      EngineOptions options =
          options(memtable, base).set(EngineOption.L0_STOP_WRITES, stop).build();
      int cells = (int) Math.max(200, 4 * data / shards / Math.min(memtable, memory / shards));
      long volume = data / 12;
      var node =
          new NodeModel(
              new NodeModel.Setup(options, keys, shards, data / shards, cells, memory, volume),
              random);
      double hot = random.nextInt(3) == 0 ? 0.9 : 0;
      node.heatOneShard(hot);
      boolean smallDisk = OVERWRITES.contains(keys) && random.nextBoolean();
      if (smallDisk) {
        node.leaveFree(data, data / 10);
      }
      double offered = volume / 7.0 * random.nextDouble(1, 4);
      int pause = random.nextInt(3) == 0 ? 10 : 0;

      for (int cycle = 0; cycle < 8; cycle++) {
        node.offer(30 - pause, offered);
        node.offer(pause, 0);
      }

      Result result = node.takeResult();
      String load =
          "round %d, %s, %d shards, %d bytes, base %d, memory %d, memtable %d, stop %d, hot %s, small disk %s, %.2f of the volume, slowed by %s"
              .formatted(
                  round,
                  keys,
                  shards,
                  data,
                  base,
                  memory,
                  memtable,
                  stop,
                  hot,
                  smallDisk,
                  offered / volume,
                  result.secondsSlowed);
      assertWritesGoOn(result, load);
      assertThat(result.runs.getMax()).as(load).isLessThan(2 * stop);
      if (OVERWRITES.contains(keys)) {
        long memtables = stop * Math.min(memory, shards * memtable);
        // Writes are slowed from the largest of these, and the budget is three times that.
        long from = Math.max(Math.max(data, memtables), 3 * Math.max(base, data / shards)) / 2;
        assertThat(result.space.getMax()).as(load).isLessThan(1 + 3.0 * from / data);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {1.5, 4})
  void goodputLevelsOffAtTheCapacity(double times) {
    assertLevelsOff(slice(seeded.random()), times);
  }

  /** With this seed, one shard's merge waits long, and then frees twice as much as the others. */
  @Test
  void goodputStaysLevelWhenLongMergesDifferMuch() {
    assertLevelsOff(slice(new SplittableRandom(20_270_108_132_200L)), 4);
  }

  private static void assertLevelsOff(NodeModel node, double times) {
    node.offer(300, times * SLICE_CAPACITY);
    Result onset = node.takeResult();
    node.offer(200, times * SLICE_CAPACITY);
    Result level = node.takeResult();

    assertWritesGoOn(onset, "at first");
    assertWritesGoOn(level, "later");
    DoubleSummaryStatistics windows = level.windows();
    assertThat(windows.getAverage()).isGreaterThan(0.9 * SLICE_CAPACITY);
    assertThat(windows.getMin()).isGreaterThan(0.75 * windows.getAverage());
    assertThat(windows.getMax()).isLessThan(1.25 * windows.getAverage());
    assertThat(level.space.getAverage()).isLessThan(2.2);
  }

  @Test
  void burstWithinTheBudgetIsNotSlowed() {
    NodeModel node = slice(seeded.random());

    node.offer(30, 6.6e6 / 16);

    assertThat(node.takeResult().secondsSlowed).isEmpty();
  }

  /** Its large values leave garbage that only two jobs in a row free, and both need room. */
  @Test
  void loneShardDoesNotFillASmallDiskWithGarbage() {
    var setup =
        new NodeModel.Setup(
            options(MIB / 2, 32 * MIB).build(),
            Keys.MIXED_VALUES,
            1,
            15 * MIB,
            200,
            2 * MIB,
            1_300_000);
    var node = new NodeModel(setup, seeded.random());
    node.leaveFree(15 * MIB, 3 * MIB / 2);

    node.offer(120, 360_000);

    assertWritesGoOn(node.takeResult(), "a small disk");
  }

  /** Flushes are so small that one merge of runs follows the other. */
  @Test
  void mergesOfRunsLeaveTheLongMergeItsTurn() {
    EngineOptions options = options(MIB / 8, 15 * MIB).set(EngineOption.L0_STOP_WRITES, 24).build();
    var setup = new NodeModel.Setup(options, Keys.UNIFORM, 2, 15 * MIB / 2, 240, MIB, 1_300_000);
    var node = new NodeModel(setup, seeded.random());
    node.leaveFree(15 * MIB, 3 * MIB / 2);

    node.offer(100, 700_000);

    assertWritesGoOn(node.takeResult(), "small flushes");
  }

  @Test
  void hotShardIsSlowedAndTheOthersAreNot() {
    var setup =
        new NodeModel.Setup(
            options(MIB / 8, 2 * MIB).build(), Keys.UNIFORM, 20, 2 * MIB, 200, 4 * MIB, MIB);
    var node = new NodeModel(setup, seeded.random());
    node.heatOneShard(0.95);

    node.offer(200, MIB / 2.0);

    Result result = node.takeResult();
    assertWritesGoOn(result, "one hot shard");
    assertThat(result.secondsSlowed.values().stream().mapToDouble(seconds -> seconds).sum())
        .as("of all shards together")
        .isBetween(150.0, 200.0);
    assertThat(result.space.getMax()).as("a twentieth of the data, at its budget").isLessThan(1.4);
  }

  /**
   * Each shard alone may hold several times its data. The writes between two updates take a fifth
   * of the memtables' memory, which only some orders of keys make matter.
   */
  @Test
  void manySmallShardsTogetherKeepTheNodesBudget() {
    var setup =
        new NodeModel.Setup(
            options(MIB / 8, 2 * MIB).build(), Keys.UNIFORM, 16, MIB, 100, MIB / 2, 2 * MIB);
    RandomGenerator random = seeded.random();
    for (int round = 0; round < 4; round++) {
      var node = new NodeModel(setup, random);
      node.offer(200, MIB);

      Result result = node.takeResult();
      assertWritesGoOn(result, "small shards, round " + round);
      assertThat(result.space.getMax()).isLessThan(2.5);
    }
  }

  @Test
  @Tag("soak")
  void thousandShardsGoOnBesideAHotOne() {
    overloadThousandShards(0.5);
  }

  @Test
  @Tag("soak")
  void thousandEqualShardsGoOn() {
    overloadThousandShards(0);
  }

  private void overloadThousandShards(double hot) {
    long volume = 60_000_000;
    var setup =
        new NodeModel.Setup(
            options(2 * MIB, MIB).build(), Keys.UNIFORM, 1_000, MIB / 2, 100, 14 * MIB, volume);
    var node = new NodeModel(setup, seeded.random());
    node.heatOneShard(hot);

    node.offer(40, 4 * volume / 7.0);

    Result result = node.takeResult();
    assertWritesGoOn(result, "a thousand shards");
    assertThat(result.space.getMax()).isLessThan(2.2);
  }
}

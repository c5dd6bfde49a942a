package io.silkkv.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineOptions;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The pickers and the budget together, in a {@link NodeModel}. */
class SpaceBudgetTest {

  private static final long SHARD = 128 << 20;
  private static final long AMPLE = Long.MAX_VALUE;
  private static final EngineOptions TIERED = EngineOptions.DEFAULTS;
  private static final EngineOptions LEVELED = TIERED.toBuilder().spaceOverheadPercent(0).build();

  private final Random random = new Random(1);

  /** The steady state with flushes of a hundredth of a shard. */
  private NodeModel.Result steady(
      EngineOptions options, int shards, NodeModel.Keys keys, long diskBytes) {
    var node = new NodeModel(options, shards, SHARD, 1_000);
    var unused = node.run(keys, 10, 100, diskBytes, random);
    return node.run(keys, 10, 100 + 400 / shards, diskBytes, random);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNIFORM", "SKEWED"})
  void loneShardMovesHalfTheBytesWithinItsBudgetAndItsRuns(NodeModel.Keys keys) {
    NodeModel.Result tiered = steady(TIERED, 1, keys, AMPLE);
    NodeModel.Result leveled = steady(LEVELED, 1, keys, AMPLE);

    assertThat(tiered.moved()).isLessThan(leveled.moved() / 2);
    assertThat(tiered.meanSpace()).isBetween(1.25, 1.36);
    assertThat(tiered.mostRuns()).isEqualTo(7);
    assertThat(leveled.highestSpace()).isLessThan(1.15);
    assertThat(leveled.mostRuns()).isEqualTo(3);
  }

  @Test
  void ascendingKeysDoNotWait() {
    assertThat(steady(TIERED, 1, NodeModel.Keys.ASCENDING, AMPLE))
        .isEqualTo(steady(LEVELED, 1, NodeModel.Keys.ASCENDING, AMPLE));
  }

  @Test
  void equalShardsFallOutOfStepSoThatTheNodesSpaceStaysLevel() {
    NodeModel.Result node = steady(TIERED, 24, NodeModel.Keys.UNIFORM, AMPLE);

    assertThat(node.highestSpace()).isLessThan(1.34);
    assertThat(node.mostMerging()).isLessThan(0.15);
    assertThat(node.moved()).isLessThan(9);
  }

  @Test
  void nodeThatIsShortOfSpaceCompactsEagerly() {
    assertThat(steady(TIERED, 1, NodeModel.Keys.UNIFORM, SHARD * 5 / 4).highestSpace())
        .isLessThan(1.15);
    assertThat(steady(TIERED, 8, NodeModel.Keys.UNIFORM, SHARD * 10).highestSpace())
        .isLessThan(1.15);
  }

  @Test
  void triggerThatWasSetBoundsTheRuns() {
    for (int trigger : List.of(1, 2, 4, 12)) {
      EngineOptions options = TIERED.toBuilder().l0CompactionTrigger(trigger).build();

      assertThat(steady(options, 1, NodeModel.Keys.UNIFORM, AMPLE).mostRuns())
          .isEqualTo(trigger - 1);
    }
  }

  @Test
  @Tag("soak")
  void thousandShardsAndOneOfAHundredGigabytes() {
    NodeModel.Result many = steady(TIERED, 1_000, NodeModel.Keys.UNIFORM, AMPLE);

    assertThat(many.highestSpace()).isLessThan(1.32);
    assertThat(many.mostMerging()).isLessThan(0.05);
    assertThat(many.moved()).isLessThan(9);

    assertThat(huge(TIERED).moved()).isLessThan(huge(LEVELED).moved());
  }

  private NodeModel.Result huge(EngineOptions options) {
    return new NodeModel(options, 1, 100L << 30, 25_600)
        .run(NodeModel.Keys.UNIFORM, 8, 500, AMPLE, random);
  }
}

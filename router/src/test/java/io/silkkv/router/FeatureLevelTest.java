package io.silkkv.router;

import static io.silkkv.router.TestMaps.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.v1.NodeStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeatureLevelTest {
  private final ShardMap map = TestMaps.map("m");

  /** As a release stored it: with groups from level 2 on, and with holds from level 4 on. */
  private static ShardMap stored(ShardMap map, int level) {
    var message = map.toProto().toBuilder().setFeatureLevel(level);
    if (level < 2) {
      message.clearGrouping();
    }
    if (level < 4) {
      message.clearHolds();
    }
    return ShardMap.fromProto(message.build());
  }

  @Test
  void aNewClusterStartsAtTheCurrentLevelAndKeepsItsCuts() {
    assertThat(map.featureLevel()).isEqualTo(FeatureLevel.CURRENT);
    assertThat(map.keepsCut(3)).isTrue();
    assertThat(FeatureLevel.raised(map)).isSameAs(map);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8})
  void anOlderMapIsRaisedInOneVersionAndChangesNoFurther(int level) {
    ShardMap raised = FeatureLevel.raised(stored(map, level));

    assertThat(raised.toProto())
        .isEqualTo(
            map.toProto().toBuilder()
                .setVersion(map.version() + 1)
                .setFeatureLevel(FeatureLevel.PREVIOUS)
                .build());
  }

  @Test
  void whatWasPlacedBeforeThePlannerCountsAsPlacedByHand() {
    ShardMap four = Membership.join(map, TestMaps.nodes(4).get(3));
    ShardMap released = ManualPlacements.releaseAll(Membership.add(four, 2, "n4"));

    ShardMap early = FeatureLevel.raised(stored(released, 3));
    assertThat(early.grouping().holds()).isEqualTo(new ManualPlacements(Set.of(2L), Set.of(3L)));
    assertThat(FeatureLevel.raised(stored(released, 4)).grouping().holds())
        .isEqualTo(ManualPlacements.NONE);
  }

  @Test
  void onlyAPendingSplitIntoANewGroupIsRefused() {
    ShardMap splitting = Splitting.plan(map, 2, key("c"));

    assertThatThrownBy(() -> FeatureLevel.raised(stored(splitting, 1)))
        .isInstanceOf(FeatureLevel.PendingSplitException.class)
        .hasMessageContainingAll("shard 2", "silkkv recover");
    assertThat(FeatureLevel.raised(stored(splitting, 2)).splitting())
        .isEqualTo(splitting.splitting());
  }

  @Test
  void aNodeBelowTheLevelCannotJoin() {
    FeatureLevel.checkJoin(map, "n4", 10);
    assertThatThrownBy(() -> FeatureLevel.checkJoin(map, "n4", 9))
        .hasMessageContaining("n4 supports feature level 9 but the cluster uses level 10");
  }

  @Test
  void theLevelRisesOnlyWhenEveryNodeSupportsIt() {
    ShardMap old = stored(map, FeatureLevel.PREVIOUS);
    Map<String, NodeStatus> statuses = new HashMap<>();
    statuses.put("n1", supporting(FeatureLevel.CURRENT));
    statuses.put("n2", supporting(FeatureLevel.PREVIOUS));

    assertThat(FeatureLevel.awaited(old, statuses)).containsExactly("n2", "n3");
    statuses.put("n2", supporting(FeatureLevel.CURRENT));
    assertThat(FeatureLevel.agreed(old, statuses)).isSameAs(old);
    statuses.put("n3", supporting(FeatureLevel.CURRENT + 1));
    assertThat(FeatureLevel.agreed(old, statuses).featureLevel()).isEqualTo(FeatureLevel.CURRENT);
  }

  private static NodeStatus supporting(int level) {
    return NodeStatus.newBuilder().setSupportedFeatureLevel(level).build();
  }
}

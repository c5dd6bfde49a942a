package io.silkkv.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.v1.NodeStatus;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FeatureLevelsTest {
  private final ShardMap map = TestMaps.map("m");

  @Test
  void theLevelRisesWhenTheLastNodeSupportsIt() {
    assertThat(FeatureLevels.raised(map, supporting(1, 0, 1))).isEqualTo(map);
    assertThat(map.allows(Feature.CLOSE_SESSION)).isFalse();

    ShardMap raised = FeatureLevels.raised(map, supporting(1, 7, 1));
    assertThat(raised.version()).isEqualTo(map.version() + 1);
    assertThat(ShardMap.fromProto(raised.toProto()).featureLevel()).isEqualTo(1);
    assertThat(FeatureLevels.raised(raised, supporting(0, 0, 0))).isEqualTo(raised);
  }

  @Test
  void aNodeThatIsSilentOrWasReplacedHoldsTheLevel() {
    Map<String, NodeStatus> statuses = supporting(1, 1);
    assertThat(FeatureLevels.raised(map, statuses)).isEqualTo(map);
    statuses.put("n3", status("another-disk", 1));
    assertThat(FeatureLevels.raised(map, statuses)).isEqualTo(map);
  }

  @Test
  void groupsAreNotSharedWhileASplitMakesOne() {
    ShardMap splitting = Splitting.plan(map, 2, TestMaps.key("c"));
    assertThat(FeatureLevels.raised(splitting, supporting(2, 2, 2)).featureLevel()).isEqualTo(1);
    assertThat(FeatureLevels.raised(map, supporting(2, 2, 2)).featureLevel()).isEqualTo(2);
  }

  @Test
  void aNodeBelowTheLevelCannotJoin() {
    FeatureLevels.checkJoin(map, "n4", 0);
    FeatureLevels.checkJoin(map.withFeatureLevel(1), "n4", 1);
    assertThatThrownBy(() -> FeatureLevels.checkJoin(map.withFeatureLevel(1), "n4", 0))
        .hasMessageContaining("n4 supports feature level 0 but the cluster uses level 1");
  }

  @Test
  void thisBuildSupportsAllItsFeatures() {
    assertThat(Feature.values()).allMatch(map.withFeatureLevel(Feature.SUPPORTED_LEVEL)::allows);
  }

  private static Map<String, NodeStatus> supporting(int... levels) {
    Map<String, NodeStatus> statuses = new HashMap<>();
    for (int i = 1; i <= levels.length; i++) {
      statuses.put("n" + i, status("n" + i, levels[i - 1]));
    }
    return statuses;
  }

  private static NodeStatus status(String peerId, int level) {
    return NodeStatus.newBuilder().setPeerId(peerId).setSupportedFeatureLevel(level).build();
  }
}

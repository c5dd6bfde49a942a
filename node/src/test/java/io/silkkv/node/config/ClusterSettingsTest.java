package io.silkkv.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.Policy;
import io.silkkv.router.placement.PlacementSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterSettingsTest {
  private static final ClusterSettings NOTHING = new ClusterSettings(Map.of());

  private static ClusterSettings split(String size) {
    return new ClusterSettings(Map.of("placement.split-bytes", size));
  }

  @Test
  void theDefaultsAreThePlanners() {
    assertThat(NOTHING.get(Setting.CLUSTER_KEEP_TOGETHER)).isEqualTo(Policy.DEFAULT.keepTogether());
    assertThat(NOTHING.get(Setting.CLUSTER_REPLICAS)).isEqualTo(Policy.DEFAULT.replicas());
    assertThat(NOTHING.get(Setting.PLACEMENT_SPLIT_BYTES))
        .isEqualTo(PlacementSettings.DEFAULT.splitBytes());
  }

  @Test
  void aNodeThatGivesNothingHasNoSay() {
    var first = NOTHING.hear(Map.of("n1", split("1GiB"), "n2", NOTHING));
    assertThat(first.settings().get(Setting.PLACEMENT_SPLIT_BYTES)).isEqualTo(1L << 30);
    assertThat(first.settings().hear(Map.of("n2", NOTHING))).isEqualTo(first);
  }

  @Test
  void aValueStaysUntilAllWhoGiveItAgree() {
    var rolling =
        split("1GiB").hear(Map.of("n1", split("2GiB"), "n2", split("1GiB"), "n3", split("1GiB")));
    assertThat(rolling.settings()).isEqualTo(split("1GiB"));
    assertThat(rolling.disputes())
        .containsExactly(
            "nodes disagree on placement.split-bytes: 1GiB on n2, n3; 2GiB on n1. It stays 1GiB"
                + " until they agree");

    var done = split("1GiB").hear(Map.of("n1", split("2GiB"), "n2", split("2048MiB")));
    assertThat(done.settings()).isEqualTo(split("2GiB"));
    assertThat(done.disputes()).isEmpty();
  }

  @Test
  void whatANewerReleaseWroteIsKeptAndNotUsed() {
    var stored = new ClusterSettings(Map.of("placement.split-bytes", "by magic", "new", "1"));
    assertThat(stored.get(Setting.PLACEMENT_SPLIT_BYTES)).isEqualTo(512L << 20);
    assertThat(stored.hear(Map.of("n1", NOTHING)).settings()).isEqualTo(stored);
  }
}

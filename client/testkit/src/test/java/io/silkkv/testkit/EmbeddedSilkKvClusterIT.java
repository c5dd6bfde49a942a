package io.silkkv.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.testkit.cluster.FaultyCluster;
import io.silkkv.testkit.cluster.Permission;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class EmbeddedSilkKvClusterIT extends FaultyClusterContract {
  @Override
  FaultyCluster create() {
    return new EmbeddedSilkKvCluster()
        .withUser("shop", Permission.READWRITE, "orders/")
        .withUser("shop", Permission.READ, "catalog/");
  }

  @Test
  void aBadSettingFailsTheStartAndLeavesNothingRunning() {
    try (var other = new EmbeddedSilkKvCluster().withSetting("cluster.shard", "2")) {
      assertThatThrownBy(other::start)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("cluster.shard");
      assertThatThrownBy(other::endpoints).hasMessageContaining("call start()");
    }
  }
}

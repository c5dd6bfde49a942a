package io.silkkv.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.HealthStatus;
import io.silkkv.v1.NodeStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class SuccessorsTest {
  private static NodeStatus.Builder node(String peerId, int upSeconds) {
    return NodeStatus.newBuilder()
        .setPeerId(peerId)
        .setReady(true)
        .setUptimeMillis(upSeconds * 1_000L);
  }

  @Test
  void fitnessCountsFirstAndThenWarmth() {
    List<NodeStatus> statuses =
        List.of(
            node("slow", 900).setHealth(HealthStatus.newBuilder().setSlow("cpu")).build(),
            node("coldest", 5).build(),
            node("cold", 40).build(),
            node("recovered", 900).setHealth(HealthStatus.newBuilder().setProbation(true)).build(),
            node("warm", 70).build());
    assertThat(
            Successors.bestFirst(
                List.of("silent", "slow", "coldest", "cold", "recovered", "warm"), statuses))
        .containsExactly("warm", "recovered", "cold", "coldest", "slow", "silent");
  }

  @Test
  void warmNodesKeepTheirOrder() {
    List<NodeStatus> statuses = List.of(node("a", 900).build(), node("b", 70).build());
    assertThat(Successors.bestFirst(List.of("b", "a"), statuses)).containsExactly("b", "a");
  }
}

package io.silkkv.ops.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.ReplicaStatus;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaPositionsTest {
  private static NodeStatus node(long shard, long applied, long sequence) {
    return NodeStatus.newBuilder()
        .addReplicas(
            ReplicaStatus.newBuilder()
                .setShardId(shard)
                .setShardAppliedIndex(applied)
                .setSequence(sequence))
        .build();
  }

  private static ReplicaPositions two(
      long applied1, long sequence1, long applied2, long sequence2) {
    return ReplicaPositions.of(
        Map.of("n1", node(2, applied1, sequence1), "n2", node(2, applied2, sequence2)));
  }

  @Test
  void replicasThatAreEquallyFarAreNotApart() {
    ReplicaPositions equal = two(7, 40, 7, 40);
    assertThat(equal.apart()).isEmpty();
    assertThat(equal.diverged(equal)).isEmpty();
  }

  @Test
  void aReplicaThatIsBehindMayCatchUp() {
    ReplicaPositions behind = two(7, 40, 6, 39);
    assertThat(behind.apart()).hasSize(1);
    assertThat(behind.diverged(behind)).isEmpty();
  }

  @Test
  void replicasThatAppliedTheSameAndDifferNeverWill() {
    ReplicaPositions different = two(7, 40, 7, 39);
    assertThat(different.apart()).hasSize(1);
    assertThat(different.diverged(different))
        .singleElement()
        .asString()
        .contains("shard 2", "n1", "n2");
  }

  @Test
  void whatStillMovesIsNotJudged() {
    ReplicaPositions different = two(7, 40, 7, 39);
    assertThat(different.diverged(ReplicaPositions.NONE)).isEmpty();
    assertThat(different.diverged(two(7, 40, 6, 39))).isEmpty();
  }
}

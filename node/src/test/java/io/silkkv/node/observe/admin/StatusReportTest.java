package io.silkkv.node.observe.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.ReplicaStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusReportTest {
  @ParameterizedTest
  @CsvSource({"2, 900, 50, 50", "2, 890, 50, 20", "3, 900, 20, 20"})
  void aShardsIndexesCountInTheLogOfItsGroup(
      long shardId, long shardFlushed, long applied, long flushed) {
    GroupStatus lacksShardThree =
        GroupStatus.newBuilder()
            .setFounded(true)
            .setAppliedIndex(50)
            .setFlushedIndex(20)
            .addHeld(2)
            .build();
    ReplicaStatus.Builder shard =
        ReplicaStatus.newBuilder()
            .setShardId(shardId)
            .setShardAppliedIndex(900)
            .setShardFlushedIndex(shardFlushed);

    StatusReport.addLogIndexes(shard, lacksShardThree);

    assertThat(shard.getAppliedIndex()).isEqualTo(applied);
    assertThat(shard.getFlushedIndex()).isEqualTo(flushed);
  }
}

package io.silkkv.ops.backup.take;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaSelectorTest {
  private final List<Shard> shards =
      ShardMap.initial(
              new UUID(1, 2),
              Stream.of("n1", "n2", "n3").map(id -> new NodeInfo(id, id + ":1", "", "")).toList(),
              SplitPoints.evenly(3))
          .shards();
  private final ReplicaSelector afterBackup =
      new ReplicaSelector(
          List.of(new Backup.Shard(99, ByteString.EMPTY, ByteString.EMPTY, 0, "n2", List.of())));

  @Test
  void aFirstBackupSpreadsOverTheNodes() {
    assertThat(shards)
        .map(new ReplicaSelector(List.of())::nodeOf)
        .containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  @Test
  void thePartsOfASplitShardKeepItsSource() {
    assertThat(shards).map(afterBackup::nodeOf).containsOnly("n2");
  }

  @Test
  void aLateSourceGetsThreeChancesAndADamagedOneNone() {
    Shard late = shards.get(0);
    for (int i = 0; i < 3; i++) {
      assertThat(afterBackup.nodeOf(late)).isEqualTo("n2");
      afterBackup.blame(late.shardId(), "n2", CutFailedException.Kind.SLOW);
      afterBackup.blame(shards.get(2).shardId(), "n2", CutFailedException.Kind.CHANGED);
    }
    afterBackup.blame(shards.get(1).shardId(), "n2", CutFailedException.Kind.DAMAGED);
    assertThat(shards)
        .filteredOn(shard -> afterBackup.nodeOf(shard).equals("n2"))
        .containsExactly(shards.get(2));
  }
}

package io.silkkv.node.cluster.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ServerReplicasTest {
  /** The peer n1-old was on a disk that went away, and the map does not name it. */
  private final ShardMap map =
      ShardMap.initial(new UUID(1, 0), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), List.of());

  private boolean isShown(long shardId, String leader) {
    FakeShard shard = new FakeShard(shardId);
    shard.leader = leader;
    return ServerReplicas.isShown(shard.on("n1-old"), "n1-old", map);
  }

  @Test
  void theLeaderOfTheMetaShardServesItThoughTheMapHasDroppedIt() {
    assertThat(isShown(ShardMap.META_SHARD_ID, "n1-old")).isTrue();
  }

  @Test
  void otherReplicasThatTheMapHasDroppedAreHidden() {
    assertThat(isShown(ShardMap.META_SHARD_ID, "n2")).isFalse();
    assertThat(isShown(2, "n1-old")).isFalse();
  }
}

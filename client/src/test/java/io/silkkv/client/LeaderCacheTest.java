package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.ShardLeader;
import org.junit.jupiter.api.Test;

class LeaderCacheTest {
  private final Shard shard = anyShard();
  private final LeaderCache leaders = new LeaderCache();

  private static Shard anyShard() {
    try (FakeCluster cluster = new FakeCluster(1)) {
      var answer = cluster.shardMap(cluster.node("n1"), GetShardMapRequest.getDefaultInstance());
      return ShardMap.fromProto(answer.getMap()).find(ByteString.copyFromUtf8("a"));
    }
  }

  private void report(String node, long term) {
    leaders.reported(
        ShardLeader.newBuilder()
            .setGroup(shard.groupNumber())
            .setNodeId(node)
            .setTerm(term)
            .build());
  }

  @Test
  void aLaterTermReplacesWhatAReplyNamedAfterTheLeaderWentAway() {
    report("n1", 1);
    leaders.forget("n1");
    leaders.shardLedBy(shard, "n2");

    report("n3", 3);

    assertThat(leaders.of(shard)).isEqualTo("n3");
  }

  @Test
  void anEarlierTermReplacesOnlyALeaderThatWentAway() {
    report("n1", 5);
    report("n2", 1);
    assertThat(leaders.of(shard)).isEqualTo("n1");

    leaders.forget("n1");
    assertThat(leaders.of(shard)).isNull();
    report("n2", 1);
    assertThat(leaders.of(shard)).isEqualTo("n2");
  }
}

package io.silkkv.node.serve.rpc.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.node.cluster.map.MemoryEngine;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.serve.rpc.Requests;
import io.silkkv.node.serve.rpc.TestCluster;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.WarmRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node a leads the meta shard and shard 2, and follows in shard 3. Node d has no replica. */
class CacheMirrorTest {
  private static final ByteString KEY = Requests.bytes("key");

  private final Map<String, WarmRequest> sent = new HashMap<>();
  private final CacheMirror mirror = new CacheMirror("a", maps(), replicas(), sent::put);

  private static NodeInfo node(String id) {
    return new NodeInfo(id, id + ":1", id + ":2", id + ":3");
  }

  private static ShardMapHolder maps() {
    List<NodeInfo> founders = List.of(node("a"), node("b"), node("c"));
    ShardMap first = ShardMap.initial(new UUID(1, 0), founders, List.of(Requests.bytes("m")));
    return new ShardMapHolder(Membership.join(first, node("d")), true);
  }

  private static FakeReplicas replicas() {
    FakeReplicas replicas = new FakeReplicas();
    for (long shardId = 1; shardId <= 3; shardId++) {
      FakeShard shard = new FakeShard(shardId);
      shard.leader = shardId == 3 ? "b" : "a";
      replicas.add(shard.on("a"));
    }
    return replicas;
  }

  @Test
  void keysGoOnceAndOnlyFromTheLeaderOfADataShardToItsFollowers() {
    for (long shardId : new long[] {1, 2, 2, 3, 99}) {
      mirror.recent().add(shardId, KEY, 10);
    }
    mirror.send();

    assertThat(sent).containsOnlyKeys("b", "c");
    assertThat(sent.get("b").getShardsList())
        .containsExactly(WarmRequest.Shard.newBuilder().setShardId(2).addKeys(KEY).build());

    sent.clear();
    mirror.send();
    assertThat(sent).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"10,100,1024", "4000,100,17", "10,1000000,17"})
  void aRoundIsBoundedInKeysAndInTheirBytesAndInThoseOfTheirValues(
      int keyBytes, int valueBytes, int keys) {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 3_000; i++) {
        mirror.recent().add(2, Requests.bytes(i + "k".repeat(keyBytes)), valueBytes);
      }
      mirror.send();

      assertThat(sent.remove("b").getShards(0).getKeysList()).hasSize(keys);
    }
  }

  @Test
  void followersWarmWhatTheLeaderHasReadFromMemory() throws IOException {
    try (TestCluster cluster = TestCluster.of(3)) {
      var kv = KvGrpc.newBlockingStub(cluster.node(1).client);
      MemoryEngine engine = cluster.shard(2).engine;
      engine.inFiles = true;
      var _ = kv.get(Requests.get("cold"));
      engine.inFiles = false;
      BatchGetRequest batch = BatchGetRequest.newBuilder().addKeys(Requests.bytes("b")).build();

      await()
          .atMost(Duration.ofMinutes(3))
          .untilAsserted(() -> {
            assertThat(kv.get(Requests.get("a")).getFound()).isFalse();
            assertThat(kv.batchGet(batch).getValuesCount()).isOne();
            assertThat(engine.warmed).contains(Slice.utf8("a"), Slice.utf8("b"));
          });
      assertThat(engine.warmed).doesNotContain(Slice.utf8("cold"));
    }
  }
}

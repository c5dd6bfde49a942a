package io.silkkv.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.silkkv.router.Feature;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WriteRequest;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionPathTest {
  @Test
  void unaryCallsNameALowFeatureLevelAndTooManyShards() throws IOException {
    List<ByteString> keys =
        IntStream.rangeClosed(0, Limits.TRANSACTION_SHARDS)
            .mapToObj(i -> ByteString.copyFromUtf8("k" + (100 + i)))
            .toList();
    try (TestCluster cluster = TestCluster.of(1)) {
      assertRefused(cluster, keys.subList(0, 1), Reason.UNSUPPORTED, "feature level 6");

      ShardMap cut = ShardMap.initial(cluster.map.clusterId(), cluster.map.nodes(), keys);
      cluster
          .node(1)
          .maps
          .update(
              new ShardMap(3, cut.clusterId(), cut.meta(), cut.shards(), cut.nodes())
                  .withFeatureLevel(Feature.TRANSACTIONS.level()));
      assertRefused(cluster, keys, Reason.BATCH_TOO_LARGE, "65 shards");
    }
  }

  @Test
  void aPutThatKeepsTheLifetimeIsRefusedBelowItsLevel() throws IOException {
    WriteRequest.Builder write = WriteRequest.newBuilder();
    write.addMutationsBuilder().getPutKeepingTtlBuilder().setKey(ByteString.copyFromUtf8("k"));
    try (TestCluster cluster = TestCluster.of(1)) {
      assertThat(catchThrowable(() -> cluster.node(1).kv().write(write.build())))
          .hasMessageContaining("puts that keep a TTL need feature level 6");
    }
  }

  private static void assertRefused(
      TestCluster cluster, List<ByteString> keys, Reason reason, String message) {
    WriteRequest.Builder commit = WriteRequest.newBuilder();
    keys.forEach(key -> commit.addMutationsBuilder().getPutBuilder().setKey(key));
    KvGrpc.KvBlockingStub kv = cluster.node(1).kv();
    for (Throwable failure :
        List.of(
            catchThrowable(() -> kv.commit(commit.build())),
            catchThrowable(
                () -> kv.snapshotGet(BatchGetRequest.newBuilder().addAllKeys(keys).build())))) {
      assertThat(KvErrors.fromStatus(failure).getReason()).isEqualTo(reason);
      assertThat(failure).hasMessageContaining(message);
    }
  }
}

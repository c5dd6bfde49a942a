package io.silkkv.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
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
  void unaryCallsNameTooManyShards() throws IOException {
    List<ByteString> keys =
        IntStream.rangeClosed(0, Limits.TRANSACTION_SHARDS)
            .mapToObj(i -> ByteString.copyFromUtf8("k" + (100 + i)))
            .toList();
    try (TestCluster cluster = TestCluster.of(1)) {

      ShardMap cut = ShardMap.initial(cluster.map.clusterId(), cluster.map.nodes(), keys);
      cluster
          .node(1)
          .maps
          .update(new ShardMap(3, cut.clusterId(), cut.meta(), cut.shards(), cut.nodes()));
      assertRefused(cluster, keys, Reason.BATCH_TOO_LARGE, "65 shards");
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

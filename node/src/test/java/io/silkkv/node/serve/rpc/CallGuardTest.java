package io.silkkv.node.serve.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.RequestHeader;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CallGuardTest {
  @Test
  void aSplitThatTheMapLacksIsNotTakenForAPlaceholder() {
    ShardMap map =
        ShardMap.initial(
            new UUID(1, 1),
            List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")),
            List.of(ByteString.copyFromUtf8("m")));
    Shard named = map.shards().getFirst();
    RequestHeader header =
        RequestHeader.newBuilder()
            .setShardId(named.shardId())
            .setEpoch(named.epoch().toProto())
            .build();
    ErrorDetail.Builder refusal = ErrorDetail.newBuilder().addCurrentShards(named.toProto());
    assertThat(CallGuard.knowsItsEpoch(header, refusal.build(), map)).isTrue();

    refusal.getCurrentShardsBuilder(0).getEpochBuilder().setRangeVersion(2);
    assertThat(CallGuard.knowsItsEpoch(header, refusal.build(), map)).isFalse();
  }
}

package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.MapChanges;
import io.silkkv.router.MapHistory;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Warms up the code for redirects and shard changes on a synthetic map. Its first use in a JVM
 * loads classes and links method handles, for which all calls of an I/O thread would wait.
 * Thread-safe.
 */
final class RoutingWarmUp {
  private RoutingWarmUp() {}

  /** Takes microseconds after the first time. */
  static void run() {
    ShardMap split =
        ShardMap.initial(
            new UUID(1, 0),
            List.of(new NodeInfo("n", "n:1", "n:2", "n:3")),
            List.of(ByteString.copyFromUtf8("m")),
            1);
    long left = split.shards().get(0).shardId();
    ShardMap merging = Merging.plan(split, left, split.shards().get(1).shardId());
    ShardMap merged = Merging.done(merging, Objects.requireNonNull(merging.merge(left)));

    ErrorDetail stale =
        ErrorDetail.newBuilder()
            .setReason(Reason.STALE_EPOCH)
            .addCurrentShards(merged.shards().get(0).toProto())
            .build();
    var unusedAdvice = RetryPolicy.advice(stale.getReason());
    ShardMap healed = Objects.requireNonNull(RouteCache.merge(split, stale));
    var unusedSame = healed.equals(split) || healed.shards().get(0).equals(merged.shards().get(0));

    MapHistory history = MapHistory.NONE.with(split).with(merging);
    var unusedMap =
        MapChanges.read(split, history.answer(MapChanges.request(split).build(), merging).build());
  }
}

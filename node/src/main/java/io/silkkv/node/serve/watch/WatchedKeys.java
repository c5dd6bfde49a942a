package io.silkkv.node.serve.watch;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One key, or all keys with a prefix.
 *
 * @param start the key or the prefix
 * @param end exclusive; empty for no bound
 */
record WatchedKeys(ByteString start, ByteString end, boolean prefix) {
  static WatchedKeys of(WatchCursor cursor) {
    ByteString key = cursor.getKey();
    ByteString end = cursor.getPrefix() ? KeyOrder.endOfPrefix(key) : KeyOrder.next(key);
    return new WatchedKeys(key, end == null ? ByteString.EMPTY : end, cursor.getPrefix());
  }

  /** Why a cursor cannot be opened in a cluster; null when it can. */
  static @Nullable ErrorDetail check(WatchCursor cursor, UUID incarnationId) {
    if (!cursor.getPrefix() || !cursor.getKey().isEmpty()) {
      ErrorDetail badKey = Limits.DEFAULT.checkKey("key", cursor.getKey());
      if (badKey != null) {
        return badKey;
      }
    }
    if (cursor.getClusterId().isEmpty() && cursor.getPositionsCount() == 0) {
      return null;
    }
    if (!cursor.getClusterId().equals(UuidBytes.of(incarnationId))) {
      return badToken("is from another cluster, or from before this one was founded again");
    }
    return of(cursor).isTiledBy(cursor.getPositionsList())
        ? null
        : badToken("does not cover the watched keys");
  }

  private static ErrorDetail badToken(String why) {
    return KvErrors.badField(
        Reason.INVALID_ARGUMENT, "token", "the token " + why + "; watch without it");
  }

  private boolean isTiledBy(List<WatchPosition> positions) {
    ByteString next = ByteString.EMPTY;
    for (int i = 0; i < positions.size(); i++) {
      WatchPosition position = positions.get(i);
      ByteString to = position.getEnd();
      boolean ends =
          i == positions.size() - 1
              ? to.isEmpty()
              : KeyOrder.compare(to, i == 0 ? start : next) > 0 && KeyOrder.isBefore(to, end);
      if (!ends
          || !position.getStart().equals(next)
          || position.getShardId() <= ShardMap.META_SHARD_ID
          || position.getSequence() < 0) {
        return false;
      }
      next = to;
    }
    return !positions.isEmpty() && positions.size() <= ShardMap.MAX_SHARDS;
  }

  List<Shard> shards(ShardMap map) {
    return map.overlapping(start, end.isEmpty() ? null : end);
  }

  /** The read that needs the same permissions. */
  StreamCall asRead() {
    return prefix
        ? StreamCall.newBuilder()
            .setScan(ScanRequest.newBuilder().setStart(start).setEnd(end))
            .build()
        : StreamCall.newBuilder().setGet(GetRequest.newBuilder().setKey(start)).build();
  }
}

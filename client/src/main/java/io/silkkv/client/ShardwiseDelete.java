package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.WriteRequest;
import org.jspecify.annotations.Nullable;

/**
 * Walks a range deletion shard by shard, by the map of each attempt. What an attempt may have
 * deleted never grows in a later one: the cluster may remember the first as done. Used by one
 * write.
 */
final class ShardwiseDelete {
  private final long nanosPerShard;
  private ByteString start;
  private final @Nullable ByteString end;
  private @Nullable ByteString pieceEnd;
  private boolean attempted;

  /**
   * @param end null for no bound
   */
  ShardwiseDelete(ByteString start, @Nullable ByteString end, long nanosPerShard) {
    this.nanosPerShard = nanosPerShard;
    this.start = start;
    this.end = end;
  }

  long nanosPerShard() {
    return nanosPerShard;
  }

  /** The request for the shard where the rest of the range begins. */
  WriteRequest in(ShardMap map) {
    Shard shard = map.find(start);
    ByteString reach = KeyOrder.smallerEnd(shard.end(), attempted ? pieceEnd : end);
    attempted = true;
    pieceEnd = reach;
    return request(start, reach);
  }

  /**
   * @param start empty for no bound
   * @param end null for no bound
   */
  static WriteRequest request(ByteString start, @Nullable ByteString end) {
    return KvBatch.create().deleteRange(start, end).toRequest();
  }

  /** Leaves the part behind that was asked for; false when it was the last. */
  boolean advance() {
    ByteString reached = pieceEnd;
    if (reached == null || !KeyOrder.isBefore(reached, end)) {
      return false;
    }
    start = reached;
    attempted = false;
    return true;
  }
}

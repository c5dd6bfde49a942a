package io.silkkv.router;

/**
 * Two adjacent shards that are to become one.
 *
 * @param left the shard with the lower keys
 * @param right the shard that starts where the left one ends
 * @param newShardId the shard that replaces both
 */
public record Merge(long left, long right, long newShardId) {
  io.silkkv.v1.Merge toProto() {
    return io.silkkv.v1.Merge.newBuilder()
        .setLeftShardId(left)
        .setRightShardId(right)
        .setNewShardId(newShardId)
        .build();
  }

  static Merge fromProto(io.silkkv.v1.Merge message) {
    return new Merge(message.getLeftShardId(), message.getRightShardId(), message.getNewShardId());
  }
}

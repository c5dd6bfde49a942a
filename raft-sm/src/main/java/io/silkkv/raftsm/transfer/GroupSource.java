package io.silkkv.raftsm.transfer;

import org.jspecify.annotations.Nullable;

/** The groups of this node, for peers that catch up. */
public interface GroupSource {
  /** The bytes of a shard set that reaches an index; null when there is none. May block. */
  byte @Nullable [] offer(long group, long minIndex);

  /** Never waits. */
  ReplicaProgress progress(long group);
}

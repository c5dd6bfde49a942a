package io.silkkv.raftsm.group;

/**
 * Receives the changes and failures of a {@link GroupState}. Calls come from any thread, and must
 * be quick.
 */
public interface GroupListener {
  /** Shards may have come, gone or been released. */
  void changed(String how);

  /** A new shard has its data on this node. */
  void split(long shardId, long newShardId);

  /** Stores have made up for steps that they missed, such as a merge. */
  default void replayed() {}

  /** The replica cannot go on. */
  void failed(String what, Throwable cause);
}

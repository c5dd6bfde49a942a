package io.silkkv.raftsm.transfer;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a group's replica has caught up, as it tells its peers.
 *
 * @param intactIndex its applied index if no shard lacks anything up to it; else -1
 * @param needsCopy whether a shard waits for a copy from another replica
 * @param followedIndex the last log entry that it has applied, if it can go on from there; else -1
 * @param prepared the new shards of the splits and merges that it has prepared; null when it
 *     prepares none
 */
public record ReplicaProgress(
    long intactIndex, boolean needsCopy, long followedIndex, @Nullable List<Long> prepared) {
  /** Of a group that is not open. */
  public static final ReplicaProgress NONE = new ReplicaProgress(-1, false, -1);

  /** Of a replica that prepares no splits and merges. */
  public ReplicaProgress(long intactIndex, boolean needsCopy, long followedIndex) {
    this(intactIndex, needsCopy, followedIndex, null);
  }

  /** Whether it is worth waiting for this replica before a new shard is made. */
  public boolean hasYetToPrepare(long newShardId) {
    return prepared != null && !needsCopy && !prepared.contains(newShardId);
  }
}

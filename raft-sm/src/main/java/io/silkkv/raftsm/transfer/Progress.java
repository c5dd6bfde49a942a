package io.silkkv.raftsm.transfer;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How complete a replica of a group is.
 *
 * @param wholeIndex its applied index if no shard lacks anything up to it; else -1
 * @param needsCopy whether a shard waits for a copy from another replica
 * @param followedIndex the last log entry that it has applied, if it can go on from there; else -1
 * @param prepared the new shards of the splits and merges that it has prepared; null when it
 *     prepares none
 */
public record Progress(
    long wholeIndex, boolean needsCopy, long followedIndex, @Nullable List<Long> prepared) {
  /** Of a group that is not open. */
  public static final Progress NONE = new Progress(-1, false, -1);

  /** Of a replica that prepares no splits and merges. */
  public Progress(long wholeIndex, boolean needsCopy, long followedIndex) {
    this(wholeIndex, needsCopy, followedIndex, null);
  }

  /** Whether it is worth waiting for this replica before a new shard is made. */
  public boolean hasYetToPrepare(long newShardId) {
    return prepared != null && !needsCopy && !prepared.contains(newShardId);
  }
}

package io.silkkv.raftsm.transfer;

/**
 * How complete a replica of a group is.
 *
 * @param wholeIndex its applied index if no shard lacks anything up to it; else -1
 * @param needsCopy whether a shard waits for a copy from another replica
 * @param followedIndex the last log entry that it has applied, if it can go on from there; else -1
 */
public record Progress(long wholeIndex, boolean needsCopy, long followedIndex) {
  /** Of a group that is not open. */
  public static final Progress NONE = new Progress(-1, false, -1);
}

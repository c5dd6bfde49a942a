package io.silkkv.raftsm.propose;

/**
 * The two lanes in which commands of a group wait for the log.
 *
 * @param small commands that share entries
 * @param large commands in entries of their own
 */
public record WriteLanes(LaneStatistics small, LaneStatistics large) {
  public static final WriteLanes NONE = new WriteLanes(LaneStatistics.NONE, LaneStatistics.NONE);

  /** Both together. */
  public WriteLanes plus(WriteLanes other) {
    return new WriteLanes(small.plus(other.small), large.plus(other.large));
  }
}

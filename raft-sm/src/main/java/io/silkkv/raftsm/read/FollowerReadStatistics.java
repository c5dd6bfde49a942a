package io.silkkv.raftsm.read;

/**
 * Statistics of a replica's follower reads.
 *
 * @param rounds questions to the leader
 * @param shared reads that waited for them
 * @param refused reads that were refused, because the leader did not answer, the log was not
 *     applied in time, or the state was older than allowed
 */
public record FollowerReadStatistics(long rounds, long shared, long refused) {
  public static final FollowerReadStatistics NONE = new FollowerReadStatistics(0, 0, 0);

  /** Both together. */
  public FollowerReadStatistics plus(FollowerReadStatistics other) {
    return new FollowerReadStatistics(
        rounds + other.rounds, shared + other.shared, refused + other.refused);
  }
}

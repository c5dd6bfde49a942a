package io.silkkv.raftsm.group;

import java.time.Instant;
import java.util.Optional;

/**
 * The Raft terms by which a log tells of accepted losses. A replica that accepts one leaps to a
 * term that no election reaches. Raft brings that term to a majority before the group goes on, and
 * gives it to all later entries, so no replica can miss the loss.
 *
 * <pre>
 * term = second * 1,000,000 + elections             versions go on as they are
 *      | second * 1,000,000 + 500,000 + elections   versions leap (level 10)
 * </pre>
 *
 * The second is that of the loss, since 1970, and 0 before the first. It also keeps the term above
 * that of an earlier loss which the replica does not know of.
 */
public final class LossTerms {
  private static final long PER_SECOND = 1_000_000;
  private static final long VERSIONS_LEAP = PER_SECOND / 2;

  private LossTerms() {}

  /**
   * The term with which a replica goes on after a loss.
   *
   * @param versionsLeap whether all replicas of the group know that form
   */
  public static long after(long term, Instant now, boolean versionsLeap) {
    return PER_SECOND * Math.max(second(term) + 1, now.getEpochSecond())
        + (versionsLeap ? VERSIONS_LEAP : 0);
  }

  /** An id for the last loss that was accepted in a group, on any node; empty if there was none. */
  public static Optional<String> lastLoss(long group, long term) {
    return second(term) == 0 ? Optional.empty() : Optional.of(group + "/" + second(term));
  }

  /** The time of a term's last loss, if versions have leapt for it. */
  static Optional<Instant> leapOf(long term) {
    return second(term) > 0 && term % PER_SECOND >= VERSIONS_LEAP
        ? Optional.of(Instant.ofEpochSecond(second(term)))
        : Optional.empty();
  }

  /** The time of a loss between two terms, if versions leap for it. */
  static Optional<Instant> leapBetween(long earlier, long later) {
    return leapOf(later).filter(time -> !leapOf(earlier).equals(Optional.of(time)));
  }

  private static long second(long term) {
    return term / PER_SECOND;
  }
}

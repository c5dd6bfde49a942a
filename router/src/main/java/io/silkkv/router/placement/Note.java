package io.silkkv.router.placement;

/**
 * A problem, and why the planner does nothing about it now.
 *
 * @param kind what it is about
 * @param id of the shard or group; 0 for the whole cluster
 * @param text a sentence that stands by itself
 */
public record Note(Kind kind, long id, String text) {
  /** What a note is about. */
  public enum Kind {
    /** The whole cluster. */
    GENERAL,
    /** The replicas of a group. */
    REPLICATION,
    /** A shard that is over the split size. */
    TOO_LARGE,
    /** A shard that is over the split load. */
    TOO_HOT
  }
}

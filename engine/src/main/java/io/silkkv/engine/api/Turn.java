package io.silkkv.engine.api;

/**
 * A node's part while the replicas of its groups take turns to compact. A commit needs the leader
 * and a majority, so one follower can be slow without any client noticing.
 */
public enum Turn {
  /** No turns are taken: the scheduler goes by this node's load alone. */
  PLAIN,
  /** Commits may depend on this node: it compacts slowly, and faster as work piles up. */
  DEFER,
  /** No commit depends on this node: it compacts with all that its log leaves. */
  COMPACT
}

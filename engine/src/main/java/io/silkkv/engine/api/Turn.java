package io.silkkv.engine.api;

/**
 * A node's part if replicas took turns to compact.
 *
 * @deprecated a turn has no effect on the scheduler
 */
@Deprecated
public enum Turn {
  /** No turns are taken: the scheduler goes by this node's load alone. */
  PLAIN,
  /** Commits may depend on this node: it compacts slowly, and faster as work piles up. */
  DEFER,
  /** No commit depends on this node: it compacts with all that its log leaves. */
  COMPACT
}

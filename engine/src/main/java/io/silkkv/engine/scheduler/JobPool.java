package io.silkkv.engine.scheduler;

/**
 * The thread pools, one for each kind of background work, so that a flush never queues behind a
 * compaction.
 */
public enum JobPool {
  /** Memtables to level 0. */
  FLUSH,
  /** The short jobs that keep level 0 from stopping writes. */
  L0,
  /** Long merges that cannot wait any more. They must not hold the threads of the short ones. */
  BACKLOG,
  /** Compactions that can wait, and pause in a burst. */
  DEEP,
  /** Removal of obsolete files. */
  CLEANUP,
  /** Verification of tables. */
  SCRUB,
  /** Preloading of the block cache. */
  WARM,
  /** Calls to the owners of engines. */
  NOTICE
}

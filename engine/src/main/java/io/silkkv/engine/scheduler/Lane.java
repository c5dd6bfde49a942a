package io.silkkv.engine.scheduler;

/** Kinds of background work. Each has threads of its own: a flush never queues behind a merge. */
public enum Lane {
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
  /** Reads for the block cache, ahead of its readers. */
  WARM,
  /** Calls to the owners of engines. */
  NOTICE
}

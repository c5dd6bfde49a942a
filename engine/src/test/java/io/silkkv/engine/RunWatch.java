package io.silkkv.engine;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.StorageEngine;

/**
 * Follows the runs of level 0 through the cycle of tiered compaction: many gather above older data,
 * are merged with each other, and are compacted into a lower level. With it a test shows that it
 * has seen such a tree. It must sample after each job, and may go on after a restart.
 */
final class RunWatch {
  /** More than the four at which leveled compaction empties level 0, and one short of a merge. */
  private static final int MANY = 7;

  private int runs;
  private long merges;
  private long deeperJobs;
  private boolean merged;
  private boolean compactedLevelZero;

  void look(StorageEngine engine) {
    EngineStats stats = engine.stats();
    EngineStats.Level top = stats.levels().get(0);
    long mergesNow = top.compacted().jobs();
    long deeperJobsNow = stats.compactions() - mergesNow;
    compactedLevelZero |=
        merged && deeperJobsNow > deeperJobs && top.files() < runs && mergesNow == merges;
    merged |= hasManyRuns() && mergesNow > merges;
    runs = stats.readAmplification() > top.files() ? top.files() : 0;
    merges = mergesNow;
    deeperJobs = deeperJobsNow;
  }

  /** Whether many runs lay above older data at the last sample. */
  boolean hasManyRuns() {
    return runs >= MANY;
  }

  /** Whether some of many runs have been merged within level 0. */
  boolean sawMerge() {
    return merged;
  }

  /** Whether runs have also left level 0 since then. */
  boolean sawWholeCycle() {
    return compactedLevelZero;
  }
}

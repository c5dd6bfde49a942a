package io.silkkv.engine.compaction;

import io.silkkv.engine.scheduler.JobPool;

/**
 * A compaction that is due.
 *
 * @param pool its threads; all but those of {@link JobPool#DEEP} have SILK's priority of level 0
 * @param worth at least 1: how many times its gain pays for its cost, or its limit is reached
 */
record Candidate(Compaction job, JobPool pool, double worth) {
  /** Whether it goes on in a burst, and deep jobs yield to it. */
  boolean isUrgent() {
    return pool != JobPool.DEEP;
  }

  /** Whether it takes runs off level 0. */
  boolean leavesLevelZero() {
    return job.level() == 0 && job.outputLevel() > 0;
  }
}

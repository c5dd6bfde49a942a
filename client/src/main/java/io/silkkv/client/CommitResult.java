package io.silkkv.client;

import java.util.List;

/**
 * What became of a commit. It has no version, because each shard counts its own.
 *
 * @param applied whether all conditions held, and so all changes were made
 * @param failedCondition when not applied, a condition that failed, counted from 0 in the order of
 *     the {@code if...} calls; else -1
 * @param foundVersion when not applied, the version of that condition's key, 0 when it is absent
 * @param counters when applied, the new value of each increment, in their order
 */
public record CommitResult(
    boolean applied, int failedCondition, long foundVersion, List<Long> counters) {

  /** Keeps its own list. */
  public CommitResult {
    counters = List.copyOf(counters);
  }

  static CommitResult of(WriteResult write) {
    return new CommitResult(
        write.applied(), write.failedCondition(), write.foundVersion(), write.counters());
  }
}

package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.load.figures.LoadResult;
import java.util.List;

/** Decides which invalid rounds of one system and load are run again. For one thread. */
final class Reruns {
  private static final int MOST = 2;
  private static final double NOISY_PERCENT = 5;

  private int left;

  Reruns(int rounds) {
    this.left = limit(rounds);
  }

  /** A run of too few rounds is invalid anyway. */
  static int limit(int rounds) {
    return rounds < ClusterBench.ROUNDS_TO_QUOTE ? 0 : MOST;
  }

  /**
   * Whether to drop this round and run another. One with a failed call or a wrong read is never
   * dropped.
   */
  boolean replaces(LoadResult round) {
    if (left == 0 || round.valid() || round.failed() > 0 || round.oracle().mismatches() > 0) {
      return false;
    }
    left--;
    return true;
  }

  /** The same, also for a valid round in which the host took CPU time from this machine. */
  boolean replaces(LoadResult round, double stolenPercent) {
    return replaces(stolenPercent > NOISY_PERCENT ? round.doubted(List.of("stolen CPU")) : round);
  }
}

package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.report.Measurement;
import java.util.List;

/** Decides which invalid rounds of one system and load are run again. For one thread. */
public final class Reruns {
  /** Fewer rounds tell nothing about the range. */
  public static final int ROUNDS_TO_QUOTE = 3;

  private static final int MOST = 2;
  private static final double NOISY_PERCENT = 5;

  private int left;

  public Reruns(int rounds) {
    this.left = limit(rounds);
  }

  /** A run of too few rounds is invalid anyway. */
  public static int limit(int rounds) {
    return rounds < ROUNDS_TO_QUOTE ? 0 : MOST;
  }

  /**
   * Whether to drop this round and run another. One with a failed call or a wrong read is never
   * dropped.
   */
  public boolean replaces(LoadResult round) {
    if (left == 0 || round.valid() || round.failed() > 0 || round.oracle().mismatches() > 0) {
      return false;
    }
    left--;
    return true;
  }

  /** Also drops a valid round in which the host took CPU time from this machine. */
  public boolean replaces(LoadResult round, double stolenPercent) {
    return replaces(stolenPercent > NOISY_PERCENT ? round.doubted(List.of("stolen CPU")) : round);
  }

  /** Marks what too few rounds found. */
  public static Measurement quotable(Measurement round, int rounds) {
    return rounds >= ROUNDS_TO_QUOTE
        ? round
        : round.doubted(List.of("fewer than " + ROUNDS_TO_QUOTE + " rounds"));
  }
}

package io.silkkv.engine.testkit;

/**
 * How much of a seeded test runs: the percentage in {@code -Dsilkkv.rounds}, by default all of it.
 * Only for counts where fewer rounds try less but assert the same.
 */
public final class Rounds {
  private static final int PERCENT = Integer.getInteger("silkkv.rounds", 100);

  private Rounds() {}

  /** This run's share of a full count; at least one. */
  public static int of(int full) {
    return Math.toIntExact(Math.max(1, (long) full * PERCENT / 100));
  }

  /** The step of a loop over all cases. Begin at a seeded case below it. */
  public static int stride() {
    return Math.max(1, 100 / PERCENT);
  }
}

package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.report.RateVerdict;
import java.io.IOException;
import java.util.Optional;

/** The search for the highest burst and the highest steady rate that a slice holds. */
final class RateSearch {
  /**
   * A slice tries no rate below this share of its first one. The rounds of lower rates put too
   * little to cause a compaction, so they would be held for no merit.
   */
  private static final double LOWEST_SHARE = 0.25;

  private RateSearch() {}

  /** A system under load. */
  interface Attempts {
    /** Runs the fewest rounds of a rate. */
    RateVerdict sample(Peaks step) throws IOException, InterruptedException;

    /**
     * Lets the system recover, and runs a rate until it is held, breaks the limit, or has had the
     * most rounds.
     */
    RateVerdict prove(Peaks step) throws IOException, InterruptedException;
  }

  /**
   * Finds the highest burst, up or down from the first one. Then it finds the highest steady rate,
   * which is no higher, and returns it. It gives up at a rate whose backlog shows no trend in the
   * most rounds, since cycles take even longer at the lower ones.
   */
  static Optional<Peaks> throughSlice(Peaks first, Attempts attempts)
      throws IOException, InterruptedException {
    double lowest = first.rate() * LOWEST_SHARE;
    Peaks burst = first;
    if (attempts.prove(first).keepsLimit()) {
      while (attempts.sample(burst.higher()).keepsLimit()) {
        burst = burst.higher();
      }
    } else {
      do {
        burst = burst.lower();
      } while (burst.rate() >= lowest && !attempts.prove(burst).keepsLimit());
    }
    for (Peaks steady = burst.steady(); steady.rate() >= lowest; steady = steady.lower()) {
      RateVerdict verdict = attempts.prove(steady);
      if (verdict == RateVerdict.HELD || verdict == RateVerdict.UNPROVEN) {
        return verdict == RateVerdict.HELD ? Optional.of(steady) : Optional.empty();
      }
    }
    return Optional.empty();
  }
}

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
   *
   * @param tries of each burst. A steady rate has one, which lasts several cycles of compaction
   */
  static Optional<Peaks> throughSlice(Peaks first, int tries, Attempts attempts)
      throws IOException, InterruptedException {
    double lowest = first.rate() * LOWEST_SHARE;
    Peaks burst = first;
    if (isHeld(first, tries, attempts)) {
      while (isHeld(burst.higher(), tries, attempts)) {
        burst = burst.higher();
      }
    } else {
      do {
        burst = burst.lower();
      } while (burst.rate() >= lowest && !isHeld(burst, tries, attempts));
    }
    for (Peaks steady = burst.steady(); steady.rate() >= lowest; steady = steady.lower()) {
      RateVerdict verdict = attempts.prove(steady);
      if (verdict == RateVerdict.HELD || verdict == RateVerdict.UNPROVEN) {
        return verdict == RateVerdict.HELD ? Optional.of(steady) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  /** By most of its tries, since one slow window can end a try. */
  private static boolean isHeld(Peaks burst, int tries, Attempts attempts)
      throws IOException, InterruptedException {
    int kept = 0;
    for (int number = 1; number <= tries; number++) {
      kept += attempts.prove(burst.tried(number)).keepsLimit() ? 1 : 0;
    }
    return kept > tries / 2;
  }
}

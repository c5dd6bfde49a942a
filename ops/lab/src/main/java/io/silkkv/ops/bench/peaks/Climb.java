package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.report.Hold;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The search for the highest peak that a system holds. Cycles of compaction take longest at low
 * rates, where they are least in doubt. So the rates rise in short steps until the tail breaks its
 * limit, and only the highest one below runs until its trend is known. If that is not held, the
 * next lower one does.
 */
final class Climb {
  /**
   * A slice tries no rate below this share of its first one. The rounds of lower rates put too
   * little to meet a compaction, so they would be held for no merit.
   */
  private static final double LOWEST_SHARE = 0.25;

  private Climb() {}

  /** A system under load. */
  interface Trials {
    /** Runs the fewest rounds of a rate. */
    Hold sample(Peaks step) throws IOException, InterruptedException;

    /**
     * Lets the system recover, and runs a rate until it is held, breaks the limit, or has had the
     * most rounds.
     */
    Hold prove(Peaks step) throws IOException, InterruptedException;
  }

  /** The highest rate that was held. */
  static Optional<Peaks> from(Peaks first, Trials trials) throws IOException, InterruptedException {
    Optional<Peaks> held = Optional.empty();
    Deque<Peaks> doubtful = new ArrayDeque<>();
    Peaks step = first;
    for (Hold hold = trials.sample(step); hold.keepsLimit(); hold = trials.sample(step)) {
      if (hold == Hold.HELD) {
        held = Optional.of(step);
        doubtful.clear();
      } else {
        doubtful.push(step);
      }
      step = step.higher();
    }
    for (Peaks candidate : doubtful) {
      if (trials.prove(candidate) == Hold.HELD) {
        return Optional.of(candidate);
      }
    }
    return held;
  }

  /**
   * Finds the highest burst, up or down from the first one. Then it finds the highest steady rate,
   * which is no higher, and returns it. It gives up at a rate whose backlog shows no trend in the
   * most rounds, since cycles take even longer at the lower ones.
   */
  static Optional<Peaks> throughSlice(Peaks first, Trials trials)
      throws IOException, InterruptedException {
    double lowest = first.rate() * LOWEST_SHARE;
    Peaks burst = first;
    if (trials.prove(first).keepsLimit()) {
      while (trials.sample(burst.higher()).keepsLimit()) {
        burst = burst.higher();
      }
    } else {
      do {
        burst = burst.lower();
      } while (burst.rate() >= lowest && !trials.prove(burst).keepsLimit());
    }
    for (Peaks steady = burst.steady(); steady.rate() >= lowest; steady = steady.lower()) {
      Hold hold = trials.prove(steady);
      if (hold == Hold.HELD || hold == Hold.UNPROVEN) {
        return hold == Hold.HELD ? Optional.of(steady) : Optional.empty();
      }
    }
    return Optional.empty();
  }
}

package io.silkkv.ops.chaos.run;

import io.silkkv.ops.chaos.nemesis.Nemeses;
import io.silkkv.ops.chaos.nemesis.Strikes;
import java.time.Duration;
import java.util.List;

/**
 * What a run does.
 *
 * @param kinds which nemeses strike; none is a run without faults
 * @param order who strikes when
 * @param length of the time in which nemeses strike
 * @param pace how strikes follow each other
 * @param load what clients do meanwhile
 * @param seed of all choices
 * @param goal what ends the run and what is judged
 */
public record ChaosPlan(
    List<Nemeses.Kind> kinds,
    Order order,
    Duration length,
    Strikes.Pace pace,
    Load load,
    long seed,
    Goal goal) {
  /**
   * What clients do.
   *
   * @param ratePerSecond operations of all workers together
   * @param workers callers
   * @param generation how long a set of keys is used before it is judged
   */
  public record Load(int ratePerSecond, int workers, Duration generation) {
    private static final Duration GENERATION = Duration.ofSeconds(6);

    /** Generations that are long enough for faults to hit them, and short enough to be judged. */
    public static Load of(int ratePerSecond, int workers) {
      return new Load(ratePerSecond, workers, GENERATION);
    }
  }

  /** Who strikes when. */
  public enum Order {
    /** One strike after the other, each of a kind drawn by chance. */
    RANDOM,
    /** Each kind has the same share of the time, in the order given, and is judged by itself. */
    TURNS,
    /** All kinds at once, each for itself. */
    TOGETHER
  }

  /** What a run is for. */
  public enum Goal {
    /** A verdict on everything, at the end. */
    VERDICT,
    /** A verdict that also says whether processes grow on and on. */
    SOAK,
    /** The first finding ends the run, or else the verdict; for nodes with a known bug. */
    FIRST_FINDING,

    /**
     * As {@link #FIRST_FINDING}, for a bug in counters, expiry or watches, whose findings end no
     * other run.
     */
    FIRST_FEED_FINDING
  }

  public ChaosPlan {
    kinds = List.copyOf(kinds);
  }
}

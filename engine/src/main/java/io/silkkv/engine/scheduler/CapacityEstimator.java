package io.silkkv.engine.scheduler;

/**
 * Estimates the capacity of a volume for one bound, and what clients leave of it. The bound is that
 * of reads, of writes, of both together, or of requests, which then stand for the bytes below.
 *
 * <p>C rises with the latest sample and falls with the average of the last {@value #WINDOW}
 * samples. What was moved beyond the bound meanwhile is queued in the volume, before every new
 * request; it is paid back out of what is left.
 *
 * <p>The bound may be wrong, or the volume may have changed. So the estimate only starts there, and
 * follows the {@link CongestionDetector}:
 *
 * <ul>
 *   <li>On congestion it falls, in steps, to a little less than the observed throughput. It then
 *       rises as in CUBIC: quickly to just below the rate of that congestion, slowly from there,
 *       and faster the longer nothing happens. Each further congestion at the same rate slows that
 *       rise.
 *   <li>If the volume carried more than the estimate without congestion (clients are not throttled,
 *       and floors hold against them), it rises to nearly that at once.
 *   <li>If the estimate is used up without congestion, it rises slowly, also beyond the bound,
 *       where only such time counts.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class CapacityEstimator {
  /** Samples that C is averaged over. */
  static final int WINDOW = 10;

  /** C is not followed beyond this multiple of {@link #max}: a volume cannot do it. */
  private static final double MAX_CLIENT = 4;

  /** Time in which what was moved beyond the bound is paid back, and most that is remembered. */
  private static final double PAY_BACK_NANOS = 50e6;

  private static final double MAX_OWED_NANOS = 100e6;

  /** The estimate as a part of the observed throughput: after congestion, and without any. */
  private static final double AFTER_CONGESTION = 0.9;

  private static final double PROVEN = 0.95;

  /**
   * The least part of the estimate at which one congestion is placed. A volume also delays requests
   * for reasons of its own, and what it happens to carry then is not its limit.
   */
  private static final double DEEPEST_FALL = 0.8;

  /** The estimate stays between these multiples of the bound. */
  private static final double MIN_CAPACITY = 0.25;

  private static final double MAX_CAPACITY = 16;

  /**
   * Rise per second as a part of the bound: up to near the last congestion, and from there, where
   * it doubles in a certain time.
   */
  private static final double FAST_RISE = 0.05;

  private static final double SLOW_RISE = 0.001;
  private static final double DOUBLING_NANOS = 20e9;
  private static final double NEAR = 0.95;

  /**
   * A congestion so near the one before, after such a time without, slows the rise down by a
   * factor: that is what the volume can do. At most by the last one, or a volume that grew is never
   * found.
   */
  private static final double SAME_PLACE = 0.1;

  private static final double CLEAR_NANOS = 5e9;
  private static final double BACKOFF_GROWTH = 4;
  private static final double MAX_BACKOFF = 16;

  /** No verdict stands for more time than this. */
  private static final double LONGEST_WINDOW_NANOS = 1e9;

  /** Part of the estimate that has to be in use before it rises beyond the bound. */
  private static final double USED_UP = 0.9;

  /** What a window of requests says about a volume. */
  enum Verdict {
    /** Too few requests to tell, or the window goes on. */
    UNKNOWN,
    /** None waited behind others for long. */
    CLEAR,
    CONGESTED
  }

  private final double bound;
  private final double epsilon;
  private final boolean learns;

  /** Client bytes between the last samples, as a ring, and the nanoseconds that they took. */
  private final double[] bytes = new double[WINDOW];

  private final double[] nanos = new double[WINDOW];

  /** The bytes of internal work in those samples. */
  private final double[] internal = new double[WINDOW];

  private long samples;
  private double latest;
  private double owed;

  /** The estimate in bytes per second, and the rate of the last congestion. */
  private double capacity;

  private double congestedAt;
  private double backoff = 1;
  private double clearNanos;
  private double unjudgedNanos;
  private int collisions;

  /**
   * @param bound bytes per second
   * @param epsilon what is left free of it
   * @param learns whether the estimate may leave the bound
   */
  CapacityEstimator(double bound, double epsilon, boolean learns) {
    this.bound = bound;
    this.epsilon = epsilon;
    this.learns = learns;
    this.capacity = bound;
    this.congestedAt = bound;
  }

  /**
   * Takes a sample.
   *
   * @param client bytes that clients moved since the last one, 0 or more
   * @param own bytes that internal work moved, 0 or more
   * @param elapsed nanoseconds since the last one, more than 0
   */
  void follow(double client, double own, double elapsed) {
    double max = max() * MAX_CLIENT * elapsed / 1e9;
    int slot = (int) (samples++ % WINDOW);
    bytes[slot] = Math.min(client, max);
    internal[slot] = Math.min(own, max);
    nanos[slot] = elapsed;
    latest = bytes[slot] / elapsed;
    // Internal work has saved up for its own bursts, in the token bucket.
    double moved = bytes[slot] + Math.min(internal[slot], capacity * elapsed / 1e9);
    owed += moved - capacity * elapsed / 1e9;
    owed = Math.max(0, Math.min(owed, bound * MAX_OWED_NANOS / 1e9));
  }

  /**
   * Takes what the requests of the last {@link #WINDOW} samples say.
   *
   * @param elapsed nanoseconds since the last sample, more than 0
   */
  void judge(Verdict verdict, double elapsed) {
    if (!learns) {
      return;
    }
    unjudgedNanos += elapsed;
    double carried = carried();
    boolean usedUp = carried > capacity * USED_UP;
    // Beyond the bound, only what was tried proves anything.
    clearNanos += usedUp || capacity < bound ? elapsed : 0;
    // With so little to carry it is not the volume that is slow but the processor.
    if (verdict == Verdict.CONGESTED && carried >= bound * MIN_CAPACITY) {
      // Waits under a load that floors or clients drove beyond the estimate do not speak against
      // it.
      recordCongestion(
          Math.max(Math.min(capacity / AFTER_CONGESTION, carried), capacity * DEEPEST_FALL));
      capacity = Math.max(congestedAt * AFTER_CONGESTION, bound * MIN_CAPACITY);
    } else if (verdict == Verdict.CLEAR && carried * PROVEN > capacity) {
      capacity = Math.min(carried * PROVEN, bound * MAX_CAPACITY);
    } else if (capacity < bound) {
      rise(elapsed, bound);
    } else if (verdict == Verdict.CLEAR && usedUp) {
      rise(Math.min(unjudgedNanos, LONGEST_WINDOW_NANOS), bound * MAX_CAPACITY);
    }
    if (verdict != Verdict.UNKNOWN) {
      unjudgedNanos = 0;
    }
  }

  private void recordCongestion(double place) {
    if (Math.abs(place - congestedAt) > congestedAt * SAME_PLACE) {
      backoff = 1;
    } else if (clearNanos > CLEAR_NANOS) {
      backoff = Math.min(backoff * BACKOFF_GROWTH, MAX_BACKOFF);
    }
    congestedAt = place;
    clearNanos = 0;
    owed = 0;
    collisions++;
  }

  private void rise(double nanos, double max) {
    double doublings = clearNanos / DOUBLING_NANOS / backoff;
    double slow = Math.min(SLOW_RISE / backoff * Math.pow(2, doublings), FAST_RISE);
    double perSecond = capacity < NEAR * congestedAt ? FAST_RISE : slow;
    capacity = Math.min(max, capacity + bound * perSecond * Math.min(nanos / 1e9, 1));
  }

  /** Per nanosecond, over the window. */
  private double average(double[] ring) {
    double allBytes = 0;
    double allNanos = 0;
    for (int i = 0; i < WINDOW; i++) {
      allBytes += ring[i];
      allNanos += nanos[i];
    }
    return allNanos > 0 ? allBytes / allNanos : 0;
  }

  private double carried() {
    return (average(bytes) + average(internal)) * 1e9;
  }

  /** The part of the bound that was in use during the window. */
  double used() {
    return carried() / max();
  }

  /** C in bytes per second. */
  double clientRate() {
    return Math.max(latest, average(bytes)) * 1e9;
  }

  /**
   * What clients leave, in bytes per second; below 0 when they use more than there is.
   *
   * @param chance so much in one sample, or waiting in the volume, is no rise of C. A sample of a
   *     slow volume sees an fsync or none, and taking each for a rise would leave a part of it idle
   */
  double left(double chance) {
    double elapsed = nanos[(int) ((samples + WINDOW - 1) % WINDOW)];
    double clients = Math.max(average(bytes), elapsed > 0 ? latest - chance / elapsed : 0);
    return capacity - epsilon - (clients + Math.max(0, owed - chance) / PAY_BACK_NANOS) * 1e9;
  }

  /** How often requests were found to wait. */
  int collisions() {
    return collisions;
  }

  /** The bound, or more when the volume has shown more. */
  double max() {
    return Math.max(bound, capacity);
  }

  /** The estimated capacity, in bytes per second. */
  double capacity() {
    return capacity;
  }
}

package io.silkkv.engine.scheduler;

/**
 * One bound of a volume (of its reads, of its writes, of both together, or of its requests, which
 * then stand for the bytes below), what clients use of it and what they leave.
 *
 * <p>C goes up with the latest look and down with the average of the last {@value #WINDOW} looks.
 * What was moved beyond the bound meanwhile waits in the volume now, before every new request; it
 * is paid back out of what is left.
 *
 * <p>The bound may be wrong, or the volume not what it was. So it is only where trust begins, which
 * follows what {@link DeviceWatch} sees:
 *
 * <ul>
 *   <li>Requests have waited in the volume: trust falls to a little less than what it carried
 *       meanwhile, in steps. It rises again, soon to just below where it was too high, from there
 *       slowly, and faster the longer nothing happens, as CUBIC does for networks; and the more
 *       slowly the more often it was too high at the same place, which must then be what the volume
 *       can do.
 *   <li>None has waited although the volume carried more than it was trusted with (clients are not
 *       held up, and floors hold against them): trust rises to nearly that, at once.
 *   <li>None has waited and what is trusted is used up: it rises slowly, beyond the bound as well,
 *       where only such time counts.
 * </ul>
 *
 * Not thread-safe.
 */
final class VolumeShare {
  /** Looks that C is averaged over. */
  static final int WINDOW = 10;

  /** C is not followed beyond this multiple of {@link #most}: a volume cannot do it. */
  private static final double MAX_CLIENT = 4;

  /** Time in which what was moved beyond the bound is paid back, and most that is remembered. */
  private static final double PAY_BACK_NANOS = 50e6;

  private static final double MOST_OWED_NANOS = 100e6;

  /** Parts of what was carried that a volume is trusted with, when it was too much or well. */
  private static final double AFTER_COLLISION = 0.9;

  private static final double PROVEN = 0.95;

  /**
   * The least part of the trust at which one collision is placed. A volume also delays requests for
   * reasons of its own, and what it happens to carry then is not its limit.
   */
  private static final double DEEPEST_FALL = 0.8;

  /** Trust stays between these multiples of the bound. */
  private static final double LEAST_TRUST = 0.25;

  private static final double MOST_TRUST = 16;

  /**
   * Rise per second as a part of the bound: up to near the last collision, and from there, where it
   * doubles in a certain time.
   */
  private static final double FAST_RISE = 0.05;

  private static final double SLOW_RISE = 0.001;
  private static final double DOUBLING_NANOS = 20e9;
  private static final double NEAR = 0.95;

  /**
   * A collision so near the one before, after such a time without, slows the rise down by a factor:
   * that is what the volume can do. At most by the last one, or a volume that grew is never found.
   */
  private static final double SAME_PLACE = 0.1;

  private static final double CALM_NANOS = 5e9;
  private static final double PATIENCE_GROWTH = 4;
  private static final double MOST_PATIENCE = 16;

  /** No verdict stands for more time than this. */
  private static final double LONGEST_WINDOW_NANOS = 1e9;

  /** Part of the trust that has to be in use before it rises beyond the bound. */
  private static final double USED_UP = 0.9;

  /** What a window of requests says about a volume. */
  enum Verdict {
    /** Too few requests to tell, or the window goes on. */
    UNKNOWN,
    /** None waited behind others for long. */
    CALM,
    CONGESTED
  }

  private final double bound;
  private final double epsilon;
  private final boolean learns;

  /** Client bytes between the last looks, as a ring, and the nanoseconds that they took. */
  private final double[] bytes = new double[WINDOW];

  private final double[] nanos = new double[WINDOW];

  /** The same of internal work. */
  private final double[] internal = new double[WINDOW];

  private long looks;
  private double latest;
  private double owed;

  /** What the volume is trusted with, bytes per second, and where it last was too much. */
  private double trusted;

  private double collision;
  private double patience = 1;
  private double calmNanos;
  private double unjudgedNanos;
  private int collisions;

  /**
   * @param bound bytes per second
   * @param epsilon what is left free of it
   * @param learns whether trust may leave the bound
   */
  VolumeShare(double bound, double epsilon, boolean learns) {
    this.bound = bound;
    this.epsilon = epsilon;
    this.learns = learns;
    this.trusted = bound;
    this.collision = bound;
  }

  /**
   * Takes a look.
   *
   * @param client bytes that clients moved since the last one, 0 or more
   * @param own bytes that internal work moved, 0 or more
   * @param elapsed nanoseconds since the last one, more than 0
   */
  void follow(double client, double own, double elapsed) {
    double most = most() * MAX_CLIENT * elapsed / 1e9;
    int slot = (int) (looks++ % WINDOW);
    bytes[slot] = Math.min(client, most);
    internal[slot] = Math.min(own, most);
    nanos[slot] = elapsed;
    latest = bytes[slot] / elapsed;
    // Internal work has saved up for its own bursts, in the token bucket.
    double moved = bytes[slot] + Math.min(internal[slot], trusted * elapsed / 1e9);
    owed += moved - trusted * elapsed / 1e9;
    owed = Math.max(0, Math.min(owed, bound * MOST_OWED_NANOS / 1e9));
  }

  /**
   * Takes what the requests of the last {@link #WINDOW} looks say.
   *
   * @param elapsed nanoseconds since the last look, more than 0
   */
  void judge(Verdict verdict, double elapsed) {
    if (!learns) {
      return;
    }
    unjudgedNanos += elapsed;
    double carried = carried();
    boolean usedUp = carried > trusted * USED_UP;
    // Beyond the bound, only what was tried proves anything.
    calmNanos += usedUp || trusted < bound ? elapsed : 0;
    // With so little to carry it is not the volume that is slow but the processor.
    if (verdict == Verdict.CONGESTED && carried >= bound * LEAST_TRUST) {
      // Waits under a load that floors or clients drove beyond the trust do not speak against it.
      collide(Math.max(Math.min(trusted / AFTER_COLLISION, carried), trusted * DEEPEST_FALL));
      trusted = Math.max(collision * AFTER_COLLISION, bound * LEAST_TRUST);
    } else if (verdict == Verdict.CALM && carried * PROVEN > trusted) {
      trusted = Math.min(carried * PROVEN, bound * MOST_TRUST);
    } else if (trusted < bound) {
      rise(elapsed, bound);
    } else if (verdict == Verdict.CALM && usedUp) {
      rise(Math.min(unjudgedNanos, LONGEST_WINDOW_NANOS), bound * MOST_TRUST);
    }
    if (verdict != Verdict.UNKNOWN) {
      unjudgedNanos = 0;
    }
  }

  private void collide(double place) {
    if (Math.abs(place - collision) > collision * SAME_PLACE) {
      patience = 1;
    } else if (calmNanos > CALM_NANOS) {
      patience = Math.min(patience * PATIENCE_GROWTH, MOST_PATIENCE);
    }
    collision = place;
    calmNanos = 0;
    owed = 0;
    collisions++;
  }

  private void rise(double nanos, double most) {
    double doublings = calmNanos / DOUBLING_NANOS / patience;
    double slow = Math.min(SLOW_RISE / patience * Math.pow(2, doublings), FAST_RISE);
    double perSecond = trusted < NEAR * collision ? FAST_RISE : slow;
    trusted = Math.min(most, trusted + bound * perSecond * Math.min(nanos / 1e9, 1));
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
    return carried() / most();
  }

  /** C in bytes per second. */
  double clientRate() {
    return Math.max(latest, average(bytes)) * 1e9;
  }

  /**
   * What clients leave, in bytes per second; below 0 when they use more than there is.
   *
   * @param chance so much in one look, or waiting in the volume, is no rise of C. A look at a slow
   *     volume sees an fsync or none, and taking each for a rise would leave a part of it idle
   */
  double left(double chance) {
    double elapsed = nanos[(int) ((looks + WINDOW - 1) % WINDOW)];
    double clients = Math.max(average(bytes), elapsed > 0 ? latest - chance / elapsed : 0);
    return trusted - epsilon - (clients + Math.max(0, owed - chance) / PAY_BACK_NANOS) * 1e9;
  }

  /** How often requests were found to wait. */
  int collisions() {
    return collisions;
  }

  /** The bound, or more when the volume has shown more. */
  double most() {
    return Math.max(bound, trusted);
  }

  /** What the volume is trusted with now, in bytes per second. */
  double trusted() {
    return trusted;
  }
}

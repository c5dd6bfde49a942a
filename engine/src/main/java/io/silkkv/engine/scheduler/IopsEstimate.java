package io.silkkv.engine.scheduler;

import java.util.Arrays;

/**
 * Raises the measured IOPS of a volume to whatever it has carried for two seconds. A volume that is
 * held below the estimate would never show more. So while most of the estimate is in use, the
 * {@link #limit} is a multiple of it, until requests queue: for a second at the estimated rate, or
 * for five at any.
 *
 * <p>The estimate then holds for a time, which grows while requests queue again at once and at the
 * same rate. Knows no clock; not thread-safe.
 */
final class IopsEstimate {
  /** The time for which requests are judged together. */
  static final long WINDOW_NANOS = 500_000_000;

  /** More windows than a volume's savings for a burst last. */
  private static final int PROVING_WINDOWS = 4;

  /** One slow window may be chance. */
  private static final int CONFIRMING_WINDOWS = 2;

  /** So many slow windows, or quick ones, are no chance at any rate. */
  private static final int TELLING_WINDOWS = 10;

  /** In windows: 4 s, 16 s, 64 s and so on, up to about an hour. */
  private static final int FIRST_HOLD = 8;

  private static final int HOLD_GROWTH = 4;
  private static final int LONGEST_HOLD = 8192;

  private static final double HEADROOM = 4;

  /** Less than the logs reach when {@link RequestShare} holds them back. */
  private static final double IN_USE = 0.6;

  /** Rates that differ by less than this factor count as the same. */
  private static final double SAME = 1.2;

  /** Requests per second in the last windows, as a ring. */
  private final double[] rates = new double[PROVING_WINDOWS];

  private long windows;
  private double iops;
  private boolean hasHeadroom;
  private int holdLeft;
  private int nextHold = FIRST_HOLD;

  /** The estimate when the last hold began. */
  private double heldAt;

  /** Windows without a queue since then. */
  private long quick;

  /** Windows in a row with a queue, and with one at the estimated rate. */
  private long queueing;

  private long queuedAtEstimate;

  IopsEstimate(long measured) {
    this.iops = (double) measured;
    this.heldAt = iops;
  }

  long iops() {
    return (long) iops;
  }

  /** The IOPS to share out now. */
  long limit() {
    return (long) (hasHeadroom ? HEADROOM * iops : iops);
  }

  /**
   * Takes what the volume did in one window.
   *
   * @param rate requests per second
   * @param queued whether they waited in the volume
   */
  void follow(double rate, boolean queued) {
    rates[(int) (windows++ % PROVING_WINDOWS)] = rate;
    iops = Math.max(iops, Arrays.stream(rates).min().orElseThrow());
    queueing = queued ? queueing + 1 : 0;
    queuedAtEstimate = queued && isSame(rate, iops) ? queuedAtEstimate + 1 : 0;
    holdLeft = Math.max(0, holdLeft - 1);
    if (holdLeft == 0 && !queued) {
      hasHeadroom = rate >= IN_USE * iops;
      quick++;
    } else if (hasHeadroom
        && (queuedAtEstimate >= CONFIRMING_WINDOWS || queueing >= TELLING_WINDOWS)) {
      hold();
    }
  }

  private void hold() {
    if (!isSame(iops, heldAt) || quick >= TELLING_WINDOWS) {
      nextHold = FIRST_HOLD;
    }
    quick = 0;
    hasHeadroom = false;
    heldAt = iops;
    holdLeft = nextHold;
    nextHold = Math.min(LONGEST_HOLD, HOLD_GROWTH * nextHold);
  }

  private static boolean isSame(double rate, double other) {
    return rate < SAME * other && other < SAME * rate;
  }
}

package io.silkkv.engine.scheduler;

import io.silkkv.engine.api.DeviceBudget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.function.Predicate;

/**
 * Corrects the measured IOPS of a volume by what it carries. A limit on IOPS shows only when it is
 * met: below it, requests are as quick as on any volume. So the estimate is put to trials.
 *
 * <ul>
 *   <li>It rises to whatever the volume has carried for two seconds.
 *   <li>While most of it is in use, the {@link #limit} is a multiple of it, so that the volume can
 *       show more. That ends when requests queue for a second at the estimated rate, or for five at
 *       any.
 *   <li>When small requests have queued for five seconds at a steady, lower rate, the limit falls
 *       to that rate. It stays there only if that shortens the queue: fewer requests do not help a
 *       disk that is just slow.
 * </ul>
 *
 * A pause follows each trial that has met the volume's limit, and grows while they meet the same
 * one at once. Knows no clock; not thread-safe.
 */
final class IopsEstimate {
  /** The time for which requests are judged together. */
  static final long WINDOW_NANOS = 500_000_000;

  /** More windows than a volume's savings for a burst last. */
  private static final int PROVING_WINDOWS = 4;

  /** One slow window may be chance. */
  private static final int MEETING_WINDOWS = 2;

  /** So many slow windows, or quick ones, are no chance at any rate. */
  private static final int SUSPECT_WINDOWS = 10;

  /** The queue needs some time to drain, and the last of these windows decides. */
  private static final int LOWERED_WINDOWS = 3;

  /** In windows: 4 s, 16 s, 64 s, and then about two minutes. */
  private static final int FIRST_PAUSE = 8;

  private static final int PAUSE_GROWTH = 4;
  private static final int LONGEST_PAUSE = 256;

  private static final double HEADROOM = 4;

  /** Less than the logs reach when {@link RequestShare} holds them back. */
  private static final double IN_USE = 0.6;

  /** Rates that differ by less than this factor count as the same. */
  private static final double SAME = 1.2;

  /** Larger requests may be waiting for bandwidth. */
  private static final double SMALL_BYTES = IoRequest.MAX_BYTES / 4.0;

  /**
   * What a volume did in one window.
   *
   * @param rate requests per second
   * @param byteRate their bytes per second
   */
  record Window(double rate, double byteRate, RequestTimes.Load load) {
    private boolean suggestsLimit() {
      return load.isSaturated() && rate >= DeviceBudget.MIN_IOPS && byteRate < rate * SMALL_BYTES;
    }
  }

  private enum Trial {
    NONE,
    HIGHER,
    LOWER
  }

  /** The newest first; at most {@link #SUSPECT_WINDOWS}. */
  private final Deque<Window> windows = new ArrayDeque<>();

  private double iops;
  private Trial trial = Trial.NONE;

  /** The windows until the pause, or the trial of a lower rate, ends. */
  private int windowsLeft;

  private int nextPause = FIRST_PAUSE;

  /** Those without a queue since the last pause. */
  private long quickWindows;

  /** The estimate when the last pause began. */
  private double pausedAt;

  /** The rate on trial, and the slowdown that it is to cure. */
  private double lowerRate;

  private double slowdown;

  IopsEstimate(long measured) {
    this.iops = (double) measured;
    this.pausedAt = iops;
  }

  long iops() {
    return (long) iops;
  }

  /** The IOPS to share out now. */
  long limit() {
    return (long)
        switch (trial) {
          case NONE -> iops;
          case HIGHER -> HEADROOM * iops;
          case LOWER -> lowerRate;
        };
  }

  void follow(Window window) {
    windows.addFirst(window);
    if (windows.size() > SUSPECT_WINDOWS) {
      windows.removeLast();
    }
    if (windows.size() >= PROVING_WINDOWS) {
      iops = Math.max(iops, rates(PROVING_WINDOWS).getMin());
    }
    windowsLeft = Math.max(0, windowsLeft - 1);
    if (windowsLeft > 0) {
      return;
    }
    if (trial == Trial.LOWER) {
      endLower(window);
    } else if (!window.load().isSaturated()) {
      trial = window.rate() >= IN_USE * iops ? Trial.HIGHER : Trial.NONE;
      quickWindows++;
    } else if (trial == Trial.HIGHER && all(MEETING_WINDOWS, this::meetsEstimate)) {
      pause();
    } else if (showsLowerLimit()) {
      trial = Trial.LOWER;
      windowsLeft = LOWERED_WINDOWS;
      lowerRate = rates(SUSPECT_WINDOWS).getAverage();
      slowdown = window.load().slowdown();
    } else if (trial == Trial.HIGHER && all(SUSPECT_WINDOWS, each -> each.load().isSaturated())) {
      pause();
    }
  }

  private boolean meetsEstimate(Window window) {
    return window.load().isSaturated() && isSame(window.rate(), iops);
  }

  private boolean showsLowerLimit() {
    DoubleSummaryStatistics rates = rates(SUSPECT_WINDOWS);
    return all(SUSPECT_WINDOWS, Window::suggestsLimit)
        && isSame(rates.getMin(), rates.getMax())
        && rates.getAverage() < iops;
  }

  private void endLower(Window last) {
    // Without the load, any queue is short.
    if (last.rate() >= IN_USE * lowerRate && last.load().slowdown() <= slowdown / 2) {
      iops = lowerRate;
    }
    pause();
  }

  private void pause() {
    if (!isSame(iops, pausedAt) || quickWindows >= SUSPECT_WINDOWS) {
      nextPause = FIRST_PAUSE;
    }
    quickWindows = 0;
    trial = Trial.NONE;
    pausedAt = iops;
    windowsLeft = nextPause;
    nextPause = Math.min(LONGEST_PAUSE, PAUSE_GROWTH * nextPause);
  }

  private static boolean isSame(double rate, double other) {
    return rate < SAME * other && other < SAME * rate;
  }

  private boolean all(int newest, Predicate<Window> test) {
    return windows.size() >= newest && windows.stream().limit(newest).allMatch(test);
  }

  private DoubleSummaryStatistics rates(int newest) {
    return windows.stream().limit(newest).mapToDouble(Window::rate).summaryStatistics();
  }
}

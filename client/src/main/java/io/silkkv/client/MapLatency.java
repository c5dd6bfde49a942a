package io.silkkv.client;

import java.util.concurrent.TimeUnit;

/**
 * How long nodes take to send the shard map. They need neither disk nor quorum for that, so it
 * shows whether they are short of CPU. Polls, new connections and retries would then take the CPU
 * that calls lack, so the client waits longer for all of them.
 *
 * <p>Pure: times come with each call. Confined to the I/O thread.
 */
final class MapLatency {
  private static final long LEAST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** Timeouts and pauses are this many times the latency. */
  private static final int TIMES = 4;

  /** Without answers, the latency falls to nothing in this time. */
  private static final long FADING_NANOS = TimeUnit.SECONDS.toNanos(20);

  private long peakNanos;
  private long peakAtNanos;

  /** Requests in a row that have timed out. */
  private int timeouts;

  void answered(long tookNanos, long nowNanos) {
    timeouts = 0;
    // One quick answer of a busy node may be luck, so it only halves the latency.
    peakNanos = Math.max(tookNanos, nanos(nowNanos) / 2);
    peakAtNanos = nowNanos;
  }

  /**
   * One silent node may be dead. If all are silent, they may as well be slower than the timeout.
   *
   * @param nodes how many the client knows
   */
  void failed(long tookNanos, int nodes, long nowNanos) {
    timeouts = tookNanos < LEAST_TIMEOUT_NANOS ? 0 : timeouts + 1;
    if (timeouts >= Math.max(2, nodes)) {
      answered(LEAST_TIMEOUT_NANOS, nowNanos);
    }
  }

  long nanos(long nowNanos) {
    long left = peakNanos == 0 ? 0 : Math.max(0, FADING_NANOS - (nowNanos - peakAtNanos));
    return (long) ((double) peakNanos * left / FADING_NANOS);
  }

  /** How long to wait for one node's map. */
  long timeoutNanos(long nowNanos) {
    return Math.max(LEAST_TIMEOUT_NANOS, pauseNanos(nowNanos));
  }

  /** How long to wait between two polls. */
  long pauseNanos(long nowNanos) {
    return Math.min(LONGEST_PAUSE_NANOS, TIMES * nanos(nowNanos));
  }
}

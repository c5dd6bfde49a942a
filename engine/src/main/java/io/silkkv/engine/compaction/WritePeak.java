package io.silkkv.engine.compaction;

/**
 * Tells an engine's peaks of writes from its valleys. A valley begins when the writes of the last
 * seconds are few, or below a quarter of their recent peak. One thread follows; any may ask.
 */
final class WritePeak {
  /** Writes that take longer to fill the base level are few: below 64 KiB/s by default. */
  private static final double SLOWEST_SECONDS = 4096;

  private static final double VALLEY = 0.25;

  /** Weight of the last beat, so that one second without writes ends no peak. */
  private static final double FOLLOW = 0.5;

  /** What a beat leaves of the peak; a valley of minutes is the new normal. */
  private static final double FADE = 0.99;

  private double rate;
  private double highest;
  private volatile boolean lasts;

  /** So many bytes were written since the last heartbeat, a second ago. */
  void follow(long bytes, long levelBaseBytes) {
    rate += (bytes - rate) * FOLLOW;
    highest = Math.max(rate, highest * FADE);
    lasts = rate >= Math.max(levelBaseBytes / SLOWEST_SECONDS, highest * VALLEY);
  }

  boolean lasts() {
    return lasts;
  }
}

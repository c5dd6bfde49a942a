package io.silkkv.engine.scheduler;

/**
 * Detects a burst: when the logs and their flushes need the volume for themselves, for a while. C
 * alone does not show it: between two flushes something is left, but the next flush needs it. A
 * load that lasts is no burst, because no idle period would make up for it. Not thread-safe.
 */
final class Burst {
  /** The part of the write bandwidth from which compaction could not keep up with a load. */
  private static final double NEAR = 1.0 / 3;

  /** How far above their usual rate writes are in a burst. */
  private static final double ABOVE_USUAL = 1.5;

  // One sample sees only a few entries.
  private final MovingRate recent = new MovingRate(0.5e9);
  private final MovingRate usual = new MovingRate(120e9);

  /** Takes the bytes of the entries of so many nanoseconds. */
  void follow(double entries, double elapsed) {
    recent.add(entries, elapsed);
    usual.add(entries, elapsed);
  }

  /** The bytes of entries that are logged in a second now. */
  double logged() {
    return Math.max(0, recent.perSecond());
  }

  /**
   * @param bandwidth of the volume's writes
   */
  boolean lasts(double bandwidth) {
    // Each byte of an entry is written once more, by its flush.
    return 2 * logged() > NEAR * bandwidth && logged() > ABOVE_USUAL * usual.perSecond();
  }
}

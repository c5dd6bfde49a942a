package io.silkkv.engine.compaction;

/**
 * The write load of all engines of a node, sampled at each tick. It tells peaks from idle periods:
 * an idle period begins when the writes of the last seconds fall below a quarter of their recent
 * peak. Confined to the ticker's thread.
 */
public final class NodeWriteLoad {
  /** Writes between two ticks that make a node busy. */
  static final long MANY_BYTES = 64 << 10;

  /** How long it takes to see that a peak has begun. */
  static final long LAG_SECONDS = 3;

  private static final double IDLE_PERIOD = 0.25;

  /** Weight of the last tick, so that one second without writes ends no peak. */
  private static final double FOLLOW = 0.5;

  /** What a tick leaves of the peak; an idle period of minutes is the new normal. */
  private static final double FADE = 0.99;

  // The reports of this tick.
  private long bytes;
  private int engines;

  private int busyEngines;
  private double rate;
  private double highest;

  /** Begins a tick, before any engine reports. */
  public void tick() {
    rate += (bytes - rate) * FOLLOW;
    highest = Math.max(rate, highest * FADE);
    busyEngines = bytes >= MANY_BYTES ? engines : 0;
    bytes = 0;
    engines = 0;
  }

  void report(long written) {
    bytes += written;
    engines++;
  }

  /** The number of engines if the node was busy at the last tick, or else 0. */
  int busyEngines() {
    return busyEngines;
  }

  boolean isInPeak() {
    return rate > highest * IDLE_PERIOD;
  }

  /** Whether a peak that made the node busy is over, and not forgotten yet. */
  public boolean isInIdlePeriod() {
    return !isInPeak() && highest >= MANY_BYTES;
  }
}

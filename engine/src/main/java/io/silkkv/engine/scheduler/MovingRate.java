package io.silkkv.engine.scheduler;

/** An amount per second, as an exponential moving average. Not thread-safe. */
final class MovingRate {
  private final double overNanos;
  private double perSecond;

  /**
   * @param overNanos the time in which it follows a new rate for the most part
   */
  MovingRate(double overNanos) {
    this.overNanos = overNanos;
  }

  /** Takes the amount of so many nanoseconds. */
  void add(double amount, double elapsed) {
    perSecond = (perSecond * overNanos + amount * 1e9) / (overNanos + elapsed);
  }

  double perSecond() {
    return perSecond;
  }
}

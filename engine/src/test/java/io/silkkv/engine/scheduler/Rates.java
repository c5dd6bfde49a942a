package io.silkkv.engine.scheduler;

/** Rates of internal work, as tests need them. */
final class Rates {
  private Rates() {}

  /** One rate for both ways together; neither has a bound of its own. */
  static IoAllocation.Rates both(long bytesPerSecond) {
    return new IoAllocation.Rates(bytesPerSecond, bytesPerSecond, bytesPerSecond);
  }
}

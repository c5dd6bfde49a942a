package io.silkkv.ops.bench.load;

/**
 * A period of constant load.
 *
 * @param seconds how long, above 0
 * @param opsPerSecond the offered rate, 0 for silence
 */
public record Phase(double seconds, double opsPerSecond) {
  public Phase {
    if (!(seconds > 0) || !(opsPerSecond >= 0) || Double.isInfinite(seconds * opsPerSecond)) {
      throw new IllegalArgumentException(
          "a phase of "
              + seconds
              + " s at "
              + opsPerSecond
              + "/s: seconds must be above 0, and the"
              + " rate at least 0");
    }
  }
}

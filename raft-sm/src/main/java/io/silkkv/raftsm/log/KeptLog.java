package io.silkkv.raftsm.log;

import java.time.Duration;

/**
 * How much flushed log a node keeps so that lagging members need no checkpoint.
 *
 * @param time how long a group waits for a member that makes no progress
 * @param bytes for all groups of the node together
 */
public record KeptLog(Duration time, long bytes) {
  public static final KeptLog DEFAULT = new KeptLog(Duration.ofMinutes(15), 4L << 30);
  public static final KeptLog NONE = new KeptLog(Duration.ZERO, 0);

  /** Refuses negative limits. */
  public KeptLog {
    if (time.isNegative() || bytes < 0) {
      throw new IllegalArgumentException(
          "time and bytes of the kept log must be at least 0, are " + time + " and " + bytes);
    }
  }
}

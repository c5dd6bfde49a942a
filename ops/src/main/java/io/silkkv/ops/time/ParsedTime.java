package io.silkkv.ops.time;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * A time that {@link TimeText} has read.
 *
 * @param length what the text leaves open: nothing, a minute or a day
 * @param dated false for a time of day alone
 * @param zone null unless the text names one
 */
public record ParsedTime(Instant start, Duration length, boolean dated, @Nullable ZoneId zone) {
  static ParsedTime exactly(Instant instant) {
    return new ParsedTime(instant, Duration.ZERO, true, null);
  }

  public Instant end() {
    return start.plus(length);
  }

  public boolean isDay() {
    return length.toHours() > 0;
  }
}

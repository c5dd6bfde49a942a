package io.silkkv.ops.why;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.time.ParsedTime;
import io.silkkv.ops.time.TimeText;
import io.silkkv.ops.time.UnclearTimeException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A time range of the past, from the options that name one.
 *
 * @param moment what was asked about, within it; null if all of it was
 */
public record TimeRange(long fromMillis, long toMillis, @Nullable Instant moment) {
  /** Around a moment: dashboards and people round times, and their clocks differ. */
  private static final Duration MARGIN = TimeText.AHEAD;

  /** Nodes delete their recording after about so long, however small it is. */
  private static final Duration MAX_LENGTH = Duration.ofDays(45);

  /** A longer range over midnight is more likely one whose ends were swapped. */
  private static final Duration NIGHT = Duration.ofHours(16);

  private static final List<Pattern> RANGES =
      Stream.of(
              "(?:from )?(.+?)(?: to | until | - | ?\\.\\. ?| ?[–—] ?)(.+)",
              // Grafana's address, and what its time picker copies.
              "(?:.*[?&])?from=([^&]+)&to=([^&]+).*",
              "\\{\"from\": ?\"(.+)\", ?\"to\": ?\"(.+)\"}",
              "(\\d{4}-.+)/(\\d{4}-.+)",
              "(\\d{10,})-(\\d{10,})",
              // A hyphen before what is no zone's offset, or between two times of one morning.
              "(.*[\\dm])-(?!(?:0?\\d|1[0-2]):[03]0$)(\\d\\d?(?:[:.h]\\d\\d| ?[ap]m).*)",
              "((?:today |yesterday )?(?:0?\\d|1[0-2]):\\d\\d)-(\\d\\d?:\\d\\d)")
          .map(form -> Pattern.compile(form, Pattern.CASE_INSENSITIVE))
          .toList();

  private static final Pattern HALF = Pattern.compile("(?i)\\d\\h?[ap]\\.?m\\b");
  private static final Pattern EITHER_HALF = Pattern.compile("(?:^| )(?:0?[1-9]|1[0-2])[:.]\\d\\d");

  /**
   * The time up to now.
   *
   * @throws OpsException for what is no duration
   */
  public static TimeRange last(String text, Clock clock) {
    long millis = TimeText.millis(text);
    if (millis <= 0 || millis > MAX_LENGTH.toMillis()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--last is '"
              + text
              + "', but must be a duration with its unit, such as 15m, 1h30m or 2d, of at most "
              + MAX_LENGTH.toDays()
              + "d");
    }
    long now = clock.millis();
    return new TimeRange(now - millis, now, null);
  }

  /**
   * A range, a day, or the time around a moment. Without seconds, that stands for its whole minute.
   *
   * @param clock has the zone of a time that names none
   * @throws OpsException for what is no time of the past
   */
  public static TimeRange at(String text, Clock clock) {
    try {
      return momentOrRange(text, clock);
    } catch (UnclearTimeException e) {
      throw e.of("--at", text);
    }
  }

  /**
   * Where a moment, a day or a range begins.
   *
   * @throws OpsException for what {@link #at} refuses
   */
  public static Instant startOf(String text, Clock clock) {
    TimeRange range = at(text, clock);
    return range.moment() == null
        ? Instant.ofEpochMilli(range.fromMillis())
        : TimeText.parse(text, clock).start();
  }

  /**
   * The time between two. One that lacks a day or a zone has that of the other.
   *
   * @throws OpsException for what is no range of the past
   */
  public static TimeRange between(String from, String to, Clock clock) {
    check("--from", from, clock);
    check("--to", to, clock);
    try {
      return range(from, to, clock);
    } catch (UnclearTimeException e) {
      throw e.of("the range of --from and --to", from + " to " + to);
    }
  }

  private static void check(String option, String text, Clock clock) {
    try {
      ParsedTime _ = TimeText.parse(text, clock);
    } catch (UnclearTimeException e) {
      throw e.of(option, text);
    }
  }

  private static TimeRange momentOrRange(String text, Clock clock) {
    ParsedTime moment;
    try {
      moment = TimeText.parse(text, clock);
    } catch (UnclearTimeException noMoment) {
      Matcher ends =
          RANGES.stream()
              .map(form -> form.matcher(text.strip().replace("%3A", ":")))
              .filter(Matcher::matches)
              .findFirst()
              .orElseThrow(() -> noMoment);
      return range(ends.group(1), ends.group(2), clock);
    }
    return moment.isDay()
        ? past(moment.start(), moment.end(), null, clock)
        : past(
            moment.start().minus(MARGIN),
            moment.end().plus(MARGIN),
            moment.start().plus(moment.length().dividedBy(2)),
            clock);
  }

  private static TimeRange range(String first, String second, Clock local) {
    if (lacksHalf(first, second) || lacksHalf(second, first)) {
      throw new UnclearTimeException("has am or pm at one end only; write it at both");
    }
    ZoneId zone =
        Stream.of(first, second)
            .flatMap(end -> Stream.ofNullable(TimeText.parse(end, local).zone()))
            .findFirst()
            .orElse(local.getZone());
    Clock clock = local.withZone(zone);
    ParsedTime from = TimeText.parse(first, clock);
    ParsedTime to = TimeText.parse(second, clock);
    if (!to.dated()) {
      to = latestBefore(second, from.start().atZone(zone).plusDays(1));
    }
    Instant end = to.isDay() ? to.end() : to.start();
    if (to.dated() && !from.dated()) {
      from = latestBefore(first, end.atZone(zone));
    }
    Duration length = Duration.between(from.start(), end);
    boolean overnight =
        !LocalDate.ofInstant(from.start(), zone).equals(LocalDate.ofInstant(end, zone));
    // 11:00 to 1:00 may end at night or after noon.
    boolean fromMorning = from.start().atZone(zone).getHour() <= 12;
    if (!end.isAfter(from.start())
        || (!to.dated() && overnight && (fromMorning || length.compareTo(NIGHT) > 0))) {
      throw new UnclearTimeException(
          "does not end after it begins; put the earlier time first, or give both their dates");
    }
    if (length.compareTo(MAX_LENGTH) > 0) {
      throw new UnclearTimeException(
          "is longer than nodes keep a recording; ask for at most "
              + MAX_LENGTH.toDays()
              + " days");
    }
    return past(from.start(), end, null, clock);
  }

  private static boolean lacksHalf(String end, String other) {
    return HALF.matcher(other).find()
        && !HALF.matcher(end).find()
        && EITHER_HALF.matcher(end).find();
  }

  private static ParsedTime latestBefore(String timeOfDay, ZonedDateTime limit) {
    return TimeText.parse(
        timeOfDay,
        Clock.fixed(limit.toInstant().minus(TimeText.AHEAD).minusNanos(1), limit.getZone()));
  }

  private static TimeRange past(Instant from, Instant to, @Nullable Instant moment, Clock clock) {
    long now = clock.millis();
    if (from.toEpochMilli() > now) {
      throw new UnclearTimeException("is in the future; check the date and the time zone");
    }
    return new TimeRange(from.toEpochMilli(), Math.min(now, to.toEpochMilli()), moment);
  }
}

package io.silkkv.ops.why;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A stretch of the past, from a duration or a time as people type them.
 *
 * @param momentMillis what was asked about, within it
 */
public record TimeRange(long fromMillis, long toMillis, long momentMillis) {
  /** Around a moment: dashboards and people round times, and their clocks differ. */
  private static final Duration MARGIN = Duration.ofSeconds(30);

  /** Nodes delete their recording after about so long, however small it is. */
  private static final Duration LONGEST = Duration.ofDays(45);

  private static final Pattern UNIX_TIME = Pattern.compile("@?(\\d{10})(\\d{3})?");
  private static final Pattern AGO = Pattern.compile("-(.+)|(.+?)\\s*ago");
  private static final Pattern MOMENT =
      Pattern.compile(
          "(?:(?<day>today|yesterday|\\d{4}[-/]\\d\\d?[-/]\\d\\d?)(?:t|,?\\s+(?:at\\s+)?))?"
              + "(?<hour>\\d\\d?)(?:[:.h](?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,]\\d+)?)?)?"
              + "\\s*(?:(?<half>[ap])\\.?m\\.?)?"
              + "\\s*(?<zone>z|utc|gmt|(?:utc|gmt)?[+-]\\d\\d?(?::?\\d\\d)?)?");

  /**
   * The time up to now.
   *
   * @throws OpsException for what is no duration
   */
  public static TimeRange last(String text, Clock clock) {
    long millis = millis(text);
    if (millis <= 0 || millis > LONGEST.toMillis()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--last is '"
              + text
              + "', but must be a duration with its unit, such as 15m, 1h30m or 2d, of at most "
              + LONGEST.toDays()
              + "d");
    }
    long now = clock.millis();
    return new TimeRange(now - millis, now, now);
  }

  /**
   * The time around a moment. Without seconds, it stands for its whole minute.
   *
   * @param clock has the zone of a time that names none
   * @throws OpsException for what is no time of the past
   */
  public static TimeRange at(String text, Clock clock) {
    TimeRange moment;
    try {
      // Some locales put a narrow no-break space before PM.
      moment = moment(text.replaceAll("\\h+", " ").strip().toLowerCase(Locale.ROOT), clock);
    } catch (DateTimeException noSuchTime) {
      moment = null;
    }
    if (moment == null) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--at is '"
              + text
              + "', which is not a time; write for example 14:07, 2:07pm, 'yesterday 14:07',"
              + " '2026-03-02 14:07 UTC', 2026-03-02T14:07:30+01:00 or '10m ago'");
    }
    long now = clock.millis();
    if (moment.fromMillis - MARGIN.toMillis() > now) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "--at is '" + text + "', which is in the future; check the date and the time zone");
    }
    return new TimeRange(
        moment.fromMillis - MARGIN.toMillis(),
        Math.min(now, moment.toMillis + MARGIN.toMillis()),
        moment.momentMillis);
  }

  private static @Nullable TimeRange moment(String text, Clock clock) {
    Matcher unix = UNIX_TIME.matcher(text);
    Matcher ago = AGO.matcher(text);
    Matcher moment = MOMENT.matcher(text);
    if (text.equals("now")) {
      return instant(clock.millis());
    } else if (unix.matches()) {
      return instant(1000 * Long.parseLong(unix.group(1)));
    } else if (ago.matches()) {
      String duration = ago.group(1) == null ? ago.group(2) : ago.group(1);
      long millis = millis(duration);
      return millis < 0 ? null : instant(clock.millis() - millis);
    }
    // A number alone could as well be minutes ago.
    return moment.matches() && (moment.group("minute") != null || moment.group("half") != null)
        ? timeOfDay(moment, clock)
        : null;
  }

  /** Negative for what is no duration. Units may be words. */
  private static long millis(String duration) {
    String brief =
        duration.replaceAll(
            "(?i)(?<=[\\d\\s])(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)(?:ou)?r|(d)ay)s?\\b", "$1$2$3$4");
    return Units.duration(brief, TimeUnit.MILLISECONDS).orElse(-1);
  }

  private static TimeRange instant(long millis) {
    return new TimeRange(millis, millis, millis);
  }

  private static TimeRange timeOfDay(Matcher moment, Clock clock) {
    ZoneId zone = moment.group("zone") == null ? clock.getZone() : zone(moment.group("zone"));
    int hour = number(moment, "hour");
    if (moment.group("half") != null && hour <= 12) {
      hour = hour % 12 + (moment.group("half").equals("p") ? 12 : 0);
    }
    LocalTime time = LocalTime.of(hour, number(moment, "minute"), number(moment, "second"));
    Instant now = clock.instant();
    String day = moment.group("day");
    ZonedDateTime start = date(day, LocalDate.ofInstant(now, zone)).atTime(time).atZone(zone);
    if (day == null && start.toInstant().isAfter(now.plus(MARGIN))) {
      start = start.minusDays(1);
    }
    long from = start.toInstant().toEpochMilli();
    long millis = moment.group("second") == null ? TimeUnit.MINUTES.toMillis(1) : 0;
    return new TimeRange(from, from + millis, from + millis / 2);
  }

  private static LocalDate date(@Nullable String day, LocalDate today) {
    if (day == null || day.equals("today")) {
      return today;
    }
    if (day.equals("yesterday")) {
      return today.minusDays(1);
    }
    String[] parts = day.split("[-/]", -1);
    return LocalDate.of(
        Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
  }

  private static ZoneId zone(String text) {
    String offset = text.replaceFirst("^(z|utc|gmt)", "").replaceFirst("^([+-])(\\d:)", "$10$2");
    return offset.isEmpty() ? ZoneOffset.UTC : ZoneOffset.of(offset);
  }

  private static int number(Matcher moment, String group) {
    return moment.group(group) == null ? 0 : Integer.parseInt(moment.group(group));
  }
}

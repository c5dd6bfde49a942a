package io.silkkv.ops.time;

import io.silkkv.ops.base.Units;
import java.math.BigDecimal;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads one time of the past. Every part of a text must be understood, and a text with two meanings
 * is refused. Where the day or the year is left out, the latest that has passed is meant.
 */
public final class TimeText {
  /** A time of day may be so far ahead and still mean today, because clocks differ. */
  public static final Duration AHEAD = Duration.ofSeconds(30);

  private static final int MOST_CHARACTERS = 200;

  /** In seconds, or with three, six or nine more digits. */
  private static final Pattern UNIX_TIME =
      Pattern.compile("@?(\\d{10})(?:[.,](\\d{1,9})|((?:\\d{3}){0,3}))");

  private static final Pattern SCIENTIFIC = Pattern.compile("\\d\\.\\d+e\\+?0?9");
  private static final Pattern AGO = Pattern.compile("(?:now ?)?- ?(.+)|(.+?) ?ago");
  private static final Pattern GRAFANA_MONTHS = Pattern.compile("now.*\\dM\\b");

  private static final String HALF = " ?(?:(?<half>[ap])\\.?m\\b\\.?)?";
  private static final String SECOND = "(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?";

  /** The first that is found counts, because a date may have dots too. */
  private static final List<Pattern> TIMES_OF_DAY =
      Stream.of(
              ":(?<minute>\\d\\d)", "[.h](?<minute>\\d\\d)(?!\\.)", "(?<minute>)(?= ?[ap]\\.?m\\b)")
          .map(
              minute ->
                  Pattern.compile(
                      "(?:^| |(?<=\\d)[t_]|(?<=/\\d{4}):)(?<hour>\\d\\d?)"
                          + minute
                          + SECOND
                          + "(?!\\d)"
                          + HALF))
          .toList();

  /** After the time of day, as date(1) and people put it. */
  private static final Pattern LATE_DATE =
      Pattern.compile("(?:^| )(\\d{4}|today|yesterday)(?= |$)");

  private static final Pattern OFFSET_OR_END = Pattern.compile("-(\\d\\d?)(?::(\\d\\d))?( .*)?");

  private TimeText() {}

  /**
   * @param clock has the zone of a time that names none
   * @throws UnclearTimeException for what is not exactly one time
   */
  public static Moment parse(String text, Clock clock) {
    if (text.length() > MOST_CHARACTERS) {
      throw UnclearTimeException.noTime();
    }
    if (GRAFANA_MONTHS.matcher(text).find()) {
      throw new UnclearTimeException(
          "may count months or minutes; write d for days, or m for minutes");
    }
    try {
      return read(plain(text), clock);
    } catch (DateTimeException noSuchTime) {
      throw UnclearTimeException.noTime();
    }
  }

  /** Negative for what is no duration. Units may be words. */
  public static long millis(String duration) {
    String brief =
        duration
            .replaceFirst("(?i)^half an hour$", "30m")
            .replaceFirst("(?i)^(an?|one) ", "1 ")
            .replaceAll(
                "(?i)(?<=[\\d\\s])(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)(?:ou)?r|(d)ay|(w)eek)s?\\b",
                "$1$2$3$4$5");
    String days =
        Pattern.compile("^(\\d{1,4}) ?w")
            .matcher(brief)
            .replaceFirst(weeks -> 7 * Integer.parseInt(weeks.group(1)) + "d");
    return Units.duration(days, TimeUnit.MILLISECONDS).orElse(-1);
  }

  private static String plain(String text) {
    // Some locales put a narrow no-break space before PM.
    return text.replaceAll("[\\h\\s]+", " ")
        .strip()
        .toLowerCase(Locale.ROOT)
        .replaceFirst("^(?:time|ts|t)=", "")
        .replaceFirst("^[\\[\"'](.*)[\\]\"']$", "$1")
        // Go's monotonic clock.
        .replaceFirst(" m=[+-][\\d.]+$", "")
        .replaceFirst("^(\\d{4})(\\d\\d)(\\d\\d)t(\\d\\d)(\\d\\d)(\\d\\d)", "$1-$2-$3t$4:$5:$6");
  }

  private static Moment read(String text, Clock clock) {
    if (text.equals("now")) {
      return Moment.exactly(clock.instant());
    }
    Matcher unix =
        UNIX_TIME.matcher(
            SCIENTIFIC.matcher(text).matches() ? new BigDecimal(text).toPlainString() : text);
    if (unix.matches()) {
      int nanos = nanos(unix.group(2) == null ? unix.group(3) : unix.group(2));
      return Moment.exactly(Instant.ofEpochSecond(Long.parseLong(unix.group(1)), nanos));
    }
    Matcher ago = AGO.matcher(text);
    if (ago.matches()) {
      long millis = millis(ago.group(1) == null ? ago.group(2) : ago.group(1));
      if (millis < 0 || millis > clock.millis()) {
        throw UnclearTimeException.noTime();
      }
      return Moment.exactly(clock.instant().minusMillis(millis));
    }
    for (Pattern form : TIMES_OF_DAY) {
      Matcher time = form.matcher(text);
      if (time.find()) {
        return withTimeOfDay(text, time, clock);
      }
    }
    LocalDate day = DateText.parse(text, LocalDate.now(clock));
    ZonedDateTime start = day.atStartOfDay(clock.getZone());
    return new Moment(
        start.toInstant(),
        Duration.between(start, day.plusDays(1).atStartOfDay(clock.getZone())),
        true,
        null);
  }

  private static Moment withTimeOfDay(String text, Matcher found, Clock clock) {
    LocalTime time = timeOfDay(found);
    String date = text.substring(0, found.start());
    String rest = text.substring(found.end());
    boolean seconds = found.group("second") != null;
    boolean printed = found.group().startsWith("t") || (seconds && date.matches(".*\\d.*"));
    if (!printed && !found.group().endsWith(" ")) {
      refuseRange(time, rest);
    }
    Matcher late = LATE_DATE.matcher(rest);
    if (late.find()) {
      date += " " + late.group(1);
      rest = late.replaceFirst("");
    }
    ZoneText zone = ZoneText.parse(rest.strip(), clock.getZone());
    LocalDateTime latest = LocalDateTime.ofInstant(clock.instant().plus(AHEAD), zone.id());
    LocalDate day =
        date.isEmpty()
            ? latest.toLocalDate().minusDays(time.isAfter(latest.toLocalTime()) ? 1 : 0)
            : DateText.parse(date, LocalDate.ofInstant(clock.instant(), zone.id()));
    return new Moment(
        zone.instant(day.atTime(time)),
        seconds ? Duration.ZERO : Duration.ofMinutes(1),
        !date.isEmpty(),
        rest.isBlank() ? null : zone.id());
  }

  /** What a person types after a hyphen may be the end of a range of up to half a day. */
  private static void refuseRange(LocalTime time, String rest) {
    Matcher end = OFFSET_OR_END.matcher(rest);
    if (end.matches()
        && (end.group(1).length() == 1
            || Math.floorMod(number(end.group(1)) - time.getHour(), 24) <= 12)) {
      throw new UnclearTimeException(
          "may be a range, or a time with its zone; write a range as '22:00 to 05:00', and a zone as '22:00 -0500'");
    }
  }

  private static LocalTime timeOfDay(Matcher found) {
    int hour = number(found.group("hour"));
    String half = found.group("half");
    if (half != null) {
      if (hour > 12 && half.equals("a")) {
        throw UnclearTimeException.noTime();
      }
      hour = hour > 12 ? hour : hour % 12 + (half.equals("p") ? 12 : 0);
    }
    return LocalTime.of(
        hour,
        number(found.group("minute")),
        number(found.group("second")),
        nanos(found.group("fraction")));
  }

  private static int nanos(@Nullable String fraction) {
    return fraction == null ? 0 : number((fraction + "000000000").substring(0, 9));
  }

  private static int number(@Nullable String digits) {
    return digits == null || digits.isEmpty() ? 0 : Integer.parseInt(digits);
  }
}

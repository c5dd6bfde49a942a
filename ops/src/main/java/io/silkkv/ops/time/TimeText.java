package io.silkkv.ops.time;

import io.silkkv.engine.api.Quantities;
import io.silkkv.ops.base.Units;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads one time of the past. A time of day alone is the latest that has passed.
 *
 * <pre>
 * time  = day / [day ("T" / " ")] clock [zone] / unix / "now" ["-" duration] / duration " ago"
 * day   = 2026-03-02 / "today" / "yesterday"
 * clock = 14:07 / 14:07:30 / 14:07:30.123
 * zone  = Z / +01:00 / +0100 / " UTC" / " Europe/Berlin" / +01:00[Europe/Berlin]
 * </pre>
 */
public final class TimeText {
  /** A time of day may be so far ahead and still mean today, because clocks differ. */
  public static final Duration AHEAD = Duration.ofSeconds(30);

  private static final DateTimeFormatter ISO =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .optionalStart()
          .appendValue(ChronoField.YEAR, 4)
          .appendPattern("-MM-dd['T'][ ]][H:mm[:ss")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .appendPattern("][[ ]XXX][[ ]X][ VV]['['VV']']]")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  /** In seconds, or with three, six or nine more digits. */
  private static final Pattern UNIX_TIME =
      Pattern.compile("@?(\\d{10})(?:\\.(\\d{1,9})|((?:\\d{3}){0,3}))");

  private static final Pattern AGO = Pattern.compile("(?:now)?-(.+)|(.+) ago");

  /** Programs print a date and a T or seconds before an offset, and none lies west of -12:00. */
  private static final Pattern MAYBE_RANGE =
      Pattern.compile(
          "(\\S+ \\d+:\\d\\d|[a-z ]*\\d+:[\\d:]+)-\\d\\d(:\\d\\d)?z?|.*:\\d\\d ?-1[3-8](:\\d\\d)?");

  private TimeText() {}

  /**
   * @param clock has the zone of a time that names none
   * @throws UnclearTimeException for what is not exactly one time
   */
  public static ParsedTime parse(String text, Clock clock) {
    if (text.matches(".*\\d ?M( (?i:ago))?\\s*")) {
      throw new UnclearTimeException(Quantities.MONTHS_OR_MINUTES);
    }
    // ISO 8601 allows a comma before a fraction.
    String plain = text.strip().toLowerCase(Locale.ROOT).replace(',', '.');
    if (plain.equals("now")) {
      return ParsedTime.exactly(clock.instant());
    }
    Matcher unix = UNIX_TIME.matcher(plain);
    if (unix.matches()) {
      String nanos = Objects.requireNonNullElse(unix.group(2), unix.group(3)) + "000000000";
      return ParsedTime.exactly(
          Instant.ofEpochSecond(Long.parseLong(unix.group(1)), Long.parseLong(nanos, 0, 9, 10)));
    }
    Matcher ago = AGO.matcher(plain);
    if (ago.matches()) {
      long millis = millis(Objects.requireNonNullElse(ago.group(1), ago.group(2)));
      if (millis < 0 || millis > clock.millis()) {
        throw UnclearTimeException.noTime();
      }
      return ParsedTime.exactly(clock.instant().minusMillis(millis));
    }
    if (MAYBE_RANGE.matcher(plain).matches()) {
      throw new UnclearTimeException(
          "may be a range, or a time with its zone; write a range as '22:00 to 05:00', and a zone as '22:00 -0500'");
    }
    try {
      return onCalendar(plain, clock);
    } catch (DateTimeException noSuchTime) {
      throw UnclearTimeException.noTime();
    }
  }

  /** Negative for what is no duration. Units may be words. */
  public static long millis(String duration) {
    String brief =
        duration
            .replaceFirst("(?i)^an? ", "1 ")
            .replaceAll(
                "(?i)(?<=[\\d\\s])(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)(?:ou)?r|(d)ay|(w)eek)s?\\b",
                "$1$2$3$4$5");
    return Units.duration(brief, TimeUnit.MILLISECONDS).orElse(-1);
  }

  private static ParsedTime onCalendar(String text, Clock clock) {
    TemporalAccessor parsed = ISO.parse(text.replaceFirst("^(today|yesterday)( (?=\\d+:)|$)", ""));
    ZoneId offset = parsed.query(TemporalQueries.offset());
    ZoneId region = parsed.query(TemporalQueries.zoneId());
    if (offset != null && region != null && !text.endsWith("]")) {
      throw UnclearTimeException.noTime();
    }
    ZoneId named = offset == null ? region : offset;
    ZoneId zone = named == null ? clock.getZone() : named;
    LocalDate day = day(text, parsed, LocalDate.now(clock.withZone(zone)));
    LocalTime time = parsed.query(TemporalQueries.localTime());
    if (time == null) {
      if (day == null) {
        throw UnclearTimeException.noTime();
      }
      Instant start = day.atStartOfDay(zone).toInstant();
      Instant end = day.plusDays(1).atStartOfDay(zone).toInstant();
      return new ParsedTime(start, Duration.between(start, end), true, null);
    }
    LocalDateTime latest = LocalDateTime.ofInstant(clock.instant().plus(AHEAD), zone);
    LocalDate lastDay = latest.toLocalDate().minusDays(time.isAfter(latest.toLocalTime()) ? 1 : 0);
    boolean seconds = text.matches(".*\\d:\\d\\d:\\d.*");
    return new ParsedTime(
        instant(Objects.requireNonNullElse(day, lastDay).atTime(time), zone),
        seconds ? Duration.ZERO : Duration.ofMinutes(1),
        day != null,
        named);
  }

  private static @Nullable LocalDate day(String text, TemporalAccessor parsed, LocalDate today) {
    if (text.startsWith("today")) {
      return today;
    }
    return text.startsWith("yesterday")
        ? today.minusDays(1)
        : parsed.query(TemporalQueries.localDate());
  }

  private static Instant instant(LocalDateTime time, ZoneId zone) {
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
    if (offsets.size() != 1) {
      throw new UnclearTimeException(
          "the clocks of "
              + zone
              + (offsets.isEmpty() ? " never showed" : " showed twice")
              + ", because of daylight saving time; give the zone as an offset such as +01:00");
    }
    return time.toInstant(offsets.get(0));
  }
}

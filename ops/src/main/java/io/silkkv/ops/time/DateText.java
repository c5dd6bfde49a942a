package io.silkkv.ops.time;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Month;
import java.time.MonthDay;
import java.time.temporal.TemporalAdjusters;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the date of a {@link TimeText}, which is in lower case. Names are English. */
final class DateText {
  private static final String DAY = "(?<day>\\d\\d?)(?:st|nd|rd|th)?";
  private static final String YEAR = "(?<year>\\d{4})";
  private static final String MONTH = "(?<month>\\d\\d?)";
  private static final String NAME = "(?<month>[a-z]{3,9})";

  private static final List<Pattern> FORMS =
      Stream.of(
              YEAR + "[-/.]" + MONTH + "[-/.]" + DAY,
              YEAR + "[-/ ]" + NAME + "[-/ ]" + DAY,
              DAY + "\\." + MONTH + "\\." + YEAR,
              DAY + "[-/ ]" + NAME + "(?:[-/ ]" + YEAR + ")?",
              NAME + " " + DAY + "(?: " + YEAR + ")?",
              // Kubernetes begins a line with its level.
              "[iwef](?<month>\\d\\d)(?<day>\\d\\d)(?: " + YEAR + ")?")
          .map(Pattern::compile)
          .toList();

  private static final Pattern EITHER_ORDER = Pattern.compile("(\\d\\d?)[-/](\\d\\d?)[-/](\\d{4})");

  private DateText() {}

  static LocalDate parse(String text, LocalDate today) {
    String plain = text.replaceAll("[, ]+", " ").replaceFirst(" (at|@|-)$", "").strip();
    String[] words = plain.split(" ", 2);
    DayOfWeek weekday = named(DayOfWeek.values(), words[0]).orElse(null);
    if (weekday == null) {
      return withoutWeekday(plain, today);
    }
    if (words.length == 1) {
      return today.with(TemporalAdjusters.previousOrSame(weekday));
    }
    LocalDate date = withoutWeekday(words[1], today);
    if (date.getDayOfWeek() != weekday) {
      throw new UnclearTimeException(
          "has another weekday than " + date + "; check the date, or leave the weekday out");
    }
    return date;
  }

  private static LocalDate withoutWeekday(String text, LocalDate today) {
    if (text.equals("today") || text.equals("yesterday")) {
      return text.equals("today") ? today : today.minusDays(1);
    }
    for (Pattern form : FORMS) {
      Matcher date = form.matcher(text);
      if (date.matches()) {
        MonthDay day = MonthDay.of(month(date.group("month")), Integer.parseInt(date.group("day")));
        int year =
            date.group("year") == null
                ? latestYear(day, today)
                : Integer.parseInt(date.group("year"));
        return LocalDate.of(year, day.getMonth(), day.getDayOfMonth());
      }
    }
    return inEitherOrder(text);
  }

  /** Tomorrow's date comes from a log in another zone, and not from last year. */
  private static int latestYear(MonthDay day, LocalDate today) {
    LocalDate tomorrow = today.plusDays(1);
    return tomorrow.getYear() - (day.isAfter(MonthDay.from(tomorrow)) ? 1 : 0);
  }

  private static LocalDate inEitherOrder(String text) {
    Matcher date = EITHER_ORDER.matcher(text);
    if (!date.matches()) {
      throw UnclearTimeException.noTime();
    }
    int first = Integer.parseInt(date.group(1));
    int second = Integer.parseInt(date.group(2));
    if (first != second && Math.max(first, second) <= 12) {
      throw new UnclearTimeException(
          "may have the day or the month first; write the date as in 2026-03-31");
    }
    return LocalDate.of(
        Integer.parseInt(date.group(3)), Math.min(first, second), Math.max(first, second));
  }

  private static Month month(String text) {
    return Character.isDigit(text.charAt(0))
        ? Month.of(Integer.parseInt(text))
        : named(Month.values(), text).orElseThrow(UnclearTimeException::noTime);
  }

  private static <T extends Enum<T>> Optional<T> named(T[] all, String word) {
    return Stream.of(all)
        .filter(each -> word.length() >= 3 && each.name().startsWith(word.toUpperCase(Locale.ROOT)))
        .findFirst();
  }
}

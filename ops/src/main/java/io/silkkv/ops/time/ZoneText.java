package io.silkkv.ops.time;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The zone of a {@link TimeText}.
 *
 * @param abbreviation what the zone must have been called at that time; empty for anything
 */
record ZoneText(ZoneId id, String abbreviation) {
  /** Go, Java and JavaScript add a name, which says nothing more. */
  private static final Pattern OFFSET =
      Pattern.compile(
          "(?:z|utc|gmt|(?:utc|gmt)?(?<sign>[+-])(?<hours>\\d\\d?)(?::?(?<minutes>00|30|45))?)"
              + "(?<name> [a-z]{2,4}[tkb]| utc| [+-]\\d{2,4}|\\[[\\w/+:-]+]| \\([a-z ]+\\))?");

  /** Regions whose abbreviations have no other common meaning, unlike CST, IST and BST. */
  private static final List<String> REGIONS =
      List.of(
          "Europe/Berlin",
          "Europe/Athens",
          "Europe/Lisbon",
          "Europe/Moscow",
          "America/New_York",
          "America/Denver",
          "America/Los_Angeles",
          "America/Anchorage",
          "America/Sao_Paulo",
          "Africa/Johannesburg",
          "Asia/Tokyo",
          "Asia/Seoul",
          "Asia/Hong_Kong",
          "Asia/Singapore",
          "Australia/Sydney",
          "Australia/Adelaide",
          "Australia/Perth",
          "Pacific/Auckland",
          "Pacific/Honolulu");

  private static final String REMEDY = "; give the zone as an offset such as +0100, or as UTC";

  /**
   * @param text in lower case; empty for the local zone
   */
  static ZoneText parse(String text, ZoneId local) {
    if (text.isEmpty()) {
      return new ZoneText(local, "");
    }
    Matcher offset = OFFSET.matcher(text);
    if (offset.matches()) {
      return new ZoneText(offset(offset), "");
    }
    if (text.matches("[a-z]{2,5}")) {
      return Stream.concat(Stream.of(local), REGIONS.stream().map(ZoneId::of))
          .filter(
              zone ->
                  text.equalsIgnoreCase(name(zone, false))
                      || text.equalsIgnoreCase(name(zone, true)))
          .findFirst()
          .map(zone -> new ZoneText(zone, text))
          .orElseThrow(() -> new UnclearTimeException("names no zone, or one of several" + REMEDY));
    }
    return ZoneId.getAvailableZoneIds().stream()
        .filter(text::equalsIgnoreCase)
        .findFirst()
        .map(region -> new ZoneText(ZoneId.of(region), ""))
        .orElseThrow(UnclearTimeException::noTime);
  }

  private static ZoneOffset offset(Matcher found) {
    String name = Objects.requireNonNullElse(found.group("name"), "");
    if (found.group("sign") == null) {
      if (name.startsWith(" ")) {
        throw UnclearTimeException.noTime();
      }
      return ZoneOffset.UTC;
    }
    int minutes =
        60 * Integer.parseInt(found.group("hours"))
            + Integer.parseInt(Objects.requireNonNullElse(found.group("minutes"), "0"));
    boolean west = found.group("sign").equals("-");
    if (minutes > 60 * (west ? 12 : 14) || (minutes > 0 && name.matches(" (utc|gmt)"))) {
      throw UnclearTimeException.noTime();
    }
    return ZoneOffset.ofTotalSeconds(60 * (west ? -minutes : minutes));
  }

  private static String name(ZoneId zone, boolean summer) {
    return TimeZone.getTimeZone(zone).getDisplayName(summer, TimeZone.SHORT, Locale.US);
  }

  /** When the zone's clocks showed a time. People also say CET in summer, and then mean CEST. */
  Instant instant(LocalDateTime time) {
    List<Instant> instants =
        id.getRules().getValidOffsets(time).stream()
            .map(time::toInstant)
            .filter(
                each ->
                    abbreviation.isEmpty()
                        || abbreviation.equalsIgnoreCase(
                            name(id, id.getRules().isDaylightSavings(each))))
            .toList();
    if (instants.size() != 1) {
      throw new UnclearTimeException(
          "the clocks of "
              + id
              + (instants.isEmpty() ? " never showed" : " showed twice")
              + ", because of daylight saving time"
              + REMEDY);
    }
    return instants.get(0);
  }
}

package io.silkkv.ops.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeTextTest {
  /** Monday, 15:00 in Berlin. */
  private final Clock clock =
      Clock.fixed(Instant.parse("2026-03-02T14:00:00Z"), ZoneId.of("Europe/Berlin"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Mon Mar  2 14:07:30 CET 2026",
        "Mon Mar  2 01:07:30 PM UTC 2026",
        "Mon 02 Mar 2026 08:07:30 AM EST",
        "Mon Mar  2 16:07:30 +03 2026",
        "Mon, 02 Mar 2026 13:07:30 GMT",
        "Mon Mar 2 05:07:30 2026 -0800",
        "Mon Mar  2 14:07:30 2026",
        "Mar 02 14:07:30",
        "Mon 2026-03-02 14:07:30 CET",
        "2026-03-02T14:07:30+0100",
        "2026-03-02 07:07:30 -0600 CST m=+0.000012",
        "2026-03-02 13:07:30 +0000 UTC",
        "2026-03-02 16:07:30 +0300 +03",
        "2026/03/02 14:07:30",
        "2026/03/02 - 14:07:30",
        "I0302 14:07:30.000000",
        "2026-03-02T14:07:30+01:00[Europe/Berlin]",
        "2026-03-02T13:07:30Z[Etc/UTC]",
        "Mar 02, 2026 2:07:30 PM",
        "Monday, March 2nd, 2026 at 2:07:30 p.m.",
        "Mar 2, 2026 @ 14:07:30.000",
        "02-Mar-2026 14:07:30.000",
        "2026-03-02 14:07:30,000",
        "2026-03-02 05:07:30-08:00",
        "2026-03-02 13:07:30+00",
        "[02/Mar/2026:14:07:30 +0100]",
        "Mon Mar 02 2026 14:07:30 GMT+0100 (Central European Standard Time)",
        "02.03.2026, 14:07:30",
        "20260302T130730Z",
        "time=2026-03-02T13:07:30Z",
        "22:07:30 Asia/Tokyo",
        "18:37:30 UTC+5:30",
        "14:07:30 today",
        "@1772456850",
        "1772456850.000",
        "1772456850000000",
        "1772456850000000000",
        "1.77245685e+09",
        "now-52m30s",
        "52min 30s ago"
      })
  void oneTimeIsReadAsEachProgramPrintsIt(String text) {
    assertThat(TimeText.parse(text, clock).start()).isEqualTo("2026-03-02T13:07:30Z");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          an hour ago            | 2026-03-02T13:00:00Z
          now-1w                 | 2026-02-23T14:00:00Z
          Dec 31 23:00:00        | 2025-12-31T22:00:00Z
          friday 9am             | 2026-02-27T08:00:00Z
          2/27/2026, 9:00:00 AM  | 2026-02-27T08:00:00Z
          27.02.2026             | 2026-02-26T23:00:00Z
          2025-10-26 02:30 CEST  | 2025-10-26T00:30:00Z
          2025-10-26 02:30 CET   | 2025-10-26T01:30:00Z
          2026-03-01 14:07-05:00 | 2026-03-01T19:07:00Z
          1772456850123456       | 2026-03-02T13:07:30.123456Z
          """)
  void whatATextLeavesOutIsFilledIn(String text, Instant expected) {
    assertThat(TimeText.parse(text, clock).start()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          03/02/2026 14:07        | the day or the month
          14:07 CST               | one of several
          14:07 IST               | one of several
          2025-07-01 14:07 CET    | never showed
          2025-03-30 02:30        | never showed
          2025-10-26 02:30        | showed twice
          Tue Mar 2 14:07:30 2026 | weekday
          now-1M                  | months
          09:00-10:00             | range
          2pm-3                   | range
          14:00 -14:30            | not a time
          14:07 UTC +01           | not a time
          14:07 am                | not a time
          14:07 2026              | not a time
          now-1d/d                | not a time
          20260302140730          | not a time
          02 Mar 26 14:07         | not a time
          """)
  void whatIsUnclearIsRefused(String text, String complaint) {
    assertThatThrownBy(() -> TimeText.parse(text, clock))
        .isInstanceOf(UnclearTimeException.class)
        .hasMessageContaining(complaint);
  }

  @Test
  void anAbbreviationOfTheLocalZoneIsClear() {
    assertThat(TimeText.parse("14:07 CST", clock.withZone(ZoneId.of("Asia/Shanghai"))).start())
        .isEqualTo("2026-03-02T06:07:00Z");
  }
}

package io.silkkv.ops.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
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
        "2026-03-02T13:07:30Z",
        "2026-03-02T14:07:30",
        "2026-03-02T14:07:30+0100",
        "2026-03-02T14:07:30+01:00[Europe/Berlin]",
        "2026-03-02 14:07:30,000",
        "2026-03-02 05:07:30-08:00",
        "2026-03-02 13:07:30+00",
        "2026-03-02 08:07:30 -0500",
        "2026-03-02 18:37:30 +05:30",
        "2026-03-02 13:07:30 UTC",
        " 14:07:30 ",
        "22:07:30 Asia/Tokyo",
        "Today 14:07:30",
        "@1772456850",
        "1772456850.000",
        "1772456850000000",
        "1772456850000000000",
        "now-52m30s",
        "52min 30s ago"
      })
  void oneTimeIsReadInEachForm(String text) {
    assertThat(TimeText.parse(text, clock).start()).isEqualTo("2026-03-02T13:07:30Z");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          an hour ago            | 2026-03-02T13:00:00Z
          now-1w                 | 2026-02-23T14:00:00Z
          23:00                  | 2026-03-01T22:00:00Z
          yesterday 9:00 UTC     | 2026-03-01T09:00:00Z
          2026-02-27             | 2026-02-26T23:00:00Z
          2025-10-26 02:30+02:00 | 2025-10-26T00:30:00Z
          2026-03-01T14:07-05:00 | 2026-03-01T19:07:00Z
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
          2025-03-30 02:30       | never showed
          2025-10-26 02:30       | showed twice
          now-1M                 | months
          09:00-10:00            | range
          09:00:00-10            | range
          2026-03-01 14:07-05:00 | range
          2026-03-01T14:00-14:30 | range
          14:00 -14:30           | range
          03/02/2026 14:07       | ISO 8601
          Mar 02 14:07:30        | ISO 8601
          2:07pm                 | ISO 8601
          14:07 CST              | ISO 8601
          14:07 UTC +01          | ISO 8601
          14:07 +01 UTC          | ISO 8601
          14:07 2026             | ISO 8601
          today 2026-03-01       | ISO 8601
          now-1d/d               | ISO 8601
          20260302140730         | ISO 8601
          """)
  void whatIsUnclearIsRefused(String text, String complaint) {
    assertThatThrownBy(() -> TimeText.parse(text, clock))
        .isInstanceOf(UnclearTimeException.class)
        .hasMessageContaining(complaint);
  }
}

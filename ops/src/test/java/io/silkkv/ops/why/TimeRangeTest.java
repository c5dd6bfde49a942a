package io.silkkv.ops.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeRangeTest {
  /** 15:00 in Berlin. */
  private final Clock clock =
      Clock.fixed(Instant.parse("2026-03-02T14:00:00Z"), ZoneId.of("Europe/Berlin"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          14:07                         | 2026-03-02T13:07:30Z
          14:07:12                      | 2026-03-02T13:07:12Z
          23:30                         | 2026-03-01T22:30:30Z
          yesterday 14:07               | 2026-03-01T13:07:30Z
          Today 9:05                    | 2026-03-02T08:05:30Z
          13:07 UTC                     | 2026-03-02T13:07:30Z
          2026-03-01 14:07              | 2026-03-01T13:07:30Z
          2026-03-01 14:07:00 -0500     | 2026-03-01T19:07:00Z
          2026-03-02T14:07:05.311+05:30 | 2026-03-02T08:37:05.311Z
          2026-03-02T09:14:07.311Z      | 2026-03-02T09:14:07.311Z
          10m ago                       | 2026-03-02T13:50:00Z
          2 hours ago                   | 2026-03-02T12:00:00Z
          -90s                          | 2026-03-02T13:58:30Z
          1772456400                    | 2026-03-02T13:00:00Z
          1772456400123                 | 2026-03-02T13:00:00.123Z
          """)
  void timesAreReadAsPeopleTypeThem(String text, Instant expected) {
    TimeRange range = TimeRange.at(text, clock);

    assertThat(range.moment()).isEqualTo(expected);
    assertThat(range.fromMillis())
        .isBetween(expected.toEpochMilli() - 60_000, expected.toEpochMilli() - 30_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "14", "25:00", "2026-02-30 10:00", "soon", "5 ago"})
  void whatIsNoTimeGetsExamples(String text) {
    assertThatThrownBy(() -> TimeRange.at(text, clock))
        .isInstanceOf(OpsException.class)
        .hasMessageContainingAll("--at is '" + text + "'", "14:07");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          14:00-14:30                              | 03-02T13:00 | 03-02T13:30
          09:00-10:00                              | 03-02T08:00 | 03-02T09:00
          9:00-10:00 UTC                           | 03-02T09:00 | 03-02T10:00
          14:00:00-14:30:00                        | 03-02T13:00 | 03-02T13:30
          14:30 - 15:30                            | 03-02T13:30 | 03-02T14:00
          23:00 to 01:00                           | 03-01T22:00 | 03-02T00:00
          yesterday 14:00..14:30                   | 03-01T13:00 | 03-01T13:30
          2026-02-27 14:00-14:30                   | 02-27T13:00 | 02-27T13:30
          from 2026-03-02 08:00:00 to 09:00:00 UTC | 03-02T08:00 | 03-02T09:00
          2026-03-02T08:00Z/2026-03-02T09:00Z      | 03-02T08:00 | 03-02T09:00
          /d/kv?orgId=1&from=now-1h&to=now-15m&a=b | 03-02T13:00 | 03-02T13:45
          yesterday                                | 02-28T23:00 | 03-01T23:00
          2026-03-02                               | 03-01T23:00 | 03-02T14:00
          """)
  void aRangeIsTakenAsItIs(String text, String from, String to) {
    assertThat(TimeRange.at(text, clock)).isEqualTo(new TimeRange(millis(from), millis(to), null));
  }

  private static long millis(String time) {
    return Instant.parse("2026-" + time + ":00Z").toEpochMilli();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          22:00-05:00            | a time with its zone
          2026-03-01 09:00-10:00 | a time with its zone
          14:30-14:00            | does not end after
          11:00-1:00             | does not end after
          2025-01-01 to now      | 45 days
          """)
  void anUnclearRangeIsRefused(String text, String complaint) {
    assertThatThrownBy(() -> TimeRange.at(text, clock))
        .isInstanceOf(OpsException.class)
        .hasMessageContainingAll(text, complaint);
  }

  @Test
  void theEndsOfARangeMayComeApart() {
    assertThat(TimeRange.between("yesterday 14:00", "14:30", clock))
        .isEqualTo(new TimeRange(millis("03-01T13:00"), millis("03-01T13:30"), null));
    assertThatThrownBy(() -> TimeRange.between("14:00", "soon", clock))
        .hasMessageStartingWith("--to is 'soon'");
  }

  @Test
  void theFutureIsRefused() {
    assertThatThrownBy(() -> TimeRange.at("today 16:00", clock)).hasMessageContaining("time zone");
  }

  @Test
  void aDurationNeedsItsUnit() {
    assertThat(clock.millis() - TimeRange.last("1h30m", clock).fromMillis()).isEqualTo(5_400_000);
    assertThatThrownBy(() -> TimeRange.last("60", clock)).hasMessageContainingAll("'60'", "15m");
  }
}

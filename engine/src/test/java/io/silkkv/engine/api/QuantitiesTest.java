package io.silkkv.engine.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantitiesTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "+17, 17",
    "17B, 17",
    "1GB, 1000000000",
    "1.5GiB, 1610612736",
    "16Mi, 16777216",
    "32 MiB, 33554432",
    "2g, 2147483648",
    "1kb, 1000",
    "1.073741824e+09, 1073741824",
    "0.1KiB, 102",
    "1TiB, 1099511627776",
    "9223372036854775807, 9223372036854775807"
  })
  void sizesAndRates(String text, long bytes) {
    assertThat(Quantities.bytes(text)).isEqualTo(bytes);
    assertThat(Quantities.bytesPerSecond(text)).isEqualTo(bytes);
    assertThat(Quantities.bytesPerSecond(text + "/s")).isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource({
    "250, 250",
    "10s, 10000",
    "1.5 s, 1500",
    "1h30m, 5400000",
    "2min, 120000",
    "2MIN, 120000",
    "1H30M, 5400000",
    "8.64E7, 86400000",
    "1d, 86400000",
    "1w, 604800000",
    "2000us, 2"
  })
  void durations(String text, long millis) {
    assertThat(Quantities.duration(text, TimeUnit.MILLISECONDS)).isEqualTo(millis);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "GB", "-1", "1.5", "1,5GB", "1e-3", "1e999", "10s", "1MB/s", "9999999TiB"})
  void whatIsNoSizeIsQuoted(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Quantities.bytes(text))
        .withMessageStartingWith("'" + text + "' is ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "s", "-1s", "0.5", "500ms", "1h30", "1GB", "999999999999999d"})
  void whatIsNoWholeNumberOfSecondsIsQuoted(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Quantities.duration(text, TimeUnit.SECONDS))
        .withMessageStartingWith("'" + text + "' is ");
  }

  @ParameterizedTest
  @CsvSource({"+7, 7", "86400000.0, 86400000", "8.64E+07, 86400000", "-1e3, -1000", "0.000, 0"})
  void wholeNumbers(String text, long number) {
    assertThat(Quantities.whole(text)).isEqualTo(number);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1.5|fraction",
        "15e-1|fraction",
        "1e19|too large",
        "1e999999999|only digits",
        "60.000|thousands",
        "60,000|only digits",
        "-+1|only digits",
        "NaN|only digits"
      })
  void whatIsNoWholeNumberSaysWhy(String text, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Quantities.whole(text))
        .withMessageContaining(why);
  }

  @ParameterizedTest
  @ValueSource(strings = {"6M", " 1.5 M", "6M15d", "6e0M"})
  void whatMayBeMonthsIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Quantities.duration(text, TimeUnit.MILLISECONDS))
        .withMessageContaining("months or minutes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"100Mb/s", "1Gb", "64 Mib/s"})
  void aRateThatMayCountBitsIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Quantities.bytesPerSecond(text))
        .withMessageContaining("bits or bytes");
  }
}

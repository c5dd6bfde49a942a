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
    "1d, 86400000",
    "1w, 604800000",
    "2000us, 2"
  })
  void durations(String text, long millis) {
    assertThat(Quantities.duration(text, TimeUnit.MILLISECONDS)).isEqualTo(millis);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "GB", "-1", "1.5", "1,5GB", "1e3", "10s", "1MB/s", "9999999TiB"})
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
}

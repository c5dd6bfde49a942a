package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.SettingsReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class EngineSettingsTest {
  private final EngineSettings settings = new EngineSettings(EngineOptions.DEFAULTS);

  static List<EngineOption<?>> options() {
    return EngineOption.CATALOG.all();
  }

  @ParameterizedTest
  @MethodSource("options")
  void everyOptionCanBeWrittenAsTextAndReadBack(EngineOption<?> option) {
    String usual = EngineOptions.DEFAULTS.text(option);
    EngineOptions other = EngineFixture.TINY.with(Map.of(option.key(), usual));

    assertThat(other.get(option)).isEqualTo(EngineOptions.DEFAULTS.get(option));
  }

  @ParameterizedTest
  @MethodSource("options")
  void everyOptionRefusesWhatIsNoValueOfItByName(EngineOption<?> option) {
    assertThatThrownBy(() -> settings.change(Map.of(option.key(), "-1x")))
        .hasMessageStartingWith(option.key() + ": '-1x' ");
    assertThat(settings.now()).isEqualTo(EngineOptions.DEFAULTS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          compression       | none, LZ4,zstd | none,lz4,zstd
          prefixes          | until:58       | until:58
          prefixes          | length:4       | length:4
          level-multipliers | 0, 100,2       | 0,100,2
          """)
  void compoundValuesAreTaken(String key, String text, String value) {
    assertThat(changed(key, text)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          compression       | lz4,zstd    | three values
          prefixes          | until:256   | until:BYTE (0 to 255)
          level-multipliers | 2,1         | at least 2
          level-multipliers | 2,2,2,2,2,2 | 1 to 5 numbers
          """)
  void wrongCompoundValuesAreExplained(String key, String text, String why) {
    assertThatThrownBy(() -> changed(key, text)).hasMessageContainingAll(key, why);
  }

  private String changed(String key, String text) {
    return settings.change(Map.of(key, text)).text(EngineOption.CATALOG.find(key, null));
  }

  @Test
  void numbersTakeUnits() {
    settings.change(Map.of("memtable-bytes", "2MiB", "block-bytes", "8KiB"));

    assertThat(settings.now().get(EngineOption.MEMTABLE_BYTES)).isEqualTo(2 << 20);
    assertThat(settings.now().get(EngineOption.BLOCK_BYTES)).isEqualTo(8 << 10);
  }

  @ParameterizedTest
  @CsvSource({
    "level-base-bytes, 1GB, 1000000000",
    "max-job-bytes, 1.5GiB, 1610612736",
    "memtable-bytes, 32 MiB, 33554432",
    "flush-age-seconds, 10s, 10",
    "file-ttl-seconds, 7d, 604800",
    "flush-age-seconds, 90, 90",
    "delete-bytes-per-second, 50MB/s, 50000000"
  })
  void sizesRatesAndDurationsTakeUnits(String key, String text, String value) {
    assertThat(changed(key, text)).isEqualTo(value);
  }

  @Test
  void aWrongUnitIsExplained() {
    assertThatThrownBy(
            () -> settings.change(Map.of("flush-age-seconds", "500ms", "block-bytes", "10s")))
        .hasMessageContainingAll("not a whole number of seconds", "'10s' is not a size", "64MiB");
  }

  @Test
  void aFixedOptionIsNamedAndNothingChanges() {
    assertThatThrownBy(
            () -> settings.change(Map.of("memtable-bytes", "2MiB", "key-versions", "false")))
        .hasMessageStartingWith("key-versions cannot change while the engine is open");
    assertThat(settings.now()).isEqualTo(EngineOptions.DEFAULTS);
  }

  @Test
  void aFixedOptionMayBeNamedWithTheValueThatItHas() {
    settings.change(Map.of("key-versions", "true", "block-bytes", "8192"));

    assertThat(settings.now().get(EngineOption.BLOCK_BYTES)).isEqualTo(8192);
  }

  @Test
  void valuesThatDoNotFitEachOtherAreRefusedTogether() {
    assertThatThrownBy(() -> settings.change(Map.of("l0-stop-writes", "4")))
        .hasMessageContaining("l0-stop-writes must be more than l0-compaction-trigger");
    settings.change(Map.of("l0-stop-writes", "4", "l0-compaction-trigger", "3"));

    assertThat(settings.now().get(EngineOption.L0_STOP_WRITES)).isEqualTo(4);
  }

  @Test
  void anOptionThatDoesNotExistIsAnswered() {
    assertThatThrownBy(() -> settings.change(Map.of("memtable-size", "1")))
        .hasMessageContaining("unknown engine option 'memtable-size'")
        .hasMessageContaining("memtable-bytes");
  }

  @Test
  void enginesThatKeepVersionsFollowAllElse() {
    EngineSettings without =
        new EngineSettings(
            EngineOptions.DEFAULTS.toBuilder().set(EngineOption.KEY_VERSIONS, false).build());
    without.change(Map.of("block-bytes", "8192"));

    assertThat(without.now().get(EngineOption.KEY_VERSIONS)).isFalse();
    assertThat(without.nowKeepingVersions().get(EngineOption.KEY_VERSIONS)).isTrue();
    assertThat(without.nowKeepingVersions().get(EngineOption.BLOCK_BYTES)).isEqualTo(8192);
  }

  @Test
  void theTableOfTheManualIsTheTableOfTheOptions() throws Exception {
    Path page = Path.of("docs/options.md");
    SettingsReference.assertDocumented(EngineOption.CATALOG, page, page);
  }
}

package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class EngineSettingsTest {
  private final EngineSettings settings = new EngineSettings(EngineOptions.DEFAULTS);

  @ParameterizedTest
  @EnumSource
  void everyOptionCanBeWrittenAsTextAndReadBack(EngineOption option) {
    EngineOptions.Builder builder = EngineFixture.TINY.toBuilder();
    option.set(builder, option.get(EngineOptions.DEFAULTS));

    assertThat(option.get(builder.build())).isEqualTo(option.get(EngineOptions.DEFAULTS));
    assertThat(EngineOption.of(option.key())).isEqualTo(option);
  }

  @ParameterizedTest
  @EnumSource
  void everyOptionRefusesWhatIsNoValueOfItAndSaysWhatIs(EngineOption option) {
    assertThatThrownBy(() -> settings.change(Map.of(option.key(), "-1x")))
        .hasMessageStartingWith(option.key() + " must be " + option.range() + ", not '-1x'");
    assertThat(settings.now()).isEqualTo(EngineOptions.DEFAULTS);
  }

  @Test
  void numbersTakeUnits() {
    settings.change(Map.of("memtable-bytes", "2MiB", "block-bytes", "8KiB"));

    assertThat(settings.now().memtableBytes()).isEqualTo(2 << 20);
    assertThat(settings.now().blockBytes()).isEqualTo(8 << 10);
  }

  @ParameterizedTest
  @CsvSource({
    "level-base-bytes, 1GB, 1000000000",
    "max-job-bytes, 1.5GiB, 1610612736",
    "memtable-bytes, 32 MiB, 33554432",
    "flush-age-seconds, 10s, 10",
    "file-ttl-seconds, 7d, 604800",
    "flush-age-seconds, 90, 90",
    "delete-bytes-per-second, 50MB/s, 50000000",
    "restart-interval, 1KiB, 1024"
  })
  void sizesRatesAndDurationsTakeUnits(String key, String text, String value) {
    assertThat(EngineOption.of(key).get(settings.change(Map.of(key, text)))).isEqualTo(value);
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
        .isInstanceOfSatisfying(
            FixedOptionException.class,
            e -> assertThat(e.option()).isEqualTo(EngineOption.KEY_VERSIONS))
        .hasMessageContaining("key-versions");
    assertThat(settings.now()).isEqualTo(EngineOptions.DEFAULTS);
  }

  @Test
  void aFixedOptionMayBeNamedWithTheValueThatItHas() {
    settings.change(Map.of("key-versions", "true", "block-bytes", "8192"));

    assertThat(settings.now().blockBytes()).isEqualTo(8192);
  }

  @Test
  void valuesThatDoNotFitEachOtherAreRefusedTogether() {
    assertThatThrownBy(() -> settings.change(Map.of("l0-stop-writes", "4")))
        .hasMessageContaining("l0-stop-writes must be more than l0-compaction-trigger");
    settings.change(Map.of("l0-stop-writes", "4", "l0-compaction-trigger", "3"));

    assertThat(settings.now().l0StopWrites()).isEqualTo(4);
  }

  @Test
  void anOptionThatDoesNotExistIsAnswered() {
    assertThatThrownBy(() -> settings.change(Map.of("memtable-size", "1")))
        .hasMessageContaining("there is no engine option 'memtable-size'")
        .hasMessageContaining("memtable-bytes");
  }

  @Test
  void enginesThatKeepVersionsFollowAllElse() {
    EngineSettings without =
        new EngineSettings(EngineOptions.DEFAULTS.toBuilder().keyVersions(false).build());
    without.change(Map.of("block-bytes", "8192"));

    assertThat(without.now().keyVersions()).isFalse();
    assertThat(without.nowKeepingVersions().keyVersions()).isTrue();
    assertThat(without.nowKeepingVersions().blockBytes()).isEqualTo(8192);
  }

  @Test
  void theTableOfTheManualIsTheTableOfTheOptions() throws Exception {
    List<String> rows = new ArrayList<>();
    for (EngineOption option : EngineOption.values()) {
      String[] cells = {
        "`" + option.key() + "`",
        option.get(EngineOptions.DEFAULTS),
        option.unit(),
        option.range(),
        option.isLive() ? "yes" : "no",
        option.effect()
      };
      rows.add("| " + String.join(" | ", cells) + " |");
    }
    try (Stream<String> lines = Files.lines(Path.of("docs/options.md"))) {
      List<String> table =
          lines.filter(line -> line.matches("\\| `[a-z0-9-]+` \\| .* (yes|no) \\| .*")).toList();
      assertThat(table).isEqualTo(rows);
    }
  }
}

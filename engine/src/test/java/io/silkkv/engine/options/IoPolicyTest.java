package io.silkkv.engine.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.setting.SilkSettings;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.SettingsReference;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IoPolicyTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "none",
        "fixed:90000000",
        "auto-tuned:200000000",
        "silk",
        "silk:budget=2000000,iops=300",
        "silk:floor=7,replication-weight=0.25,learn=off,parts=priorities-only"
      })
  void everyPolicyIsWrittenAsItWasRead(String text) {
    assertThat(IoPolicy.parse(text)).hasToString(text);
  }

  @ParameterizedTest
  @CsvSource({
    "fixed:90MB/s, 90000000",
    "auto-tuned:90MB/s, 45000000",
    "silk:budget=200MB/s, 190000000"
  })
  void policyDecidesTheRateOfInternalWork(String policy, long rate) {
    var options = new EngineResources.Options(8 << 20, 1 << 20, IoPolicy.parse(policy));
    try (EngineResources resources =
        EngineResources.create(new MemFileSystem(), new IoCounters(), options, () -> 0, 1)) {
      assertThat(resources.io().internalRate()).isEqualTo(rate);
    }
  }

  @Test
  void ratesMayHaveUnits() {
    assertThat(IoPolicy.parse("fixed:90MB/s")).isEqualTo(new IoPolicy.Fixed(90_000_000));
    assertThat(IoPolicy.parse("fixed:64MiB")).isEqualTo(new IoPolicy.Fixed(64 << 20));
    assertThat(IoPolicy.parse(" auto-tuned:2GB ")).isEqualTo(new IoPolicy.AutoTuned(2_000_000_000));
  }

  @Test
  void silkTakesTheDefaultsOfItsVolume() {
    assertThat(silk("silk").on(DeviceBudget.shared(200_000_000)))
        .isEqualTo(
            new SilkOptions(
                DeviceBudget.shared(200_000_000),
                20_000_000,
                5_000_000,
                10_000_000,
                10,
                1,
                true,
                SilkOptions.Parts.ALL));
    SilkOptions slow = silk("silk").on(DeviceBudget.shared(20_000_000));
    assertThat(slow.thresholdBytesPerSecond()).isEqualTo(500_000);
    assertThat(slow.floorBytesPerSecond()).isEqualTo(2_000_000);
  }

  @Test
  void silkTakesEachOption() {
    SilkSettings given =
        silk(
            "silk:budget=250MB, read=100MB,write=200MB,iops=300,floor=7,threshold=0,epsilon=3,"
                + "period-millis=5,replication-weight=0.25,learn=off,parts=bandwidth-only");
    DeviceBudget budget = new DeviceBudget(100_000_000, 200_000_000, 250_000_000, 300);

    assertThat(given.budget()).isEqualTo(budget);
    assertThat(given.on(budget))
        .isEqualTo(
            new SilkOptions(budget, 7, 0, 3, 5, 0.25, false, SilkOptions.Parts.BANDWIDTH_ONLY));
  }

  @Test
  void whatIsLeftOpenFollowsTheVolume() {
    IoPolicy.Silk open = (IoPolicy.Silk) IoPolicy.parse("silk:floor=50MB/s");
    assertThat(open.settings().budget()).isNull();
    assertThat(open.settings().on(DeviceBudget.shared(20_000_000)).floorBytesPerSecond())
        .isEqualTo(20_000_000);
    SilkOptions fast = open.settings().on(DeviceBudget.shared(2_000_000_000));
    assertThat(fast.floorBytesPerSecond()).isEqualTo(50_000_000);
    assertThat(fast.epsilonBytesPerSecond()).isEqualTo(100_000_000);
  }

  @Test
  void ratesAndDurationsTakeUnits() {
    assertThat(IoPolicy.parse("silk:budget=1.5GB/s,period-millis=0.02s"))
        .isEqualTo(IoPolicy.parse("silk:budget=1500000000,period-millis=20"));
  }

  @Test
  void whatIsWrongIsNamed() {
    refused("", "must be none, fixed:RATE");
    refused("slik:budget=1GB", "'slik:budget=1GB' must be none, fixed:RATE");
    refused("none:1MB", "must be none, fixed:RATE");
    refused("fixed", "must be none, fixed:RATE");
    refused("fixed:fast", "'fast' is not a rate");
    refused("fixed:1", "at least 1048576");
    refused("fixed:99999999999999GB", "too large");
    refused("silk:pace-seconds=5", "'pace-seconds' has no effect and was removed; delete it");
    refused("silk:read=100MB", "only beside budget");
    refused("silk:iops=300", "only beside budget");
    refused("silk:budget=9MB,iops=3", "iops must be 50");
    refused("silk:budget=100MB,read=200MB", "budget must be 200000000 to");
    refused("silk:budget=1KB", "budget: '1KB' must be at least 1MiB/s");
    refused("silk:200MB/s", "unknown option '200MB/s'");
    refused("silk:budget=200MB,floor=300MB", "must not exceed the budget");
    refused("silk:period-millis=99999999999", "must be at most 1000ms");
    refused("silk:replication-weight=NaN", "'NaN' must be a decimal number from 0 to 10");
    refused("silk:learn=maybe", "learn: 'maybe'");
    refused("silk:parts=some", "'some' must be all, bandwidth-only or priorities-only");
  }

  @Test
  void theOptionsOfSilkAreDocumented() throws IOException {
    SettingsReference.assertDocumented(
        SilkSettings.CATALOG,
        Path.of("../docs/reference/settings.md"),
        Path.of("docs/scheduler.md"));
  }

  private static SilkSettings silk(String text) {
    return ((IoPolicy.Silk) IoPolicy.parse(text)).settings();
  }

  private static void refused(String text, String why) {
    assertThatThrownBy(() -> silk(text).budget())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }
}

package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.api.SilkSettings;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IoPolicyTest {
  @Test
  void everyPolicyIsReadBackFromItsText() {
    List<IoPolicy> policies =
        List.of(
            IoPolicy.none(),
            new IoPolicy.Fixed(90_000_000),
            new IoPolicy.AutoTuned(200_000_000),
            IoPolicy.silk(200_000_000),
            new IoPolicy.Silk(SilkSettings.DEFAULTS),
            new IoPolicy.Silk(SilkSettings.DEFAULTS.withPaceSeconds(0)),
            new IoPolicy.Silk(
                new SilkSettings(
                    new DeviceBudget(100_000_000, 200_000_000, 250_000_000),
                    7L,
                    0L,
                    3L,
                    5,
                    0.25,
                    0,
                    false,
                    SilkOptions.Parts.PRIORITIES_ONLY)));
    for (IoPolicy policy : policies) {
      assertThat(IoPolicy.parse(policy.toString())).isEqualTo(policy);
    }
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
    assertThat(IoPolicy.parse("silk:budget=200MB/s")).isEqualTo(IoPolicy.silk(200_000_000));
    assertThat(IoPolicy.parse("silk:budget=200MB/s, parts=bandwidth-only, floor=20MB/s"))
        .isEqualTo(
            new IoPolicy.Silk(
                new SilkSettings(
                    DeviceBudget.shared(200_000_000),
                    20_000_000L,
                    null,
                    null,
                    10,
                    1,
                    5,
                    true,
                    SilkOptions.Parts.BANDWIDTH_ONLY)));
    SilkOptions slow = SilkOptions.forDevice(20_000_000);
    assertThat(slow.thresholdBytesPerSecond()).isEqualTo(500_000);
    assertThat(slow.floorBytesPerSecond()).isEqualTo(2_000_000);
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
    assertThat(IoPolicy.parse("silk:budget=1.5GB/s,pace-seconds=1m,period-millis=0.02s"))
        .isEqualTo(IoPolicy.parse("silk:budget=1500000000,pace-seconds=60,period-millis=20"));
  }

  @Test
  void whatIsWrongIsNamed() {
    refused("", "unknown I/O policy");
    refused("slik:budget=1GB", "unknown I/O policy 'slik'");
    refused("none:1MB", "takes no options");
    refused("fixed", "is not a rate");
    refused("fixed:fast", "'fast' is not a rate");
    refused("fixed:1", "at least 1048576");
    refused("fixed:99999999999999GB", "too large");
    refused("silk:pace-seconds=5ms", "'5ms' is not a whole number of seconds");
    refused("silk:pace-seconds=3601", "pace-seconds must be 0 to 3600");
    refused("silk:read=100MB", "only beside budget");
    refused("silk:budget=100MB,read=200MB", "budget must be 200000000 to");
    refused("silk:budget=1KB", "read must be");
    refused("silk:200MB/s", "no option '200MB/s'");
    refused("silk:budget=200MB,budget=100MB", "stands twice");
    refused("silk:budget=200MB,floor=300MB,period-millis=0", "floor must be 1 to 200000000");
    refused("silk:budget=200MB,period-millis=99999999999", "period-millis must be");
    refused("silk:budget=200MB,replication-weight=NaN", "replication-weight must be 0 to 10");
    refused("silk:budget=200MB,replication-weight=x", "'x' is not a number");
    refused("silk:learn=yes", "learn 'yes' must be on or off");
    refused("silk:budget=200MB,parts=some", "parts 'some'");
  }

  private static void refused(String text, String why) {
    assertThatThrownBy(() -> IoPolicy.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }
}

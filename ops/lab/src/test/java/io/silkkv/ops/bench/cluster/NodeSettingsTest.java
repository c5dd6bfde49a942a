package io.silkkv.ops.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.environment.CloudProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeSettingsTest {
  private static final String SILK = "io.policy=silk:budget=80,read=40,write=40";

  private static NodeSettings nodes(String... settings) {
    Hardware hardware = Hardware.PLAIN.with(new Hardware.Devices(1, 40));
    return new NodeSettings(
        new ClusterEnvironment(
            new SilkVariants(List.of(settings), Map.of(), Map.of()),
            List.of("engine.memtable-bytes=1MiB", "io.probe-millis=0"),
            ClusterLoad.plain(1, 1),
            List.of(),
            Prefill.SETTLED,
            hardware),
        "silkkv");
  }

  @Test
  void everyKindOfSilkIsToldTheLimitOfEachDirection() {
    assertThat(nodes().measured()).contains(SILK);
    assertThat(nodes("io.policy=silk:replication-weight=0").measured())
        .contains(SILK + ",replication-weight=0");
    assertThat(nodes("io.policy=none").measured()).contains("io.policy=none");
  }

  @Test
  void aVariantWinsOverTheWorkload() {

    assertThat(nodes("engine.memtable-bytes=8MiB", "io.policy=silk:budget=9MB").measured())
        .containsExactlyInAnyOrder(
            "engine.memtable-bytes=8MiB", "io.policy=silk:budget=9MB", "io.probe-millis=0");
    assertThat(nodes("io.device-rate=9MB").measured())
        .contains("io.device-rate=9MB")
        .doesNotContain(SILK);
  }

  @Test
  void engineOptionsAddUp() {
    assertThat(nodes("engine.options=a=1", "engine.options=b=2").measured())
        .contains("engine.options=a=1,b=2");
  }

  @Test
  void thePreFillIsNotHeldUpByAVariant() {
    assertThat(nodes("io.policy=fixed:1MB", "engine.bloom-bits=0").filling())
        .contains("io.policy=none", "engine.bloom-bits=0")
        .doesNotContain("io.policy=fixed:1MB");
  }

  @Test
  void aNodeWithAMemoryBudgetSizesItsOwnCache() {
    ClusterLoad load = new ClusterLoad(1, 8, 1, 1, CloudProfile.DEFAULTS);
    Hardware budget =
        new Hardware(
            Hardware.Devices.NONE, null, new ClusterSystem.Scale(1L << 30, 0, 0, false), 0, 0);
    SilkVariants variants = new SilkVariants(List.of(), Map.of(), Map.of());
    assertThat(
            new NodeSettings(ClusterEnvironment.of(variants, load, Hardware.PLAIN), "silkkv")
                .measured())
        .contains("engine.block-cache-bytes=1");
    NodeSettings limited =
        new NodeSettings(ClusterEnvironment.of(variants, load, budget), "silkkv");
    assertThat(limited.measured())
        .noneMatch(setting -> setting.startsWith("engine.block-cache-bytes"));
    assertThat(limited.variables()).containsEntry("SILKKV_MEMORY_MIB", "1024");
  }
}

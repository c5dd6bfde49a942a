package io.silkkv.ops.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.environment.CloudProfile;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeSettingsTest {
  private static final String SILK = "io.policy=silk:budget=80,read=40,write=40";

  private static NodeSettings nodes(String system, String... variants) {
    Hardware hardware = Hardware.PLAIN.with(new Hardware.Devices(1, 1, 40, 0));
    return new NodeSettings(
        new ClusterEnvironment(
            SilkVariants.of(List.of(variants)),
            List.of("engine.memtable-bytes=1MiB", "io.probe-millis=0"),
            ClusterLoad.plain(1, 1),
            List.of(),
            Prefill.SETTLED,
            hardware),
        system);
  }

  @Test
  void everyKindOfSilkIsToldTheLimitOfEachDirection() {
    assertThat(nodes("silkkv").measured()).contains(SILK);
    assertThat(nodes("silkkv-weight0").measured()).contains(SILK + ",replication-weight=0");
    assertThat(nodes("silkkv-uncounted").measured())
        .contains(SILK + ",replication-weight=0", "io.count-log=false");
    assertThat(nodes("silkkv-none").measured()).contains("io.policy=none");
  }

  @Test
  void aVariantWinsOverTheWorkload() {
    String[] variants = {
      "a:engine.memtable-bytes=8MiB", "a:io.policy=silk:budget=9MB", "b:io.device-rate=9MB"
    };

    assertThat(nodes("silkkv-a", variants).measured())
        .containsExactlyInAnyOrder(
            "engine.memtable-bytes=8MiB", "io.policy=silk:budget=9MB", "io.probe-millis=0");
    assertThat(nodes("silkkv-b", variants).measured())
        .contains("io.device-rate=9MB")
        .doesNotContain(SILK);
  }

  @Test
  void engineOptionsAddUp() {
    assertThat(nodes("silkkv-floor", "floor:engine.options=block-bytes=64").measured())
        .anyMatch(
            line ->
                line.startsWith(SilkVariants.NO_COMPACTION)
                    && line.endsWith("level-base-bytes=1024GiB,blob-min-bytes=0,block-bytes=64"));
  }

  @Test
  void thePreFillIsNotHeldUpByAVariant() {
    assertThat(nodes("silkkv-a", "a:io.policy=fixed:1MB", "a:engine.bloom-bits=0").filling())
        .contains("io.policy=none", "engine.bloom-bits=0")
        .doesNotContain("io.policy=fixed:1MB");
  }

  @Test
  void aNodeWithAMemoryBudgetSizesItsOwnCache() {
    ClusterLoad load = ClusterLoad.plain(8, 1).under(CloudProfile.DEFAULTS, 1);
    Hardware budget =
        new Hardware(
            Hardware.Devices.NONE, null, new ClusterSystem.Scale(1L << 30, 0, 0, false), 0, 0);
    SilkVariants variants = SilkVariants.of(List.of());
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

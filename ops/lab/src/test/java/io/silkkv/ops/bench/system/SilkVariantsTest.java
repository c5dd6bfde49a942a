package io.silkkv.ops.bench.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.Console;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SilkVariantsTest {
  @Test
  void settingsOfOneNameAddUp() {
    SilkVariants variants =
        SilkVariants.of(
            List.of(
                "w0:io.policy=silk:budget=200MB/s,replication-weight=0",
                "deep:raft.pipeline-entries=8",
                "deep:raft.return-wait-micros=1"));

    assertThat(variants.names())
        .containsExactly(
            "silkkv",
            "silkkv-unseparated",
            "silkkv-any-replica",
            "silkkv-stale",
            "silkkv-snapshot",
            "silkkv-tls",
            "silkkv-background",
            "silkkv-threads",
            "silkkv-resp",
            "silkkv-none",
            "silkkv-floor",
            "silkkv-weight0",
            "silkkv-uncounted",
            "silkkv-w0",
            "silkkv-deep");
    assertThat(variants.settings("silkkv")).isEmpty();
    assertThat(variants.settings("silkkv-unseparated"))
        .containsExactly("requests.separation=false");
    assertThat(variants.settings("silkkv-w0"))
        .containsExactly("io.policy=silk:budget=200MB/s,replication-weight=0");
    assertThat(variants.settings("silkkv-deep")).hasSize(2);
  }

  @Test
  void aBuiltInVariantTakesMoreSettings() {
    assertThat(SilkVariants.of(List.of("tls:a=1")).settings("silkkv-tls")).containsExactly("a=1");
  }

  @Test
  void whatIsNoVariantIsRefusedWithAnExample() {
    for (String wrong : List.of("deep", "deep=1", ":a=1", "deep:a")) {
      assertThatThrownBy(() -> SilkVariants.of(List.of(wrong)))
          .hasMessageContaining(wrong)
          .hasMessageContaining("deep:raft.pipeline-entries=8");
    }
  }

  @Test
  void aSystemThatNobodyDefinedIsRefused() {
    SilkVariants variants = SilkVariants.of(List.of());
    Console console = new Console(System.out, System.err, false, () -> 0, Map.of());
    ClusterSystem.check(List.of("silkkv", "silkkv-unseparated", "rheakv"), variants, console);
    assertThatThrownBy(() -> ClusterSystem.check(List.of("silkkv-deep"), variants, console))
        .hasMessageContaining("silkkv-uncounted, etcd, etcd-uncompacted, rheakv");
  }
}

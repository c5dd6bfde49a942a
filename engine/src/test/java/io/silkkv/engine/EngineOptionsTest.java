package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class EngineOptionsTest {
  @Test
  void allValuesOutOfRangeAreNamedAtOnce() {
    assertThatThrownBy(
            () ->
                EngineOptions.DEFAULTS.toBuilder()
                    .memtableBytes(0)
                    .maxWaitingMemtables(65)
                    .blockBytes(1)
                    .bloomBitsPerKey(-1)
                    .targetFileBytes(1)
                    .l0CompactionTrigger(-1)
                    .levelBaseBytes(1)
                    .levelMultiplier(1)
                    .manifestRollBytes(1)
                    .build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("memtable-bytes must be 1024 or more, not 0")
        .hasMessageContaining("max-waiting-memtables must be 1 to 64, not 65")
        .hasMessageContaining("block-bytes")
        .hasMessageContaining("bloom-bits-per-key")
        .hasMessageContaining("target-file-bytes")
        .hasMessageContaining("l0-compaction-trigger")
        .hasMessageContaining("level-base-bytes")
        .hasMessageContaining("level-multiplier")
        .hasMessageContaining("manifest-roll-bytes");
  }

  @Test
  void stopMustBeBehindTheTrigger() {
    assertThatThrownBy(
            () -> EngineOptions.DEFAULTS.toBuilder().l0CompactionTrigger(8).l0StopWrites(8).build())
        .hasMessageContaining("l0-stop-writes must be more than l0-compaction-trigger, not 8");
  }

  @Test
  void builderStartsFromTheGivenValues() {
    EngineOptions options = EngineFixture.TINY.toBuilder().build();
    assertThat(options).isEqualTo(EngineFixture.TINY);
  }
}
